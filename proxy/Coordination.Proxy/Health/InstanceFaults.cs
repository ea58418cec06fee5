using Coordination.Formats;
using Yarp.ReverseProxy;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>Describes the health problems of an instance for operators. Any thread.</summary>
internal sealed class InstanceFaults(
    RegistryView registries, InstanceProber prober, InstanceGuard guard, ReceivedReports reports, IProxyStateLookup state,
    TimeProvider time)
{
    /// <summary>Returns whether the instance's circuit is open.</summary>
    public bool IsBroken(DestinationState destination) => guard.LimiterOf(destination).IsBroken;

    /// <summary>Returns the instances that fail for this proxy. Draining ones are about to stop, so their failures are expected.</summary>
    public IEnumerable<EjectedInstance> FindEjected() => (
        from cluster in state.GetClusters()
        where ClusterPolicy.IsIn(cluster.Model.Config.Metadata)
        from destination in cluster.DestinationsState.AllDestinations
        let reason = FindReason(destination)
        where reason is not null && !DrainingReserve.IsDraining(destination)
        select new EjectedInstance(cluster.ClusterId, destination.DestinationId, reason))
        .OrderBy(static one => one.Service, StringComparer.Ordinal).ThenBy(static one => one.Id, StringComparer.Ordinal);

    /// <summary>Returns the problems of an instance; empty if it is healthy.</summary>
    /// <param name="instance">The instance.</param>
    /// <param name="destination">YARP's state of the instance, or null.</param>
    public IEnumerable<string> Of(ServiceInstance instance, DestinationState? destination)
    {
        if (registries.Registries.Any(status => status.Kept.Contains((instance.Service, instance.Id))))
        {
            yield return "Its registry lost it; it is kept while it is healthy.";
        }

        if (registries.Registries.FirstOrDefault(status => status.StaleSince is not null && status.Services.ContainsKey(instance.Service))
            is { } stale)
        {
            yield return $"It is stale: the site {stale.Name} has not responded since {stale.StaleSince:u}.";
        }

        if (destination?.Health.Active == DestinationHealth.Unhealthy)
        {
            yield return prober.FindFault(destination) is { } fault
                ? $"Its health check fails: {fault}"
                : "Its health check fails.";
        }

        if (destination?.Health.Passive == DestinationHealth.Unhealthy)
        {
            yield return "Several requests in a row failed, or it did not accept connections.";
        }

        if (destination is not null && IsBroken(destination))
        {
            yield return "Too many requests to it failed: its circuit is open.";
        }

        if (reports.Of(instance.Service, instance.Id) is { Count: > 0 } proxies)
        {
            yield return $"Other proxies report it as unhealthy: {string.Join(", ", proxies)}.";
        }
    }

    private string? FindReason(DestinationState destination) => TrafficStates.Of(destination) switch
    {
        var observed when observed.IsUnhealthy(time.GetMonotonic()) => observed.EjectionCause switch
        {
            CallOutcome.ServerError => "it returns errors",
            CallOutcome.Unreachable => "it accepts no connections",
            _ => "it does not respond",
        },
        _ when destination.Health.Active == DestinationHealth.Unhealthy => "its health check fails",
        _ => IsBroken(destination) ? "its circuit breaker is open" : null,
    };
}
