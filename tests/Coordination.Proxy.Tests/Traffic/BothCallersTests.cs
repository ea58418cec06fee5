using System.Net;
using System.Net.Http.Json;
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
