using System.Net.Sockets;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Services;

public sealed class HealthTests(SharedServers servers)
{
    private static readonly ServiceInstance Orders = new() { Service = "orders", Id = "1", Address = "10.0.0.7" };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer]
    public async Task Servers_are_checked_over_http_tcp_and_grpc(ServerKind kind)
    {
        var url = new Uri(servers[kind].Urls[0]);
        var unused = ReservedPorts.Next();

        Assert.Equal(InstanceHealth.Passing, await Look(new HttpHealthCheck(new Uri(url, "health"))));
        Assert.Equal(InstanceHealth.Critical, await Look(new HttpHealthCheck(new Uri(url, "no-such-page"))));
        Assert.Equal(InstanceHealth.Passing, await Look(new TcpHealthCheck("127.0.0.1", url.Port)));
        Assert.Equal(InstanceHealth.Critical, await Look(new TcpHealthCheck("127.0.0.1", unused)));
        Assert.Equal(InstanceHealth.Passing, await Look(new GrpcHealthCheck(url)));
        Assert.Equal(InstanceHealth.Critical, await Look(new GrpcHealthCheck(url, "no.such.Service")));
        Assert.Equal(InstanceHealth.Critical, await Look(new GrpcHealthCheck(new Uri($"http://127.0.0.1:{unused}"))));
    }

    [Fact]
    public async Task A_check_that_times_out_is_critical()
    {
        using var silent = new TcpListener(System.Net.IPAddress.Loopback, 0);
        silent.Start();
        var port = ((System.Net.IPEndPoint)silent.LocalEndpoint).Port;
        var check = new HttpHealthCheck(new Uri($"http://127.0.0.1:{port}/")) { Timeout = TimeSpan.FromMilliseconds(100) };

        Assert.Equal(InstanceHealth.Critical, await Look(check));
    }

    [Fact]
    public async Task A_heartbeat_is_valid_for_its_time_to_live()
    {
        var time = new FakeTimeProvider();
        var heart = new HeartbeatCheck(TimeSpan.FromSeconds(10), time);
        Assert.Equal(InstanceHealth.Critical, await Look(heart));
        heart.Beat();
        time.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(InstanceHealth.Passing, await Look(heart));
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(InstanceHealth.Critical, await Look(heart));
        heart.Beat(InstanceHealth.Warning, "slow");
        Assert.Equal(InstanceHealth.Warning, await Look(heart));
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task The_worst_result_of_all_checks_is_published(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var registry = new ServiceRegistry(client.Root);
        var disk = new SwitchedCheck();
        var network = new SwitchedCheck();
        await using var registration = await registry.RegisterAsync(
            Orders, new RegistrationOptions { Checks = [disk, network] }, Cancelled);
        await using var seen = registry.WatchAsync("orders", InstanceFilter.All, Cancelled).GetAsyncEnumerator(Cancelled);
        Assert.Equal((InstanceHealth.Passing, null), await Next(seen));

        disk.Report = new HealthReport(InstanceHealth.Warning, "disk");
        Assert.Equal((InstanceHealth.Warning, "disk"), await Next(seen));
        network.Report = new HealthReport(InstanceHealth.Critical, "network");
        Assert.Equal((InstanceHealth.Critical, "network"), await Next(seen));
        network.Report = new HealthReport(InstanceHealth.Passing);
        Assert.Equal((InstanceHealth.Warning, "disk"), await Next(seen));
        await registration.ReportAsync(InstanceHealth.Critical, "overloaded", Cancelled);
        Assert.Equal((InstanceHealth.Critical, "overloaded"), await Next(seen));
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task An_instance_that_stays_critical_is_deregistered_until_it_is_healthy(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var registry = new ServiceRegistry(client.Root);
        var check = new SwitchedCheck();
        var time = new FakeTimeProvider();
        var options = new RegistrationOptions { Checks = [check], DeregisterCriticalAfter = TimeSpan.FromSeconds(1), TimeProvider = time };
        await using var registration = await registry.RegisterAsync(Orders, options, Cancelled);
        await using var seen = registry.WatchChangesAsync("orders", InstanceFilter.All, Cancelled).GetAsyncEnumerator(Cancelled);
        Assert.Equal(ServiceChangeKind.Added, await NextKind(seen));

        check.Report = new HealthReport(InstanceHealth.Critical);
        time.Advance(check.Interval);
        Assert.Equal(ServiceChangeKind.Changed, await NextKind(seen));
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(ServiceChangeKind.Removed, await NextKind(seen));
        check.Report = new HealthReport(InstanceHealth.Passing);
        time.Advance(check.Interval);
        Assert.Equal(ServiceChangeKind.Added, await NextKind(seen));
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task An_instance_that_starts_critical_has_the_same_time_to_become_healthy(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var registry = new ServiceRegistry(client.Root);
        var time = new FakeTimeProvider();
        var options = new RegistrationOptions { DeregisterCriticalAfter = TimeSpan.FromMinutes(1), TimeProvider = time };
        await using var registration = await registry.RegisterAsync(Orders with { Health = InstanceHealth.Critical }, options, Cancelled);
        await using var seen = registry.WatchChangesAsync("orders", InstanceFilter.All, Cancelled).GetAsyncEnumerator(Cancelled);
        Assert.Equal(ServiceChangeKind.Added, await NextKind(seen));

        time.Advance(TimeSpan.FromSeconds(59));
        await registration.UpdateAsync(instance => instance with { Weight = 1 }, Cancelled);
        Assert.Equal(ServiceChangeKind.Changed, await NextKind(seen));
        time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(ServiceChangeKind.Removed, await NextKind(seen));
    }

    [Fact]
    public void A_check_with_an_invalid_interval_is_rejected() =>
        Assert.Throws<ArgumentOutOfRangeException>(() => new TcpHealthCheck("a", 1) { Interval = TimeSpan.Zero });

    private static async Task<InstanceHealth> Look(HealthCheck check) =>
        (await check.ReportAsync(TimeProvider.System, ClientScope.Process, Cancelled)).Health;

    private static async Task<(InstanceHealth Status, string? Note)> Next(IAsyncEnumerator<IReadOnlyList<ServiceInstance>> seen)
    {
        Assert.True(await seen.MoveNextAsync().AsTask().WaitAsync(Cancelled));
        var instance = Assert.Single(seen.Current);
        return (instance.Health, instance.Note);
    }

    private static async Task<ServiceChangeKind> NextKind(IAsyncEnumerator<ServiceChanges> seen)
    {
        Assert.True(await seen.MoveNextAsync().AsTask().WaitAsync(Cancelled));
        return Assert.Single(seen.Current.Changes).Kind;
    }

    private sealed class SwitchedCheck : HealthCheck
    {
        public SwitchedCheck() => Interval = TimeSpan.FromMilliseconds(50);

        public HealthReport Report { get; set; } = new(InstanceHealth.Passing);

        public override Task<HealthReport> CheckAsync(CancellationToken cancellationToken) => Task.FromResult(Report);
    }
}
