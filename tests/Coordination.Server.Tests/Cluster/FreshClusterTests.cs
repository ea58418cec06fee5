using Coordination.EmbeddedNodes;
using Grpc.Core;

namespace Coordination.Server.Tests.Cluster;

public sealed class FreshClusterTests
{
    [Fact]
    public async Task Running_member_is_removed_only_after_the_others_were_connected_for_five_seconds()
    {
        var clock = new StoppedWallClock();
        await using var cluster = await EmbeddedCluster.StartSteadyAsync(
            configure: options => options with { StrictMemberChecks = true, TimeProvider = clock });
        await cluster.UntilAllAnswerAsync("n1");
        await new PartitionClient(cluster.Channel("n1")).PutAsync("all members have started");

        clock.Now += TimeSpan.FromSeconds(4);
        await PartitionClient.AssertRefusedAsync(
            StatusCode.Unavailable, "etcdserver: unhealthy cluster", () => cluster.RemoveAsync("n3", "n1"));
        clock.Now += TimeSpan.FromSeconds(5);
        await cluster.RemoveAsync("n3", "n1");

        Assert.Equal(2, cluster["n1"].Foundation.Members.All.Count);
    }

    /// <summary>Timers run in real time.</summary>
    private sealed class StoppedWallClock : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = System.GetUtcNow();

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
