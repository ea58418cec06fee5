using System.Runtime.CompilerServices;
using Yarp.ReverseProxy.Health;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Resets the health of an instance that has a new address under the same id, for example after a restart. YARP calls this for every
/// changed service, one at a time.
/// </summary>
internal sealed class MovedInstances(
    IDestinationHealthUpdater health, InstanceGuard guard, SlowStart slowStart) : IClusterChangeListener
{
    private readonly ConditionalWeakTable<DestinationState, string> _addresses = [];

    /// <inheritdoc/>
    public void OnClusterAdded(ClusterState cluster) => CheckAddresses(cluster);

    /// <inheritdoc/>
    public void OnClusterChanged(ClusterState cluster) => CheckAddresses(cluster);

    /// <inheritdoc/>
    public void OnClusterRemoved(ClusterState cluster)
    {
    }

    private void CheckAddresses(ClusterState cluster)
    {
        foreach (var destination in cluster.DestinationsState.AllDestinations)
        {
            var address = destination.Model.Config.Address;
            if (!_addresses.TryGetValue(destination, out var before))
            {
                _addresses.Add(destination, address);
            }
            else if (before != address)
            {
                _addresses.AddOrUpdate(destination, address);
                TrafficStates.Of(destination).Reset();
                guard.Forget(destination);
                slowStart.Forget(destination);
                health.SetPassive(cluster, destination, DestinationHealth.Unknown, TimeSpan.Zero);
                health.SetActive(cluster, [new NewActiveDestinationHealth(destination, DestinationHealth.Unknown)]);
            }
        }
    }
}
