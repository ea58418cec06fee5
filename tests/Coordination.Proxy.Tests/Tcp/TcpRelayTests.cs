using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Proxy.Tests.Tcp;

/// <summary>Tests connections to services without HTTP.</summary>
public sealed class TcpRelayTests(TestStore store) : IClassFixture<TestStore>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ServiceRegistry Registry => new(store.Client.Root);

    [Fact]
    public async Task Connections_rotate_between_instances_and_carry_data_both_ways()
    {
        await using var one = new TcpBackend("lines-1");
        await using var two = new TcpBackend("lines-2");
        await using var first = await Registry.RegisterAsync(
            one.Of("lines", ("proxy.balancing", "round-robin")), cancellationToken: Token);
        await using var second = await Registry.RegisterAsync(
            two.Of("lines", ("proxy.balancing", "round-robin")), cancellationToken: Token);
        await using var proxy = await StartAsync("lines");

        for (var i = 0; i < 10; i++)
        {
            using var line = await Connect(proxy);
            Assert.StartsWith("lines-", await line.Read(), StringComparison.Ordinal);
            Assert.Equal("hello", await line.Ask("hello"));
        }

        Assert.Equal((5, 5), (one.Connections, two.Connections));
    }

    [Fact]
    public async Task The_instance_with_fewer_connections_gets_the_next_one()
    {
        await using var one = new TcpBackend("few-1");
        await using var two = new TcpBackend("few-2");
        await using var first = await Registry.RegisterAsync(
            one.Of("few", ("proxy.balancing", "least-requests")), cancellationToken: Token);
        await using var second = await Registry.RegisterAsync(
            two.Of("few", ("proxy.balancing", "least-requests")), cancellationToken: Token);
        await using var proxy = await StartAsync("few");
        List<TcpClientLine> lines = [];
        for (var i = 0; i < 6; i++)
        {
            var line = await Connect(proxy);
            await line.Read();
            lines.Add(line);
        }

        Assert.Equal((3, 3), (one.Connections, two.Connections));
        lines.ForEach(line => line.Dispose());
    }

    [Fact]
    public async Task Draining_instances_keep_their_connections_and_get_no_new_ones()
    {
        await store.Put("leaving", "leaving-3", """{"address":"127.0.0.1","port":1,"status":"critical"}""");
        await using var one = new TcpBackend("leaving-1");
        await using var first = await Registry.RegisterAsync(one.Of("leaving"), cancellationToken: Token);
        await using var proxy = await StartAsync("leaving");
        using var old = await Connect(proxy);
        Assert.Equal("leaving-1", await old.Read());

        await using var two = new TcpBackend("leaving-2");
        await using var second = await Registry.RegisterAsync(two.Of("leaving"), cancellationToken: Token);
        await first.UpdateAsync(instance => instance with { IsDraining = true }, Token);
        await proxy.Until(config => config.Clusters.Any(cluster => cluster.ClusterId == "leaving"
            && cluster.Destinations!.TryGetValue("leaving-1", out var leaving) && DestinationTraits.IsDrainingIn(leaving.Metadata)
            && cluster.Destinations.ContainsKey("leaving-2")));

        using var later = await Connect(proxy);
        Assert.Equal("leaving-2", await later.Read());
        Assert.Equal("still here", await old.Ask("still here"));
    }

    [Fact]
    public async Task An_unreachable_instance_is_skipped_and_ejected()
    {
        await using var dead = new TcpBackend("holes-1");
        dead.StopListening();
        await using var well = new TcpBackend("holes-2");
        await using var first = await Registry.RegisterAsync(dead.Of("holes"), cancellationToken: Token);
        await using var second = await Registry.RegisterAsync(well.Of("holes"), cancellationToken: Token);
        await using var proxy = await StartAsync("holes");

        for (var i = 0; i < 20; i++)
        {
            using var line = await Connect(proxy);
            Assert.Equal("holes-2", await line.Read());
        }

        var instances = (await proxy.Report()).Services.Single(service => service.Name == "holes").Instances;
        Assert.Equal(["holes-2"], instances.Where(instance => instance.IsUsed).Select(instance => instance.Id));
    }

    [Fact]
    public async Task A_service_without_instances_refuses_connections()
    {
        await using var proxy = await StartAsync("nobody");

        // The reset can arrive before the client has connected.
        var refused = await Record.ExceptionAsync(async () =>
        {
            using var line = await Connect(proxy);
            await line.Read();
        });

        Assert.True(refused is IOException or SocketException, $"{refused}");
    }

    [Fact]
    public async Task Stopping_rejects_new_connections_and_waits_for_open_ones()
    {
        await using var backend = new TcpBackend("last-1");
        await using var registration = await Registry.RegisterAsync(backend.Of("last-lines"), cancellationToken: Token);
        await using var proxy = await StartAsync("last-lines");
        var endPoint = EndPointOf(proxy);
        var line = await Connect(proxy);
        await line.Read();

        var stopping = proxy.Stop();
        await Assert.ThrowsAsync<SocketException>(() => TcpClientLine.ConnectAsync(endPoint));
        Assert.Equal("go on", await line.Ask("go on"));
        Assert.False(stopping.IsCompleted);
        line.Dispose();

        await stopping;
    }

    [Fact]
    public async Task Open_connections_are_closed_after_the_drain_time()
    {
        await using var backend = new TcpBackend("stuck-1");
        await using var registration = await Registry.RegisterAsync(backend.Of("stuck"), cancellationToken: Token);
        await using var proxy = await StartAsync("stuck", settings => settings.DrainTime = TimeSpan.FromMilliseconds(200));
        using var line = await Connect(proxy);
        await line.Read();

        await proxy.Stop();

        await Assert.ThrowsAnyAsync<IOException>(() => line.Read());
    }

    [Fact]
    public async Task Connections_that_are_established_after_the_drain_time_are_closed()
    {
        await using var backend = new TcpBackend("late-1");
        using var targets = new HeldTargets(new IPEndPoint(IPAddress.Loopback, backend.Port));
        await using var services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        using var relay = new TcpRelay(
            new RelayListener(new IPEndPoint(IPAddress.Loopback, 0), "late", Timeout.InfiniteTimeSpan), targets,
            new TcpMetrics(services.GetRequiredService<IMeterFactory>()), TimeProvider.System, NullLogger.Instance, NullLogger.Instance);
        relay.Start();
        using var line = await TcpClientLine.ConnectAsync(relay.EndPoint);
        await targets.Asked.WaitAsync(Token);

        var draining = relay.DrainAsync(new CancellationToken(canceled: true));
        targets.Answer();

        await draining.WaitAsync(TimeSpan.FromSeconds(20), Token);
    }

    [Fact]
    public async Task Connections_are_counted_and_reported()
    {
        await using var backend = new TcpBackend("counted-lines-1");
        await using var registration = await Registry.RegisterAsync(backend.Of("counted-lines"), cancellationToken: Token);
        await using var proxy = await StartAsync("counted-lines");
        using var line = await Connect(proxy);
        await line.Read();
        await line.Ask("12345");

        var port = Assert.Single((await proxy.Report()).Connections.Tcp);
        using var client = new HttpClient { BaseAddress = proxy.Admin };
        string metrics;
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        do
        {
            // Bytes are counted after they were forwarded, which can be after the response.
            metrics = await client.GetStringAsync(new Uri("/metrics", UriKind.Relative), Token);
        }
        while (!metrics.Contains("tcp_bytes_total{direction=\"in\"", StringComparison.Ordinal) && !limit.IsCancellationRequested);

        Assert.Equal((EndPointOf(proxy).ToString(), "counted-lines", 1), (port.Listen, port.Service, port.Connections));
        Assert.Contains("coordination_proxy_tcp_connections_total{service=\"counted-lines\"} 1\n", metrics, StringComparison.Ordinal);
        Assert.Contains("coordination_proxy_tcp_connections_under_way{service=\"counted-lines\"} 1\n", metrics, StringComparison.Ordinal);
        Assert.Contains(
            "coordination_proxy_tcp_bytes_total{direction=\"in\",service=\"counted-lines\"} 6\n", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_port_in_use_is_reported()
    {
        using var holder = new TcpListener(IPAddress.Loopback, 0);
        holder.Start();
        var taken = (IPEndPoint)holder.LocalEndpoint;

        var failure = await Assert.ThrowsAsync<IOException>(() => StartAsync("any", settings =>
        {
            settings.Proxy.TcpRoutes.Clear();
            settings.Proxy.TcpRoutes.Add(new TcpRoute(taken, "any"));
        }));

        Assert.Contains(taken.ToString(), failure.Message, StringComparison.Ordinal);
    }

    private static IPEndPoint EndPointOf(TestProxy proxy) => proxy.Services.GetRequiredService<TcpRelays>().All.Single().EndPoint;

    private static Task<TcpClientLine> Connect(TestProxy proxy) => TcpClientLine.ConnectAsync(EndPointOf(proxy));

    private Task<TestProxy> StartAsync(string service, Action<ProxySettings>? configure = null) =>
        TestProxy.StartAsync(store.Url, settings =>
        {
            settings.Proxy.TcpRoutes.Add(new TcpRoute(new IPEndPoint(IPAddress.Loopback, 0), service));
            configure?.Invoke(settings);
        });
}
