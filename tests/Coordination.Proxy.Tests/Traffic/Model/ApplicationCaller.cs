using Coordination.ServiceDiscovery;

namespace Coordination.Proxy.Tests.Traffic.Model;

internal sealed class ApplicationCaller(AddressGuard guard, Random random, TimeProvider time) : IModelCaller
{
    private readonly ObservedInstances _observed = new(guard, time);
    private ServiceState _state = ServiceState.Of([]);
    private CallTarget[] _all = [];
    private (CallTarget[] List, CallTargets Targets) _available = ([], new([], split: null));

    public ServiceTraffic Traffic => _observed.Traffic;

    public bool HasWholeRegistry => false;

    public void Update(IReadOnlyList<ServiceInstance> instances)
    {
        _observed.Retain(instances);
        _state = ServiceState.Of(instances) with { Registered = instances };
        _all = [.. instances.Select(one => new CallTarget(one, "http", isMainEndpoint: true, StateOf(one)))];
    }

    public InstanceState StateOf(ServiceInstance instance) => _observed.Of(instance);

    public (string Id, Action<CallOutcome> Count)? Choose(IReadOnlyCollection<string> tried)
    {
        var available = Array.FindAll(_all, one => _observed.IsAvailable(one.Instance) && !tried.Contains(one.Instance.Id));
        _available = available.SequenceEqual(_available.List) ? _available : (available, new(available, split: null));
        return _available.Targets.Choose(key: null, Traffic, random, time.GetMonotonic()) is { } chosen
            ? (chosen.Instance.Id, outcome => _observed.Count(chosen, outcome, isBalanced: true, _state, time.GetMonotonic()))
            : null;
    }
}
