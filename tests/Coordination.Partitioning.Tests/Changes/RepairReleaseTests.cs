using Coordination.EmbeddedNodes;
using Grpc.Core;
using static Coordination.EmbeddedNodes.PartitionClient;

namespace Coordination.Partitioning.Tests.Changes;

/// <summary>A member of an earlier release would delete its replica of a lost partition instead of repairing it.</summary>
[Trait("Tier", "System")]
public sealed class RepairReleaseTests
{
    [Fact]
    public async Task Member_of_an_earlier_release_repairs_no_partition()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 4);
        var created = await new PartitionClient(cluster.Channel("n1")).CreateAsync("b/", 2);
        string[] holders = [.. created.Replicas.Select(static replica => replica.MemberName)];
        var client = new PartitionClient(cluster.Channel(holders[0]));
        await client.PutAsync("b/1");
        await cluster.StopAsync(holders[1]);
        var last = cluster[holders[0]].MemberId;
        await Release.PublishAsync(cluster[holders[0]], features: 5, last);

        await AssertRefusedAsync(
            StatusCode.FailedPrecondition,
            $"coordination: member {last:x16} runs a release that cannot repair partitions; upgrade it first",
            () => client.RepairAsync(1));
        Assert.Equal(1, cluster[holders[0]].Foundation.Store.Find(1)?.View.KeyCount);
    }
}
