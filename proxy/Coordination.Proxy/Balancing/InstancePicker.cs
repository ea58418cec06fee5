using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Chooses site, share and instance as the pipeline does, for the traffic that does not pass it: TCP connections, forward authentication
/// and mirrored requests. Any thread.
/// </summary>
internal sealed class InstancePicker(ServiceBalancer balancer, TrafficSplit split)
{
    /// <inheritdoc cref="ServiceBalancer.Pick"/>
    public DestinationState? Pick(ClusterState cluster, ServicePolicy policy, IReadOnlyList<DestinationState> available, string? hashed)
    {
        available = balancer.SelectSite(cluster, policy, available, hashed);
        if (policy.Split is { Count: > 0 } shares && available.Count > 1)
        {
            available = split.Choose(shares, available, hashed);
        }

        return balancer.Pick(cluster, policy, available, hashed);
    }
}
