using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.ServiceDiscovery;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy.Tests.Traffic;

/// <summary>How the proxy and <c>HttpClient</c> select and call instances.</summary>
public sealed class BothCallersTests(TestStore store) : IClassFixture<TestStore>, IAsyncDisposable
{
    private readonly ServiceProvider _application = FiveCommandSite.BuildCaller(store.Client);
    private readonly ServiceRegistry _registry = new(store.Client.Root);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private HttpClient Http => _application.GetRequiredService<HttpClient>();

    [Fact]
    public async Task Each_instance_is_called_with_its_own_protocol_and_path_base()
    {
        await using var plain = await Backend.StartAsync("a");
        await using var other = await Backend.StartAsync("b", configure: static listen => listen.Protocols = HttpProtocols.Http2);
        await Register(plain.Of("mixed"), other.Of("mixed", ("proxy.http", "2"), ("Proxy.Path-Base", "v2/api/")));
        await using var proxy = await TestProxy.StartAsync(store.Url);

        await UntilSeen(() => proxy.Get("/mixed/x"), "a /x", "b /v2/api/x");
        await UntilSeen(() => Get("http://mixed/x"), "a /x", "b /v2/api/x");
        Assert.DoesNotContain(proxy.Plan.Refusals, static refusal => refusal.Subject.Contains("mixed", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("orders", "/orders", "X-Other")]
    [InlineData("carts", "/new", "X-Forwarded-Prefix")]
    public async Task A_redirect_to_a_path_with_the_name_of_the_service_arrives_there(string service, string path, string removed)
    {
        await using var backend = await Backend.StartAsync("a", context => context.Request.Path == path
            ? Task.Run(() => context.Response.Redirect($"/{service}/42"))
            : context.Response.WriteAsync(context.Request.Path));
        await Register(backend.Of(service, ("proxy.request.remove", removed)));
        await using var proxy = await TestProxy.StartAsync(store.Url);

        Assert.Equal($"/{service}/42", await Get($"{proxy.Client.BaseAddress}{service}{path}"));
    }

    [Theory]
    [InlineData("http://tls", "https", "https")]
    [InlineData("https://tls", "http", "https")]
    [InlineData("ws://tls", "HTTPS", "wss")]
    public void HttpClient_uses_TLS_if_the_url_or_the_instance_names_it(string url, string declared, string expected)
    {
        Assert.True(Microsoft.Extensions.ServiceDiscovery.ServiceEndpointQuery.TryParse(url, out var query));
        var metadata = new Dictionary<string, string> { ["proxy.scheme"] = declared };

        var selected = InstanceEndpoints.Select([new() { Service = "tls", Address = "a", Metadata = metadata }], query, []);

        Assert.Equal(expected, Assert.Single(selected).Scheme);
    }

    [Fact]
    public async Task Headers_select_an_instance_by_id_tag_or_key()
    {
        await using var first = await Backend.StartAsync("a");
        await using var second = await Backend.StartAsync("b");
        await using var spare = await Backend.StartAsync("c");
        await Register(first.Of("chosen"), second.Of("chosen") with { Tags = ["blue"] }, spare.Of("chosen") with { Weight = 0 });
        HashSet<string> owners = [];

        for (var key = 0; key < 10; key++)
        {
            Assert.Equal("c /", await Get("http://chosen", (InstanceHeaders.Id, "c")));
            Assert.Equal("b /", await Get("http://chosen", (InstanceHeaders.Tag, "blue")));
            var owner = await Get("http://chosen", (InstanceHeaders.Key, $"{key}"));
            Assert.Equal(owner, await Get("http://chosen", (InstanceHeaders.Key, $"{key}")));
            owners.Add(owner);
        }

        Assert.Equal(["a /", "b /"], owners.Order());
        var missing = await Assert.ThrowsAsync<HttpRequestException>(() => Get("http://chosen", (InstanceHeaders.Id, "d")));
        Assert.StartsWith("'chosen' has no usable instance with the id 'd'.", missing.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task HttpClient_follows_a_redirect_to_a_service_and_names_an_invalid_path_base()
    {
        await using var target = await Backend.StartAsync("target");
        await using var source = await Backend.StartAsync("a", static one => Task.Run(() => one.Response.Redirect("http://target/x")));
        await Register(source.Of("source"), target.Of("target"), target.Of("invalid", ("proxy.path-base", "a?b")));
        await using var application = FiveCommandSite.BuildCaller(
            store.Client, primary: new SocketsHttpHandler { UseProxy = false, ConnectCallback = ConnectWithoutDns });
        var http = application.GetRequiredService<HttpClient>();

        using var response = await http.PostAsync(new Uri("http://source"), null, Token);

        Assert.Equal(("target /x", 1), (await response.Content.ReadAsStringAsync(Token), source.Requests));
        var failure = await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync(new Uri("http://invalid"), Token));
        Assert.Contains("invalid proxy.path-base", failure.Message, StringComparison.Ordinal);

        static async ValueTask<Stream> ConnectWithoutDns(SocketsHttpConnectionContext connection, CancellationToken token)
        {
            var client = connection.DnsEndPoint.Host == "127.0.0.1"
                ? new TcpClient()
                : throw new SocketException((int)SocketError.HostNotFound);
            await client.ConnectAsync(IPAddress.Loopback, connection.DnsEndPoint.Port, token);
            return client.GetStream();
        }
    }

    [Fact]
    public async Task HttpClient_passes_over_an_instance_whose_host_name_has_vanished()
    {
        await using var alive = await Backend.StartAsync("a");
        await Register(alive.Of("named") with { Weight = 0 }, alive.Of("named") with { Id = "b", Address = "gone.invalid" });
        await using var application = FiveCommandSite.BuildCaller(store.Client, primary: new NoDns());

        using var response = await application.GetRequiredService<HttpClient>().PostAsync(new Uri("http://named"), null, Token);

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    [Theory]
    [InlineData("GET", "abort", 1)]
    [InlineData("POST", "abort", 0)]
    [InlineData("POST", "redirect", 0)]
    public async Task HttpClient_repeats_a_received_request_only_if_it_is_idempotent(string method, string end, int repeats)
    {
        await using var spare = await Backend.StartAsync("spare");
        await using var broken = await Backend.StartAsync("broken", context =>
        {
            context.Response.Redirect($"http://127.0.0.1:{ReservedPorts.Next()}/", permanent: false, preserveMethod: true);
            return end == "abort" ? Task.Run(context.Abort) : Task.CompletedTask;
        });
        var service = $"{method}-{end}".ToLowerInvariant();
        await Register(broken.Of(service), spare.Of(service) with { Weight = 0 });
        using var request = new HttpRequestMessage(new HttpMethod(method), $"http://{service}");

        var failure = await Record.ExceptionAsync(() => Http.SendAsync(request, Token));

        Assert.Equal((repeats, repeats == 0), (spare.Requests, failure is HttpRequestException));
    }

    [Fact]
    public async Task HttpClient_does_not_repeat_a_request_that_the_leader_has_redirected_to_a_closed_port()
    {
        var closed = $"http://127.0.0.1:{ReservedPorts.Next()}/";
        await using var leader = await Backend.StartAsync("a", context => Task.Run(() => context.Response.Redirect(closed)));
        await store.Put("led", "a", $$"""{"address":"127.0.0.1","port":{{leader.Port}},"election":"elections/led","leaderToken":5}""");

        await Assert.ThrowsAnyAsync<HttpRequestException>(() => Http.PostAsync(new Uri("http://leader.led"), null, Token));

        Assert.Equal(1, leader.Requests);
    }

    [Fact]
    public async Task A_request_that_breaks_its_connection_is_not_repeated_at_a_version_without_weight()
    {
        await using var used = await Backend.StartAsync("a", static context => Task.Run(context.Abort));
        await using var unused = await Backend.StartAsync("b");
        await Register(used.Of("split") with { Version = "1" }, unused.Of("split") with { Version = "2" });
        const string Document = """{"services":{"split":{"split":[{"version":"1","weight":1},{"version":"2","weight":0}]}}}""";
        await new ConfigurationDocument(store.Client.Root, "config/proxy").PublishAsync(Document, Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        for (var request = 0; request < 5; request++)
        {
            Assert.Equal(502, await proxy.GetStatus("/split/"));
            await Assert.ThrowsAsync<HttpRequestException>(() => Get("http://split"));
        }

        Assert.Equal(0, unused.Requests);
    }

    [Fact]
    public async Task A_request_that_breaks_its_connection_everywhere_ejects_nothing()
    {
        await using var backend = await Backend.StartAsync("a", static context => Task.Run(context.Abort));
        await Register(backend.Of("poisoned"), backend.Of("poisoned") with { Id = "b" });
        await using var proxy = await TestProxy.StartAsync(store.Url);

        for (var request = 0; request < 6; request++)
        {
            Assert.Equal(502, await proxy.GetStatus("/poisoned/"));
            await Assert.ThrowsAsync<HttpRequestException>(() => Get("http://poisoned"));
        }

        var followed = _application.GetServices<Microsoft.Extensions.ServiceDiscovery.IServiceEndpointProviderFactory>()
            .OfType<RegistryEndpointProviderFactory>().Single().Registry.Open("poisoned");
        Assert.Equal(2, followed.State.Registered.Count(followed.Observed.IsAvailable));
        Assert.Empty(proxy.Services.GetRequiredService<InstanceFaults>().FindEjected());
    }

    [Fact]
    public async Task HttpClient_uses_a_drained_instance_only_if_no_other_one_works()
    {
        await using var active = await Backend.StartAsync("a");
        await using var drained = await Backend.StartAsync("b");
        var reserve = drained.Of("reserve") with { IsDraining = true, Tags = ["blue"] };
        await Register(active.Of("reserve"), reserve, reserve with { Service = "last" });
        await Assert.ThrowsAsync<HttpRequestException>(() => Get("http://reserve", (InstanceHeaders.Tag, "blue")));

        await active.KillAsync();

        Assert.Equal("b /", await Get("http://reserve"));
        Assert.Equal("b /", await Get("http://last"));
    }

    [Theory]
    [InlineData("raw")]
    [InlineData("http")]
    [InlineData("sdk")]
    public async Task An_operators_drain_survives_a_new_registration(string api)
    {
        await using var backend = await Backend.StartAsync("a");
        await using var other = await Backend.StartAsync("b");
        await Register(backend.Of(api), other.Of(api));
        await Send("/a/update", new { draining = true });

        await _registry.DeregisterAsync(api, "a", Token);
        await using var kept = api == "sdk" ? await _registry.RegisterAsync(backend.Of(api), cancellationToken: Token) : null;
        await (api == "http" ? Send("/a", new { address = "127.0.0.1", port = backend.Port, ttl = "600s" }) : Task.CompletedTask);
        await (api == "raw" ? Register(backend.Of(api)) : Task.CompletedTask);

        await using var proxy = await TestProxy.StartAsync(store.Url);
        await proxy.UntilDestinations(api, 1);
        await using var watch = _registry.WatchAsync(api, cancellationToken: Token).GetAsyncEnumerator(Token);
        Assert.True(await watch.MoveNextAsync() && watch.Current is [{ Id: "b" }]);
        Assert.True((await _registry.FindInstanceAsync(api, "a", Token))!.IsDraining);
        Assert.Single(await _registry.GetInstancesAsync(api, cancellationToken: Token));

        await Send("/a/update", new { draining = false });
        await proxy.UntilDestinations(api, 2);
        Assert.True(await watch.MoveNextAsync() && watch.Current.Count == 2);

        async Task Send(string path, object body)
        {
            var url = new Uri(store.Url, $"/v1/services/{api}/instances{path}");
            using var response = await (path == "/a" ? Http.PutAsJsonAsync(url, body, Token) : Http.PostAsJsonAsync(url, body, Token));
            Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync(Token));
        }
    }

    [Theory]
    [InlineData("proxy.expose", "no")]
    [InlineData("Proxy.Expose", "false")]
    [InlineData("proxy.expose", "flase")]
    public void A_service_that_was_meant_to_be_hidden_has_no_route(string key, string value)
    {
        var instance = new ServiceInstance { Service = "a", Address = "a", Metadata = new Dictionary<string, string> { [key] = value } };
        List<Refusal> refusals = [];

        Assert.Empty(ServiceDeclaration.Read("a", ("a", ""), [instance], ServicePolicy.Default, false, refusals).Routes);
        Assert.Equal(value == "flase" ? 1 : 0, refusals.Count);
    }

    public ValueTask DisposeAsync() => _application.DisposeAsync();

    private static async Task UntilSeen(Func<Task<string>> call, params string[] expected)
    {
        HashSet<string> seen = [];
        await Eventually.Holds(async () => seen.Add(await call()) && seen.Count == expected.Length);
        Assert.Equal(expected, seen.Order());
    }

    private Task<long[]> Register(params ServiceInstance[] instances) =>
        Task.WhenAll(instances.Select(instance => _registry.RegisterForLeaseAsync(instance, LeaseId.None, Token)));

    private async Task<string> Get(string url, params (string Name, string Value)[] headers)
    {
        using var http = Http;
        Array.ForEach(headers, header => http.DefaultRequestHeaders.Add(header.Name, header.Value));
        return await http.GetStringAsync(new Uri(url), Token);
    }

    private sealed class NoDns() : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.RequestUri!.IsLoopback
                ? base.SendAsync(request, cancellationToken)
                : throw new HttpRequestException(HttpRequestError.NameResolutionError);
    }
}
