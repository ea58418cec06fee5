using System.Collections.Concurrent;

namespace Coordination.ServiceDiscovery;

/// <summary>What the HTTP clients of an application have observed of one service. Thread-safe.</summary>
internal sealed class ObservedInstances(AddressGuard guard, TimeProvider time)
{
    private readonly ConcurrentDictionary<(string Service, string Id, long Registration), InstanceState> _states = new();

    public ServiceTraffic Traffic { get; } = new();

    public RetryBudget Retries { get; } = new(RetryBudget.Share, RetryBudget.PerSecond, time);

    public AddressGuard Guard => guard;

    /// <summary>Returns the state of a registration. It starts again with a new lease, or with any change if it has no lease.</summary>
    public InstanceState Of(ServiceInstance instance) => _states.GetOrAdd(KeyOf(instance), static _ => new());

    public bool IsAvailable(ServiceInstance instance) => !Of(instance).IsEjected(time.GetMonotonic());

    /// <summary>Records an outcome. Returns for how long it ejects the instance; null if it does not.</summary>
    public TimeSpan? Count(CallTarget target, CallOutcome outcome, bool isBalanced, ServiceState service, TimeSpan now)
    {
        // An application sends fewer requests than a proxy, so it does not wait for several failed connections.
        var rule = !outcome.IsFailure() ? default : new EjectionRule(
            outcome == CallOutcome.Unreachable ? 1
                : IsLast(target.Instance, service) ? EjectionRule.OutagesBeforeLastResort : EjectionRule.OutagesDefault,
            isBalanced || outcome != CallOutcome.ServerError ? GetPeers(target.Instance, service) : null);
        return target.State.Count(outcome, rule, Traffic, now);
    }

    /// <summary>Forgets all other instances.</summary>
    public void Retain(IEnumerable<ServiceInstance> instances)
    {
        foreach (var key in _states.Keys.Except(instances.Select(KeyOf)))
        {
            _states.TryRemove(key, out _);
        }
    }

    private static (string, string, long) KeyOf(ServiceInstance instance) =>
        (instance.Service, instance.Id, instance.Lease == LeaseId.None ? instance.Revision : instance.Lease.Value);

    /// <summary>Returns whether the other instances are all a last resort.</summary>
    private static bool IsLast(ServiceInstance instance, ServiceState service) => service.Registered.Count > 1 && service.Registered.All(
        one => (one.Id == instance.Id) == (!one.IsDraining && CallTargets.GroupOf(one, service.Split).Share is not { Weight: 0 }));

    private IEnumerable<InstanceState> GetPeers(ServiceInstance instance, ServiceState service) =>
        from other in service.Registered
        where other.Id != instance.Id && other.Weight > 0 && InstanceFilter.Usable.Matches(other)
            && CallTargets.GroupOf(other, service.Split) == CallTargets.GroupOf(instance, service.Split)
        select Of(other);
}
