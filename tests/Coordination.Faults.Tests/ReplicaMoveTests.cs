using Coordination.Faults.Tests.Rounds;

namespace Coordination.Faults.Tests;

/// <summary>
/// Moves replicas during a fault, one after another. The cluster has four members, so one of them has no replica at any time. FAULT_SEED
/// repeats the random choices of an earlier run, but not the exact timing of the processes.
/// </summary>
public sealed class ReplicaMoveTests(LargeCluster cluster) : IClassFixture<LargeCluster>
{
    [Theory]
    [InlineData("none")]
    [InlineData("kill-leader")]
    [InlineData("kill-all", Traits = ["Tier", "Long"])]
    [InlineData("pause-follower", Traits = ["Tier", "Long"])]
    [InlineData("cut-leader")]
    public async Task Replicas_may_move_meanwhile(string fault)
    {
        var played = await cluster.Play(fault, PartitionChange.Relocate);

        Assert.True(played.ReplicasMoved > 0);
    }
}
