using System.Diagnostics.Metrics;
using Coordination.Proxy.Tests.Balancing;
using Coordination.Proxy.Tests.Health;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy.Tests.Traffic.Model;

internal sealed class ProxyCaller : IModelCaller
{
    private static readonly HttpMessageInvoker Unused = new(new SocketsHttpHandler());
    private static readonly ServiceProvider Meters = new ServiceCollection().AddMetrics().BuildServiceProvider();

    private readonly ClusterState _cluster = new("web", new ClusterModel(new ClusterConfig { ClusterId = "web" }, Unused));
    private readonly TimeProvider _time;
    private readonly ServiceBalancer _balancer;
    private readonly OutlierEjection _ejection;
    private DestinationState[] _available = [];

    public ProxyCaller(Random random, TimeProvider time)
    {
        var options = Options.Create(new CoordinationProxyOptions());
        var metrics = new ProxyMetrics(
            Meters.GetRequiredService<IMeterFactory>(), new AppliedConfig(NullLogger<AppliedConfig>.Instance),
            new RegistryView(RegistryNames.None, options, time));
        _time = time;
        _balancer = new ServiceBalancer(options, random, new SlowStart(time), new ConnectionCounts(), time, Destinations.NoSites);
        _ejection = new OutlierEjection(new HealthUpdates(), new ReceivedReports(), metrics, time);
    }

    public ServiceTraffic Traffic => TrafficStates.Of(_cluster);

    public bool HasWholeRegistry => true;

    public void Update(IReadOnlyList<ServiceInstance> instances)
    {
        DestinationState[] all =
            [.. instances.Select(one => _cluster.Destinations.GetOrAdd(one.Id, Destinations.Make(one.Id, one.Weight)))];
        _cluster.DestinationsState = new ClusterDestinationsState(all, all);
    }

    public InstanceState StateOf(ServiceInstance instance) => TrafficStates.Of(_cluster.Destinations[instance.Id]);

    public (string Id, Action<CallOutcome> Count)? Choose(IReadOnlyCollection<string> tried)
    {
        var available = _cluster.DestinationsState.AllDestinations
            .Where(one => !TrafficStates.Of(one).IsEjected(_time.GetMonotonic()) && !tried.Contains(one.DestinationId));
        _available = available.SequenceEqual(_available) ? _available : [.. available];
        return _balancer.Pick(_cluster, ServicePolicy.Default, _available, hashed: null, isTimed: true) is { } chosen
            ? (chosen.DestinationId, outcome => _ejection.Count(_cluster, chosen, outcome))
            : null;
    }
}
