using Yarp.ReverseProxy.Health;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>Passes outcomes and the service's settings to <see cref="InstanceState"/>, and its ejections to YARP. Any thread.</summary>
internal sealed class OutlierEjection(IDestinationHealthUpdater health, ReceivedReports reports, ProxyMetrics metrics, TimeProvider time)
{
    public void Count(ClusterState cluster, DestinationState destination, CallOutcome outcome)
    {
        var rule = outcome.IsFailure() ? GetRule(cluster, destination, outcome) : default;
        if (TrafficStates.Of(destination).Count(outcome, rule, TrafficStates.Of(cluster), time.GetMonotonic()) is { } length)
        {
            metrics.OnEjected(cluster.ClusterId);
            health.SetPassive(cluster, destination, DestinationHealth.Unhealthy, length);
        }
    }

    /// <summary>Errors must not move requests to another share or site. A rollout needs them to judge its version.</summary>
    private static IEnumerable<InstanceState> GetPeers(ClusterState cluster, ServicePolicy policy, DestinationState destination) =>
        from other in cluster.DestinationsState.AllDestinations
        where other != destination && other.Health.Active != DestinationHealth.Unhealthy
            && DestinationTraits.Read(other.Model.Config.Metadata) is { Weight: > 0, IsDraining: false }
            && RemoteInstances.SiteOf(other) == RemoteInstances.SiteOf(destination)
            && TrafficSplit.FindShare(policy, other) == TrafficSplit.FindShare(policy, destination)
        select TrafficStates.Of(other);

    private EjectionRule GetRule(ClusterState cluster, DestinationState destination, CallOutcome outcome)
    {
        var policy = ClusterPolicy.Of(cluster.Model.Config);
        var limit = policy.EjectAfter ?? EjectionRule.OutagesDefault;
        var isReported = reports.Of(cluster.ClusterId, destination.DestinationId).Count > 0;

        // With sessions, keys or a leader, instances get different requests, so their errors cannot be compared.
        var isComparable = outcome != CallOutcome.ServerError
            || policy is { Sticky: null, Balancing: not BalancingAlgorithm.Hash, Role: not InstanceRole.Leader, Breaker: null };
        return new EjectionRule(isReported ? Math.Min(limit, 1) : limit, isComparable ? GetPeers(cluster, policy, destination) : null);
    }
}
