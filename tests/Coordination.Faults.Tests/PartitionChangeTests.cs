using Coordination.Faults.Tests.Rounds;

namespace Coordination.Faults.Tests;

/// <summary>Faults while a partition is dropped or joined, and another is created. They run beside <see cref="FaultTests"/>.</summary>
public sealed class PartitionChangeTests(SharedCluster cluster) : IClassFixture<SharedCluster>
{
    [Theory]
    [InlineData("kill-leader", PartitionChange.Join)]
    [InlineData("kill-all", PartitionChange.Join, Traits = ["Tier", "Long"])]
    [InlineData("pause-leader", PartitionChange.Drop, Traits = ["Tier", "Long"])]
    [InlineData("cut-leader", PartitionChange.Drop)]
    [InlineData("cut-one-after-another", PartitionChange.Join, Traits = ["Tier", "Long"])]
    [InlineData("clocks-apart", PartitionChange.Drop, Traits = ["Tier", "Long"])]
    public async Task A_partition_may_go_and_another_come_meanwhile(string name, PartitionChange change)
    {
        await cluster.Play(name, change);
        await cluster.Play(name, PartitionChange.Move);
    }
}
