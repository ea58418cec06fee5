using Coordination.Faults.Tests.Members;
using Grpc.Core;

namespace Coordination.Faults.Tests;

/// <summary>A partition looks lost to one member, because of a cut link.</summary>
public sealed class CutPartitionTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_member_behind_a_cut_link_does_not_drop_a_partition_that_serves(bool closesConnections)
    {
        await using var cluster = await FaultyCluster.Start();
        var leader = await cluster.FindLeader();
        await Eventually.Holds(
            async () =>
            {
                await Record.ExceptionAsync(() => leader.Calls.CreatePartition("a/", replicas: 1));
                return await leader.Calls.Partitions() is [_, { Stage: Protocol.V1.Stage.Serving }];
            },
            cluster.DescribeOutput, FaultyCluster.Recovery);
        var partition = (await leader.Calls.Partitions())[1];
        var holder = cluster.Members.Single(member => member.Name == partition.Replicas[0].MemberName);
        var asked = cluster.Members.First(member => member != holder && member != leader);
        cluster.Links.Separate(asked.Number, holder.Number);
        if (closesConnections)
        {
            cluster.ResetConnections(asked.Number, holder.Number);
        }

        // The first attempts can fail for other reasons, while the members notice the fault.
        await Eventually.Holds(
            async () => (await Assert.ThrowsAsync<RpcException>(() => asked.Calls.DropLostPartition(partition.Id))).Status.Detail
                .Contains("may still serve", StringComparison.Ordinal),
            cluster.DescribeOutput, FaultyCluster.Recovery);
    }
}
