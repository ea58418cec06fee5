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

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Members_without_a_replica_do_not_keep_writing_to_one_that_is_cut_off()
    {
        await using var cluster = await FaultyCluster.Start(new ClusterSettings { Members = 5 });
        var leader = await cluster.FindLeader();
        await Eventually.Holds(
            async () =>
            {
                await Record.ExceptionAsync(() => leader.Calls.CreatePartition("a/", replicas: 3));
                return await leader.Calls.Partitions() is [_, { Stage: Protocol.V1.Stage.Serving }];
            },
            cluster.DescribeOutput, FaultyCluster.Recovery);
        var names = (await leader.Calls.Partitions())[1].Replicas.Select(static replica => replica.MemberName).ToList();
        var holders = names.ConvertAll(name => cluster.Members.Single(member => member.Name == name));

        // The first replica is the preferred leader.
        cluster.Links.Separate(holders[0].Number, holders[1].Number);
        cluster.Links.Separate(holders[0].Number, holders[2].Number);

        var put = new Protocol.Etcd.PutRequest { Key = Google.Protobuf.ByteString.CopyFromUtf8("a/1") };
        foreach (var member in cluster.Members.Except(holders))
        {
            await Eventually.Holds(
                async () => await Record.ExceptionAsync(() => member.Calls.Put(put)) is null, cluster.DescribeOutput,
                FaultyCluster.Recovery);
        }
    }
}
