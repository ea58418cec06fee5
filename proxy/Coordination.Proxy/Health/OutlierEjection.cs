using Yarp.ReverseProxy.Health;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>Passes outcomes and the service's settings to <see cref="InstanceState"/>, and its ejections to YARP. Any thread.</summary>
internal sealed partial class OutlierEjection(
    IDestinationHealthUpdater health, ReceivedReports reports, ProxyMetrics metrics, TimeProvider time,
    ILogger<OutlierEjection>? logger = null)
{
    private readonly LogThrottle? _throttle = logger is null ? null : new(logger, time);

    public void Count(ClusterState cluster, DestinationState destination, CallOutcome outcome, bool isBroken = false)
    {
        var rule = outcome.IsFailure() ? GetRule(cluster, destination, outcome, isBroken) : default;
        if (TrafficStates.Of(destination).Count(outcome, rule, TrafficStates.Of(cluster), time.GetMonotonic()) is { } length)
        {
            metrics.OnEjected(cluster.ClusterId);
            health.SetPassive(cluster, destination, DestinationHealth.Unhealthy, length);
            if (_throttle?.Allows() == true)
            {
                LogEjected(logger!, destination.DestinationId, cluster.ClusterId, length.TotalSeconds, outcome);
            }
        }
    }

    [LoggerMessage(
        EventId = 7079, Level = LogLevel.Information,
        Message = "ejected the instance {Instance} of {Service} for {Seconds} seconds; its last outcome was {Outcome}")]
    private static partial void LogEjected(ILogger logger, string instance, string service, double seconds, CallOutcome outcome);

    /// <summary>Returns whether the other instances are all a last resort.</summary>
    private static bool IsLast(ClusterState cluster, ServicePolicy policy, DestinationState destination) =>
        cluster.DestinationsState.AllDestinations is { Count: > 1 } all
        && all.All(one => (one == destination) == (!DrainingReserve.IsDraining(one) && TrafficSplit.HasShare(policy, one)));

    /// <summary>Errors must not move requests to another share or site. A rollout needs them to judge its version.</summary>
    private static IEnumerable<InstanceState> GetPeers(ClusterState cluster, ServicePolicy policy, DestinationState destination) =>
        from other in cluster.DestinationsState.AllDestinations
        where other != destination && other.Health.Active != DestinationHealth.Unhealthy
            && DestinationTraits.Read(other.Model.Config.Metadata) is { Weight: > 0, IsDraining: false }
            && RemoteInstances.SiteOf(other) == RemoteInstances.SiteOf(destination)
            && TrafficSplit.FindShare(policy, other) == TrafficSplit.FindShare(policy, destination)
        select TrafficStates.Of(other);

    private EjectionRule GetRule(ClusterState cluster, DestinationState destination, CallOutcome outcome, bool isBroken)
    {
        var policy = ClusterPolicy.Of(cluster.Model.Config);
        var limit = policy.EjectAfter
            ?? (isBroken && IsLast(cluster, policy, destination) ? EjectionRule.OutagesBeforeLastResort : EjectionRule.OutagesDefault);
        var isReported = reports.Of(cluster.ClusterId, destination.DestinationId).Count > 0;

        // With sessions, keys or a leader, instances get different requests, so their errors cannot be compared.
        var isComparable = outcome != CallOutcome.ServerError
            || policy is { Sticky: null, Balancing: not BalancingAlgorithm.Hash, Role: not InstanceRole.Leader, Breaker: null };
        return new EjectionRule(isReported ? Math.Min(limit, 1) : limit, isComparable ? GetPeers(cluster, policy, destination) : null);
    }
}
