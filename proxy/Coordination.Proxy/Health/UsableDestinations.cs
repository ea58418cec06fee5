using System.Runtime.CompilerServices;
using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Health;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Selects the instances that get requests: the healthy ones. If their share falls below the panic threshold, all instances are used: a
/// wrong result is then more likely than so many failures, and the few healthy ones would be overloaded. Draining instances and instances
/// without a share do not count for the threshold. Healthy draining instances are still preferred over failed ones. An instance that joins
/// healthy ones waits for its first probe. Any thread.
/// </summary>
internal sealed class UsableDestinations : IAvailableDestinationsPolicy
{
    public const string PolicyName = "Coordination";

    /// <summary>The address that each instance had when all instances of its service were new or unhealthy.</summary>
    private readonly ConditionalWeakTable<DestinationState, string> _trusted = [];

    /// <inheritdoc/>
    public string Name => PolicyName;

    /// <inheritdoc/>
    public IReadOnlyList<DestinationState> GetAvailalableDestinations(
        ClusterConfig config, IReadOnlyList<DestinationState> allDestinations)
    {
        allDestinations = LeaveOutUnprobed(ClusterPolicy.Of(config), allDestinations);
        if (ClusterPolicy.Of(config).Sites is null || !allDestinations.Any(IsHealthy))
        {
            return Select(config, allDestinations);
        }

        // The threshold applies within each site. A site without a healthy instance is left out, because another one has some.
        var sites = allDestinations.GroupBy(RemoteInstances.SiteOf).Where(static site => site.Any(IsHealthy));
        return [.. sites.SelectMany(site => Select(config, [.. site]))];
    }

    public static bool IsHealthy(DestinationState destination) =>
        destination.Health.Active != DestinationHealth.Unhealthy && destination.Health.Passive != DestinationHealth.Unhealthy;

    private static IReadOnlyList<DestinationState> Select(ClusterConfig config, IReadOnlyList<DestinationState> allDestinations)
    {
        var healthy = allDestinations.Where(IsHealthy).ToArray();
        if (healthy.Length is 0)
        {
            return allDestinations;
        }

        var policy = ClusterPolicy.Of(config);
        var active = allDestinations.Where(IsActive).ToList();
        var counted = active.FindAll(one => TrafficSplit.HasShare(policy, one)) is { Count: > 0 } withShare ? withShare : active;
        return active.Exists(IsHealthy) && counted.Count(IsHealthy) < (policy.Panic ?? 0) * counted.Count
            ? [.. allDestinations.Where(destination => IsActive(destination) || IsHealthy(destination))]
            : healthy;
    }

    /// <summary>
    /// While no instance has passed its probe, as in a new proxy, all are trusted. Otherwise the first that passes would get all requests,
    /// and the sticky sessions of the others.
    /// </summary>
    private IReadOnlyList<DestinationState> LeaveOutUnprobed(ServicePolicy policy, IReadOnlyList<DestinationState> destinations)
    {
        var unprobed = destinations
            .Where(one => one.Health.Active == DestinationHealth.Unknown && InstanceChecks.Find(policy, one.Model.Config).Length > 0)
            .ToHashSet();
        if (!destinations.Any(one => IsHealthy(one) && !unprobed.Contains(one)))
        {
            foreach (var destination in unprobed)
            {
                _trusted.AddOrUpdate(destination, destination.Model.Config.Address);
            }
        }

        unprobed.RemoveWhere(one => _trusted.TryGetValue(one, out var address) && address == one.Model.Config.Address);
        return unprobed.Count == 0 ? destinations : [.. destinations.Where(one => !unprobed.Contains(one))];
    }

    private static bool IsActive(DestinationState destination) => !DrainingReserve.IsDraining(destination);
}
