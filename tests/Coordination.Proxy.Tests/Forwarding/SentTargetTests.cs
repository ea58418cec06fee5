using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Coordination.Proxy.Tests.Forwarding;

/// <summary>Tests which path and query instances receive.</summary>
public sealed class SentTargetTests(TestStore store) : IClassFixture<TestStore>
{
    private static readonly string[] Targets =
    [
        "/@types%2Fnode", "/caf%E9", "/caf%c3%a9", "/a%252Fb", "/100%25", "/100%", "//x//y/", "/a/..%2fb", "/a;v=1/b+c", "/%41%7e",
        "/a|b{c}[d]", "/?q=%2F&a=+%20'\"<>|%", "/x?http://y/%2e%2e/z",
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ServiceRegistry Registry => new(store.Client.Root);

    [Fact]
    public async Task A_path_arrives_as_it_was_sent()
    {
        await using var stripped = await Backend.StartAsync("sent-1", SayTarget);
        await using var whole = await Backend.StartAsync("whole-1", SayTarget, listen => listen.Protocols = HttpProtocols.Http2);
        await using var first = await Registry.RegisterAsync(stripped.Of("sent"), cancellationToken: Token);
        await using var second = await Registry.RegisterAsync(
            whole.Of("whole", ("proxy.strip", "false"), ("proxy.http", "2"), ("proxy.path", "/whole")), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(
            store.Url, settings => settings.ListenHttp2 = [new Uri("http://127.0.0.1:0")]);
        await proxy.UntilDestinations("whole", 1);
        var server = proxy.Client.BaseAddress!;
        using var client = new HttpClient
        {
            DefaultRequestVersion = new Version(2, 0),
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

        foreach (var target in Targets)
        {
            Assert.Equal(target, RawHttp.BodyOf(await RawHttp.Get(server, $"/sent{target}")));
            Assert.Equal($"/whole{target}", RawHttp.BodyOf(await RawHttp.Get(server, $"/whole{target}")));
            Assert.Equal(target, RawHttp.BodyOf(await RawHttp.Get(server, $"/sent{target}", "Upgrade: websocket", "Connection: Upgrade")));
            Assert.Equal(
                target, await client.GetStringAsync(RequestTarget.At($"http://{proxy.Http2Url.Authority}", $"/sent{target}"), Token));
        }
    }

    [Fact]
    public async Task Retries_hedged_requests_and_copies_have_the_same_path()
    {
        TaskCompletionSource<string> copied = new();
        await using var slow = await Backend.StartAsync("again-1", Backend.NeverRespond);
        await using var quick = await Backend.StartAsync("again-2", SayTarget);
        await using var copy = await Backend.StartAsync("copies-1", context =>
        {
            copied.TrySetResult(TargetOf(context));
            return Task.CompletedTask;
        });
        (string, string)[] metadata = [("proxy.hedge", "20ms"), ("proxy.balancing", "round-robin"), ("proxy.mirror", "copies")];
        await using var target = await Registry.RegisterAsync(copy.Of("copies"), cancellationToken: Token);
        await using var first = await Registry.RegisterAsync(slow.Of("again", metadata), cancellationToken: Token);
        await using var second = await Registry.RegisterAsync(quick.Of("again", metadata), cancellationToken: Token);
        await using var third = await Registry.RegisterAsync(
            quick.Of("retried", ("proxy.balancing", "round-robin")), cancellationToken: Token);
        await using var dead = await Registry.RegisterAsync(
            quick.Of("retried", ("proxy.balancing", "round-robin")) with { Id = "dead", Port = ReservedPorts.Next() },
            cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);
        await proxy.UntilDestinations("again", 2);
        await proxy.UntilDestinations("retried", 2);

        for (var i = 0; i < 2; i++)
        {
            Assert.Equal("/a%2Fb?c=%7e", RawHttp.BodyOf(await RawHttp.Get(proxy.Client.BaseAddress!, "/again/a%2Fb?c=%7e")));
            Assert.Equal("/a%2Fb?c=%7e", RawHttp.BodyOf(await RawHttp.Get(proxy.Client.BaseAddress!, "/retried/a%2Fb?c=%7e")));
        }

        Assert.Equal("/a%2Fb?c=%7e", await copied.Task.WaitAsync(Token));
    }

    [Fact]
    public async Task A_path_that_leaves_its_route_by_encoded_slashes_is_rejected()
    {
        await using var backend = await Backend.StartAsync("kept-1", SayTarget);
        await using var registration = await Registry.RegisterAsync(
            backend.Of("kept", ("proxy.path", "/public"), ("proxy.strip", "false")), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        var refused = await RawHttp.Get(proxy.Client.BaseAddress!, "/public/..%2fadmin");
        Assert.StartsWith("HTTP/1.1 400 ", refused, StringComparison.Ordinal);
        Assert.Contains("http_request_denied", refused, StringComparison.Ordinal);
        Assert.StartsWith("HTTP/1.1 404 ", await RawHttp.Get(proxy.Client.BaseAddress!, "/public/%2e%2e/admin"), StringComparison.Ordinal);
        Assert.Equal(0, backend.Requests);
    }

    private static Task SayTarget(HttpContext context)
    {
        var target = TargetOf(context);
        context.Response.ContentLength = target.Length;
        return context.Response.WriteAsync(target);
    }

    private static string TargetOf(HttpContext context) => context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
}
