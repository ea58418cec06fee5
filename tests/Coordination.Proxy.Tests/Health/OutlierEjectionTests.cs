using System.Diagnostics.Metrics;
using Coordination.Proxy.Tests.Balancing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy.Tests.Health;

public sealed class OutlierEjectionTests : IDisposable
{
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly HealthUpdates _updates = new();
    private readonly ReceivedReports _reports = new();
    private readonly FakeTimeProvider _time = new();
    private readonly OutlierEjection _ejection;
    private readonly DestinationState _destination = Destinations.Make("1");

    public OutlierEjectionTests()
    {
        var options = Options.Create(new CoordinationProxyOptions());
        var metrics = new ProxyMetrics(
            _services.GetRequiredService<IMeterFactory>(), new AppliedConfig(NullLogger<AppliedConfig>.Instance),
            new RegistryView(RegistryNames.None, options, TimeProvider.System));
        _ejection = new OutlierEjection(_updates, _reports, metrics, _time);
    }

    [Fact]
    public void Consecutive_failures_eject_an_instance_for_longer_each_time()
    {
        var cluster = Cluster(new ServicePolicy());
        Report(cluster, false, false, true, false, false);
        Assert.Empty(_updates.Times);

        Report(cluster, false);
        _time.Advance(InstanceState.EjectionMin);
        Report(cluster, false);
        Assert.Equal([InstanceState.EjectionMin, InstanceState.EjectionMin * 2], _updates.Times);
    }

    [Fact]
    public void Concurrent_failures_count_as_one_ejection()
    {
        var cluster = Cluster(new ServicePolicy());
        Report(cluster, Enumerable.Repeat(false, 100));
        _time.Advance(InstanceState.EjectionMin);
        Report(cluster, Enumerable.Repeat(false, 100));

        Assert.Equal([InstanceState.EjectionMin, InstanceState.EjectionMin * 2], _updates.Times);
    }

    [Fact]
    public void One_failure_is_enough_if_other_proxies_report_the_instance()
    {
        var cluster = Cluster(new ServicePolicy());
        _reports.Reset(RegistryNames.First, [("orders", "1", "another")]);
        Report(cluster, false);
        Assert.Single(_updates.Times);

        _time.Advance(InstanceState.EjectionMin);
        Report(cluster, true);
        _reports.Reset(RegistryNames.First, []);
        Report(cluster, false);
        Assert.Single(_updates.Times);
    }

    [Fact]
    public void Ejection_can_be_disabled()
    {
        _reports.Reset(RegistryNames.First, [("orders", "1", "another")]);
        Report(Cluster(new ServicePolicy { EjectAfter = 0 }), false, false, false, false);

        Assert.Empty(_updates.Times);
    }

    public void Dispose() => _services.Dispose();

    private void Report(ClusterState cluster, params IEnumerable<bool> successes)
    {
        foreach (var isHealthy in successes)
        {
            _ejection.Count(cluster, _destination, isHealthy ? CallOutcome.Success : CallOutcome.Unanswered);
        }
    }

    private static ClusterState Cluster(ServicePolicy policy)
    {
        using var client = new HttpMessageInvoker(new SocketsHttpHandler());
        var config = new ClusterConfig { ClusterId = "orders", Metadata = ClusterPolicy.Write(policy) };
        return new ClusterState("orders", new ClusterModel(config, client));
    }
}
