using System.Net;
using Coordination.Formats;
using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy.Tests.Traffic;

/// <summary>Each test has its own store, because a report covers the whole registry.</summary>
public sealed class TrueVerdictTests : IAsyncLifetime
{
    private readonly TestStore _store = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ServiceRegistry Registry => new(_store.Client.Root);

    public ValueTask InitializeAsync() => _store.InitializeAsync();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_event_stream_that_breaks_is_a_failure_unless_its_instance_has_drained(bool drains)
    {
        await using var backend = await Backend.StartAsync("a", static async context =>
        {
            context.Response.ContentType = "text/event-stream";
            await context.Response.WriteAsync("data: 1\n\n");
            await Backend.NeverRespond(context);
        });
        await Registry.RegisterForLeaseAsync(backend.Of("events"), LeaseId.None, Token);
        await using var proxy = await TestProxy.StartAsync(_store.Url);
        await using var stream = await proxy.Client.GetStreamAsync(new Uri("/events/", UriKind.Relative), Token);
        await Registry.UpdateAsync("events", "a", one => one with { IsDraining = drains }, Token);
        await proxy.UntilDestinations("events", drains ? 0 : 1);
        await Registry.DeregisterAsync("events", "a", Token);
        var record = await Eventually.Returns(() => Read(ExpectedKeys.Default.Services), static keys => keys.Count == 1);

        await backend.KillAsync();

        Assert.Equal(!drains, await HasHiddenFailure(proxy, "events"));
        Assert.Equal(drains, ExpectedService.Find(record[0].Value.Bytes.Span)!.Drained);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_response_that_the_proxy_cuts_at_its_idle_timeout_is_a_failure()
    {
        await using var backend = await Backend.StartAsync("a", static async context =>
        {
            await context.Response.WriteAsync("beginning");
            await Backend.NeverRespond(context);
        });
        await Registry.RegisterForLeaseAsync(backend.Of("stalled", ("proxy.idle-timeout", "5s")), LeaseId.None, Token);
        await using var proxy = await TestProxy.StartAsync(_store.Url);

        await Assert.ThrowsAsync<HttpRequestException>(() => proxy.Get("/stalled/"));

        Assert.True(await HasHiddenFailure(proxy, "stalled"));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Idle_grpc_subscriptions_outlast_the_default_idle_timeout()
    {
        TaskCompletionSource message = new();
        await using var backend = await Backend.StartAsync("a", _ => message.Task, static listen => listen.Protocols = HttpProtocols.Http2);
        await Registry.RegisterForLeaseAsync(backend.Of("idle", ("proxy.http", "2")), LeaseId.None, Token);
        await using var proxy = await TestProxy.StartAsync(_store.Url, static all => all.ListenHttp2 = [new Uri("http://127.0.0.1:0")]);
        using var client = new HttpClient { Timeout = Timeout.InfiniteTimeSpan, DefaultRequestVersion = HttpVersion.Version20 };
        client.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        var url = new Uri(proxy.Http2Url, "/idle/Watch");
        var subscriptions = Task.WhenAll(Enumerable.Range(0, 3).Select(
            _ => client.PostAsync(url, new ByteArrayContent(new byte[5]) { Headers = { ContentType = new("application/grpc") } }, Token)));
        await Eventually.Holds(() => backend.Requests == 3);

        // An ordinary request that began later shows when the timeout has passed.
        using var ordinary = await client.PostAsync(url, null, Token);
        message.SetResult();

        Assert.Equal(HttpStatusCode.GatewayTimeout, ordinary.StatusCode);
        Assert.All(await subscriptions, static response => Assert.False(response.Headers.Contains("grpc-status")));
        Assert.Empty(proxy.Services.GetRequiredService<InstanceFaults>().FindEjected());
    }

    [Theory]
    [InlineData(""" "proxy.host":"a b" """)]
    [InlineData(""" "proxy.path":"/shop","proxy.order":"5" """)]
    [InlineData(""" "proxy.path":"/" """)]
    public async Task A_conflict_or_a_rejected_route_ends_with_its_instance(string metadata)
    {
        await using var backend = await Backend.StartAsync("a");
        await Registry.RegisterForLeaseAsync(backend.Of("shop", ("proxy.order", "5")), LeaseId.None, Token);
        await _store.Put("wrong", "a", $$$"""{"address":"127.0.0.1","port":{{{backend.Port}}},"metadata":{ {{{metadata}}} }}""");
        await using var proxy = await TestProxy.StartAsync(_store.Url);
        Assert.NotEmpty(proxy.Plan.Refusals);

        await Registry.DeregisterAsync("wrong", "a", Token);
        await proxy.UntilDestinations("wrong", 0);

        Assert.Empty(proxy.Plan.Refusals);
        await Eventually.Equal(200, () => proxy.GetStatus("/shop/"));
    }

    [Fact]
    public async Task A_lost_service_without_a_route_is_down_and_stays_hidden()
    {
        await _store.Put("inner", "a", """{"address":"127.0.0.1","port":1,"metadata":{"proxy.expose":"false"}}""");
        await using var first = await TestProxy.StartAsync(_store.Url);

        await Registry.DeregisterAsync("inner", "a", Token);

        await Eventually.Returns(() => Read(ExpectedKeys.Default.Services), static keys => keys.Count == 1);
        await using var second = await TestProxy.StartAsync(_store.Url);
        await Eventually.Holds(() => second.Plan.Snapshot.RemovedServices.ContainsKey("inner"));
        Assert.Equal(404, await second.GetStatus("/inner/"));
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task The_state_file_keeps_a_stopped_service_until_the_store_shows_that_it_is_retired()
    {
        var file = new StateFile(Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()));
        await _store.Put("shop", "a", """{"address":"127.0.0.1","metadata":{"proxy.path":"/store"}}""");
        await using var first = await Start(_store.Url);
        await Registry.DeregisterAsync("shop", "a", Token);
        await Eventually.Holds(() => file.Find()?.RemovedServices.Count == 1);
        await first.Stop();
        file.Write(file.Find()!);

        await using var alone = await Start(LoopbackPorts.Find().ClientUrl);
        Assert.Equal(503, await alone.GetStatus("/store/"));
        Assert.Contains(alone.Plan.Routes, static route => route.ClusterId == "shop");
        await alone.Stop();

        await _store.Client.KeyValues.DeleteAsync($"{ExpectedKeys.Default.Services}shop", cancellationToken: Token);
        await using var last = await Start(_store.Url);
        await Eventually.Equal(404, () => last.GetStatus("/store/"));
        await last.Stop();
        File.Delete(file.Path);

        Task<TestProxy> Start(Uri url) => TestProxy.StartAsync(url, settings => settings.Proxy.StateFile = file.Path);
    }

    [Fact]
    public async Task A_circuit_breaker_counts_the_server_errors_of_grpc()
    {
        await using var backend = await Backend.StartAsync(
            "a", static context => Task.FromResult(context.Response.Headers.GrpcStatus = "13"),
            configure: static listen => listen.Protocols = HttpProtocols.Http2);
        var instance = backend.Of("calls", ("proxy.http", "2"), ("proxy.breaker", "50%"), ("proxy.breaker.requests", "3"));
        await Registry.RegisterForLeaseAsync(instance, LeaseId.None, Token);
        await using var proxy = await TestProxy.StartAsync(_store.Url);

        await Eventually.Equal(503, () => proxy.GetStatus("/calls/"));
    }

    [Fact]
    public async Task A_returning_service_and_a_proxy_that_stops_leave_no_key()
    {
        await _store.Put("shop", "a", """{"address":"127.0.0.1","metadata":{"proxy.path":"/store"}}""");
        await using var first = await TestProxy.StartAsync(_store.Url);
        await Registry.DeregisterAsync("shop", "a", Token);
        await UntilCount(ExpectedKeys.Default.Services, 1);
        await UntilCount(ExpectedKeys.Default.Proxies, 1);
        await first.Stop();
        await UntilCount(ExpectedKeys.Default.Proxies, 0);

        await using var second = await TestProxy.StartAsync(_store.Url);
        await Eventually.Equal(503, () => second.GetStatus("/store/"));
        await _store.Put("shop", "b", """{"address":"127.0.0.1"}""");
        await UntilCount(ExpectedKeys.Default.Services, 0);

        Task UntilCount(string prefix, int count) => Eventually.Equal(count, async () => (await Read(prefix)).Count);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_proxy_that_starts_from_its_state_file_is_ready_only_when_it_listens()
    {
        var (ports, file) = (LoopbackPorts.Find(), Path.GetTempFileName());
        new StateFile(file).Write(RegistrySnapshot.Empty);
        using var client = new HttpClient();
        var starting = TestProxy.StartAsync(
            LoopbackPorts.Find().ClientUrl,
            settings => (settings.Listen, settings.Admin, settings.Proxy.StateFile) = ([ports.ClientUrl], [ports.PeerUrl], file));

        await Eventually.Succeeds(
            () => client.GetStringAsync(new Uri(ports.PeerUrl, "/readyz"), Token), WaitOptions.Despite<HttpRequestException>());
        var refusal = await Record.ExceptionAsync(() => client.GetAsync(ports.ClientUrl, Token));

        await (await starting).DisposeAsync();
        File.Delete(file);
        Assert.Null(refusal);
    }

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    private static async Task<bool> HasHiddenFailure(TestProxy proxy, string service) => (await Eventually.Returns(
        () => proxy.Client.GetStringAsync(new Uri(proxy.Admin, "/metrics"), Token),
        text => text.Contains($"requests_under_way{{service=\"{service}\"}} 0\n", StringComparison.Ordinal)))
        .Contains("other_failures_total{", StringComparison.Ordinal);

    private async Task<IReadOnlyList<KeyValue>> Read(string prefix) =>
        (await _store.Client.KeyValues.GetRangeAsync(KeyRange.Prefix(prefix), cancellationToken: Token)).KeyValues;
}
