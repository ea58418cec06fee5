using Coordination.Proxy.Tests.EndToEnd;

namespace Coordination.Proxy.Tests.Rollouts;

internal static class RolloutWaits
{
    /// <summary>Waits until a proxy has both instances, and sends a percentage of the requests to version 2.</summary>
    public static Task UntilPercent(this TestRollout rollout, TestProxy proxy, int percent) => proxy.Until(config => config.Clusters.Any(
        cluster => cluster.ClusterId == rollout.Service && cluster.Destinations?.Count == 2
            && ClusterPolicy.Of(cluster).Split?.FirstOrDefault(static share => share.Version == "2")?.Weight == percent));
}
