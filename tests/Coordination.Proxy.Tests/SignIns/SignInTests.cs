using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Coordination.Proxy.Tests.SignIns;

public sealed class SignInTests(TestStore store) : IClassFixture<TestStore>
{
    private const string Refused = SignInClient.Refused;

    private readonly SignInInstance _instance = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("NTLM", "1.1")]
    [InlineData("negotiate", "1.1")]
    [InlineData("Negotiate", "2")]
    public async Task A_sign_in_serves_only_its_client_and_ends_with_the_connection_of_that_client(string scheme, string http)
    {
        await using var backend = await Backend.StartAsync(
            "own-1", _instance.RespondAsync, listen => listen.Protocols = http == "2" ? HttpProtocols.Http2 : HttpProtocols.Http1);
        await using var registration = await Register(backend.Of("own", ("proxy.http", http)));
        await using var proxy = await TestProxy.StartAsync(store.Url);
        using (var alice = ClientOf(proxy))
        using (var bob = ClientOf(proxy))
        {
            Assert.Equal("alice", await alice.SignIn("/own/", "alice", scheme));
            await AssertStrangersAreRefused(proxy, "/own/");
            Assert.Equal("bob", await bob.SignIn("/own/", "bob", scheme));

            Assert.Equal("alice", await alice.Get("/own/"));
            Assert.Equal("bob", await bob.Get("/own/"));
        }

        await Eventually.Holds(() => _instance.SignedIn == 0);
        await AssertStrangersAreRefused(proxy, "/own/");
    }

    [Fact]
    public async Task A_client_stays_with_its_instance_and_signs_in_again_after_a_retry_at_another()
    {
        var inTurn = ("proxy.balancing", "round-robin");
        await using var one = await Backend.StartAsync("pair-1", _instance.RespondAsync);
        await using var other = await Backend.StartAsync("pair-2", _instance.RespondAsync);
        await using var first = await Register(one.Of("pair", inTurn));
        await using var second = await Register(other.Of("pair", inTurn));
        await using var proxy = await TestProxy.StartAsync(store.Url);
        using var alice = ClientOf(proxy);

        Assert.Equal("alice", await alice.SignIn("/pair/", "alice"));
        Assert.Equal("alice", await alice.Get("/pair/"));
        Assert.Equal("alice", await alice.Get("/pair/"));
        await (one.Requests > 0 ? one : other).KillAsync();

        Assert.Equal("alice", await alice.Get("/pair/", "Negotiate alice:ticket"));
        Assert.Equal("alice", await alice.Get("/pair/"));
        await AssertStrangersAreRefused(proxy, "/pair/");
    }

    [Fact]
    public async Task A_sign_in_is_not_hedged()
    {
        var timers = new HeldTimers();
        (string, string) hedge = ("proxy.hedge", HeldTimers.Duration);
        await using var one = await Backend.StartAsync("slow-1", RespondLate);
        await using var other = await Backend.StartAsync("slow-2", RespondLate);
        await using var first = await Register(one.Of("slow", hedge));
        await using var second = await Register(other.Of("slow", hedge));
        await using var proxy = await TestProxy.StartAsync(store.Url, time: timers);
        using var alice = ClientOf(proxy);

        Assert.Equal("alice", await alice.SignIn("/slow/", "alice"));
        Assert.Equal("alice", await alice.Get("/slow/"));

        Assert.Equal([0, 3], new[] { one.Requests, other.Requests }.Order());
        await AssertStrangersAreRefused(proxy, "/slow/");

        Task RespondLate(Microsoft.AspNetCore.Http.HttpContext context)
        {
            timers.Fire();
            return _instance.RespondAsync(context);
        }
    }

    [Fact]
    public async Task A_mirrored_copy_signs_in_no_shared_connection()
    {
        var mirrored = new SignInInstance();
        await using var main = await Backend.StartAsync("copied-1", _instance.RespondAsync);
        await using var shadow = await Backend.StartAsync("copy-1", mirrored.RespondAsync);
        await using var first = await Register(main.Of("copied", ("proxy.mirror", "copy")));
        await using var second = await Register(shadow.Of("copy"));
        await using var proxy = await TestProxy.StartAsync(store.Url);
        using var alice = ClientOf(proxy);

        Assert.Equal("alice", await alice.Get("/copied/a", "Negotiate alice:ticket"));
        await Eventually.Holds(() => mirrored.Requests.Contains("/a alice") && mirrored.SignedIn == 0);

        Assert.Equal("alice", await alice.Get("/copied/b"));
        await AssertStrangersAreRefused(proxy, "/copy/");
    }

    [Fact]
    public async Task On_an_HTTP2_connection_a_sign_in_is_valid_for_one_request()
    {
        await using var backend = await Backend.StartAsync("streams-1", _instance.RespondAsync);
        await using var registration = await Register(backend.Of("streams"));
        await using var proxy = await TestProxy.StartAsync(store.Url, settings => settings.ListenHttp2 = [new Uri("http://127.0.0.1:0")]);
        using var several = new SignInClient(proxy.Http2Url, version: 2);

        Assert.Equal("alice", await several.SignIn("/streams/", "alice"));
        Assert.Equal(Refused, await several.Get("/streams/"));
        Assert.Equal("bob", await several.Get("/streams/", "Negotiate bob:ticket"));
        Assert.Equal(Refused, await several.Get("/streams/"));

        await AssertStrangersAreRefused(proxy, "/streams/");
        await Eventually.Holds(() => _instance.SignedIn == 0);
    }

    [Theory]
    [InlineData("Authorization")]
    [InlineData("Proxy-Authorization")]
    [Trait("Tier", "System")]
    public async Task A_token_that_a_route_sets_signs_in_no_shared_connection(string header)
    {
        await using var backend = await Backend.StartAsync("set-1", _instance.RespondAsync);
        await using var registration = await Register(backend.Of("set"));
        await new ConfigurationDocument(store.Client.Root, "config/tokens").PublishAsync(
            $$"""
            { "routes": [
                { "name": "robot", "service": "set", "path": "/robot", "requestHeaders": { "set": { "{{header}}": "NTLM robot:ticket" } } },
                { "name": "all", "service": "set", "path": "/all" } ] }
            """,
            Token);
        await using var proxy = await TestProxy.StartAsync(store.Url, settings => settings.Proxy.ConfigurationName = "tokens");
        using var client = ClientOf(proxy);

        Assert.Equal("robot", await client.Get("/robot/"));

        Assert.Equal(Refused, await client.Get("/all/", "NTLM alice:ticket", "Proxy-Authorization"));
        await AssertStrangersAreRefused(proxy, "/all/");
    }

    private static SignInClient ClientOf(TestProxy proxy) => new(proxy.Client.BaseAddress!);

    /// <summary>Sends several requests, because the proxy can have several shared connections.</summary>
    private static async Task AssertStrangersAreRefused(TestProxy proxy, string path)
    {
        foreach (var rest in new[] { "a", "b", "c", "d" })
        {
            using var stranger = ClientOf(proxy);
            Assert.Equal(Refused, await stranger.Get(path + rest));
        }
    }

    private async Task<IAsyncDisposable> Register(ServiceInstance instance) =>
        await new ServiceRegistry(store.Client.Root).RegisterAsync(instance, cancellationToken: Token);
}
