using System.Diagnostics;
using Coordination.EmbeddedNodes;
using Coordination.Protocol.V1;
using Coordination.Server;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Api.Tests.Administration;

/// <summary>Tests the description of partitions and replicas that every member returns.</summary>
[Collection(ClusterCollection.Name)]
public sealed class PartitionsTests(SharedCluster shared)
{
    /// <summary>How long a member may be taken for silent, on a machine that is busy with other things.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Every_member_tells_of_the_replicas_of_all()
    {
        var cluster = await shared.StartedAsync();
        foreach (var name in cluster.Names)
        {
            var partition = await cluster.UntilAllAnswerAsync(name);

            Assert.Equal((0u, 0), (partition.Id, partition.Prefix.Length));
            Assert.Equal(
                cluster.Names.Select(member => (cluster[member].MemberId, member)).OrderBy(static member => member.MemberId),
                partition.Replicas.Select(static replica => (replica.MemberId, replica.MemberName)));
            var leader = Assert.Single(partition.Replicas, static replica => replica.Role == Role.Leader);
            Assert.All(partition.Replicas, replica =>
            {
                Assert.Equal((leader.MemberId, leader.Term), (replica.LeaderId, replica.Term));
                Assert.InRange(replica.AppliedIndex, 1ul, replica.CommittedIndex);
                Assert.Equal(replica == leader ? Role.Leader : Role.Follower, replica.Role);
            });
        }
    }

    [Fact]
    public async Task Leadership_is_moved_through_any_member()
    {
        var cluster = await shared.StartedAsync();
        string[] names = [.. cluster.Names];
        for (var i = 0; i < names.Length; i++)
        {
            await cluster.UntilAllAnswerAsync(names[i]);
            var target = cluster[names[(i + 1) % names.Length]].MemberId;

            await new PartitionClient(cluster.Channel(names[i])).MoveLeaderAsync(0, target);

            var partition = await cluster.UntilAllAnswerAsync(names[i]);
            Assert.Equal(target, partition.Replicas.Single(static replica => replica.Role == Role.Leader).MemberId);
        }
    }

    [Fact]
    public async Task A_member_that_is_gone_is_named_soon_and_the_others_answer()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        string[] names = [.. cluster.Names];
        await cluster.UntilAllAnswerAsync(names[0]);
        var gone = cluster[names[2]].MemberId;
        await cluster.StopAsync(names[2]);

        // A running member has a second to answer, so a stall makes it look silent, too. That does not happen three times in a row.
        Partition listed;
        TimeSpan took;
        var attempts = 0;
        do
        {
            var watch = Stopwatch.StartNew();
            listed = (await new PartitionClient(cluster.Channel(names[0])).ListAsync()).Single();
            took = watch.Elapsed;
        }
        while (++attempts < 3 && (took >= Patience || listed.Replicas.Count(static replica => replica.Unreachable.Length > 0) > 1));

        Assert.True(took < Patience, $"The answer took {took}.");
        var silent = Assert.Single(listed.Replicas, static replica => replica.Unreachable.Length > 0);
        Assert.Equal((gone, Role.Unspecified), (silent.MemberId, silent.Role));
        Assert.Contains($"{gone:x16}", silent.Unreachable, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_cannot_lead_is_refused_by_its_reason()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, Token);
        using var channel = GrpcChannel.ForAddress(node.ClientUrl);
        var partitions = new Partitions.PartitionsClient(channel);

        await AssertRefusedAsync(StatusCode.NotFound, "coordination: there is no partition 7", new() { PartitionId = 7 });
        await AssertRefusedAsync(
            StatusCode.InvalidArgument, "coordination: there is no member 0000000000001267", new() { MemberId = 0x1267 });

        async Task AssertRefusedAsync(StatusCode code, string reason, MoveLeaderRequest request)
        {
            var refusal = await Assert.ThrowsAsync<RpcException>(
                async () => await partitions.MoveLeaderAsync(request, cancellationToken: Token));
            Assert.Equal((code, reason), (refusal.StatusCode, refusal.Status.Detail));
        }
    }

    [Fact]
    public async Task A_single_member_answers_without_a_silo()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, Token);
        using var channel = GrpcChannel.ForAddress(node.ClientUrl);
        var partitions = new Partitions.PartitionsClient(channel);

        await partitions.MoveLeaderAsync(new MoveLeaderRequest { MemberId = node.MemberId }, cancellationToken: Token);
        var list = await partitions.ListPartitionsAsync(new ListPartitionsRequest(), cancellationToken: Token);

        var replica = Assert.Single(Assert.Single(list.Partitions).Replicas);
        Assert.Equal((node.MemberId, Role.Leader, ""), (replica.MemberId, replica.Role, replica.Unreachable));
        Assert.Null(node.Foundation.Silo.Host);
    }
}
