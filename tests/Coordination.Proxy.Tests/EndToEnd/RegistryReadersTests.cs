using System.Net;
using System.Text.Json.Nodes;
using Coordination.Discovery;
using Coordination.Fixtures.Dns;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Proxy.Tests.EndToEnd;

/// <summary>Routes, DNS, lists and Consul's API of one proxy read the same copy of the registry.</summary>
public sealed class RegistryReadersTests : IDisposable
{
    private readonly HttpClient _http = new();
    private readonly IPEndPoint _consul = new(IPAddress.Loopback, ReservedPorts.Next());

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task All_readers_leave_out_the_same_invalid_instances()
    {
        string[] invalid =
        [
            """{"address":"127.0.0.2","port":70000}""", """{"address":"127.0.0.2","port":-1}""", """{"port":80}""",
            .. new[] { @"127.0.0.2\n127.0.0.3", "host/path", "user@host", "a b", "a..b", "http://127.0.0.2", new string('a', 300) }
                .Select(static address => $$"""{"address":"{{address}}","port":80}"""),
        ];
        await using var store = new TestStore();
        await store.InitializeAsync();
        await store.Put("orders", "valid", """{"address":"127.0.0.1","port":80}""");
        await Task.WhenAll(invalid.Select((value, number) => store.Put("orders", $"invalid-{number}", value)));
        await using var proxy = await TestProxy.StartAsync(store.Url, Configure);

        await ExpectAsync(proxy, port: 80);
        Assert.Equal(["valid"], await AskConsulAsync());
        Assert.Equal(invalid.Length, proxy.Plan.Refusals.Count);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Instances_stay_while_the_store_is_away_and_after_it_has_lost_them()
    {
        var url = LoopbackPorts.Find().ClientUrl;
        await using var backend = await Backend.StartAsync("orders-1");
        var store = new TestStore(url);
        await store.InitializeAsync();
        await store.Put("orders", "1", $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""");
        await using var proxy = await TestProxy.StartAsync(url, Configure);
        Assert.Equal(["1"], await AskConsulAsync());

        await store.DisposeAsync();
        await ExpectAsync(proxy, backend.Port);

        await using var empty = new TestStore(url);
        await empty.InitializeAsync();
        await Eventually.Holds(() => proxy.Plan.Snapshot.Registries[""].Kept.Count == 1);
        await ExpectAsync(proxy, backend.Port);
        Assert.Equal("orders-1 /", await proxy.Get("/orders/"));

        // Consul's clients register again when they miss their instance.
        Assert.Empty(await AskConsulAsync());
        await empty.Put("orders", "1", $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""");
        Assert.Equal(["1"], await AskConsulAsync());
    }

    [Fact]
    public async Task Lost_instances_are_removed_when_the_keep_time_ends()
    {
        var (time, keep) = (new FakeTimeProvider(), TimeSpan.FromMinutes(10));
        await using var store = new TestStore();
        await store.InitializeAsync();
        await store.Put("orders", "1", """{"address":"caf\u00e9.test"}""");
        var copy = new RegistryCopy("", ServiceRegistry.PrefixDefault, keep, time, NullLogger.Instance);
        copy.Restore([new ServiceInstance { Service = "lost", Id = "1", Address = "127.0.0.1" }], store: null, time.GetUtcNow() + keep);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var following = new RegistryFollower(copy, store.Client.Root, time, NullLogger.Instance).RunAsync(stop.Token);
        await Eventually.Holds(() => copy.Current.IsLive);
        Assert.Equal(["lost", "orders"], copy.Current.Services.Keys);

        time.Advance(keep);

        await Eventually.Holds(() => copy.Current.KeepsUntil is null);
        Assert.Equal("xn--caf-dma.test", Assert.Single(copy.Current.Services).Value["1"].Address);
        await stop.CancelAsync();
        await following;
    }

    public void Dispose() => _http.Dispose();

    private void Configure(ProxySettings settings)
    {
        settings.Proxy.Dns = new DnsOptions { Listen = [new IPEndPoint(IPAddress.Loopback, 0)] };
        settings.Proxy.ListsListen = [new IPEndPoint(IPAddress.Loopback, 0)];
        settings.Proxy.ConsulListen = [_consul];
    }

    /// <summary>Checks that routes, DNS and lists have one instance of the service.</summary>
    private async Task ExpectAsync(TestProxy proxy, int port)
    {
        await proxy.UntilDestinations("orders", 1);
        var reply = await UdpClientSocket.AskAsync(
            proxy.Services.GetRequiredService<DiscoveryHost>().DnsEndPoints[0],
            Question.Of("orders.service.coordination", RecordType.Address));
        Assert.Equal(["127.0.0.1"], reply.Answers);
        var list = new Uri($"http://{proxy.Services.GetRequiredService<DiscoveryHost>().ListsEndPoints[0]}/text");
        Assert.Equal($"127.0.0.1:{port}\n", await _http.GetStringAsync(list, Token));
    }

    private async Task<IEnumerable<string?>> AskConsulAsync() =>
        JsonNode.Parse(await _http.GetStringAsync(new Uri($"http://{_consul}/v1/catalog/service/orders"), Token))!.AsArray()
            .Select(static entry => (string?)entry!["ServiceID"]);
}
