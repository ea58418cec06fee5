using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Members;
using Coordination.Protocol.Etcd;
using Coordination.Replication;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Partitioning.Tests.Members;

/// <summary>Tests changes of the members of a running cluster.</summary>
[Trait("Tier", "System")]
public sealed class MembershipTests
{
    private static readonly ByteString Key = ByteString.CopyFromUtf8("counter");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Cluster_grows_and_replaces_its_first_member_without_losing_a_write_or_an_event()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 1);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var served = "n1";
        var writing = CountAsync(() => new KV.KVClient(cluster.Channel(served)), ending.Token);

        var second = await cluster.JoinAsync("n2", "n1");
        await cluster.JoinAsync("n3", "n2");
        await UntilVotersAsync(cluster, "n3", 3);
        served = "n2";
        await cluster.RemoveAsync("n1", asked: "n3");
        Assert.IsType<MemberRemovedException>(await cluster["n1"].Failed.WaitAsync(TimeSpan.FromSeconds(30), Token));
        await cluster.ForgetAsync("n1");
        await cluster.JoinAsync("n4", "n2");
        await UntilVotersAsync(cluster, "n2", 3);
        await ending.CancelAsync();
        var written = await writing;

        var read = await new KV.KVClient(cluster.Channel("n4")).RangeAsync(new RangeRequest { Key = Key }, cancellationToken: Token);
        Assert.Equal(written, read.Kvs[0].Version);
        Assert.Equal(Enumerable.Range(1, written), await ReadHistoryAsync(cluster, "n4", written));
        Assert.Equal(second, cluster["n2"].MemberId);
    }

    /// <summary>The member that stays cannot elect itself without the vote of the one that leaves.</summary>
    [Fact]
    public async Task Leader_of_two_members_is_removed_and_the_other_one_accepts_writes()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 2);
        var leader = cluster["n1"].Foundation.Store.Default.IsLeader ? "n1" : "n2";
        var other = leader == "n1" ? "n2" : "n1";

        await cluster.RemoveAsync(leader, asked: other);
        var written = await new KV.KVClient(cluster.Channel(other))
            .PutAsync(new PutRequest { Key = Key }, deadline: DateTime.UtcNow.AddSeconds(20), cancellationToken: Token);

        Assert.Equal(2, written.Header.Revision);
        Assert.IsType<MemberRemovedException>(await cluster[leader].Failed.WaitAsync(TimeSpan.FromSeconds(30), Token));
        Assert.Equal([cluster[other].MemberId], cluster[other].Foundation.Store.Default.GetMembers().Voters);
    }

    /// <summary>Sleeping followers have no election timeout, and a removed member has no connection that could break.</summary>
    [Fact]
    public async Task Sleeping_partition_replaces_a_leader_that_was_removed_from_the_cluster()
    {
        var clock = new NodeClock();
        await using var cluster = await EmbeddedCluster.StartAsync(clock, members: 4);
        var partition = await cluster.CreatePartitionAsync();
        var replicas = cluster.Nodes.Select(node => node.Foundation.Store.Find(partition.Id)).OfType<PartitionReplica>().ToList();
        await clock.HurryAsync(cluster, () => replicas.All(static replica => replica.GetStatus().IsQuiesced));
        await cluster.UntilLeaderAsync();
        var leader = cluster.Names.Single(name => cluster[name].MemberId == replicas[0].GetStatus().Leader);
        var others = cluster.Names.Where(name => name != leader).ToList();

        await cluster.RemoveAsync(leader, asked: others[0]);

        await clock.HurryAsync(cluster, () => others.All(name =>
            cluster[name].Foundation.Store.Find(partition.Id)?.GetMembers().Voters.Contains(cluster[leader].MemberId) == false));
    }

    /// <summary>The group does not send the change to the member that leaves, so it has to notice the change in another way.</summary>
    [Theory]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public async Task Member_answers_the_request_that_removes_it(int members, bool isLeader)
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members);
        var removed = cluster.Names.First(name => cluster[name].Foundation.Store.Default.IsLeader == isLeader);

        await cluster.RemoveAsync(removed, asked: removed);

        Assert.IsType<MemberRemovedException>(await cluster[removed].Failed.WaitAsync(TimeSpan.FromSeconds(30), Token));
        var other = cluster.Names.First(name => name != removed);
        await new KV.KVClient(cluster.Channel(other))
            .PutAsync(new PutRequest { Key = Key }, deadline: DateTime.UtcNow.AddSeconds(20), cancellationToken: Token);
    }

    /// <summary>Each member has replicas that the partitions need for their majority when it leaves.</summary>
    [Fact]
    public async Task Cluster_with_partitions_shrinks_to_one_member_without_losing_a_write()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 3);
        var partitions = new PartitionClient(cluster.Channel("n1"));
        uint[] created = [(await partitions.CreateAsync("b/")).Id, (await partitions.CreateAsync("c/", 2)).Id];
        ByteString[] keys = [Key, ByteString.CopyFromUtf8("b/counter"), ByteString.CopyFromUtf8("c/counter")];
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var served = "n3";
        Task<int>[] writing = [.. keys.Select(key => CountAsync(() => new KV.KVClient(cluster.Channel(served)), ending.Token, key))];

        foreach (var asked in (string[])["n2", "n1"])
        {
            var removed = cluster.Names.Where(name => name != asked).MaxBy(name => cluster[name].Foundation.Store.Default.IsLeader)!;
            served = cluster.Names.First(name => name != removed);
            await SlowChange.BeginAsync(() => cluster.RemoveAsync(removed, asked: served));
            Assert.IsType<MemberRemovedException>(await cluster[removed].Failed.WaitAsync(TimeSpan.FromSeconds(60), Token));
            await cluster.ForgetAsync(removed);
        }

        await ending.CancelAsync();
        var written = await Task.WhenAll(writing);

        foreach ((var key, var count) in keys.Zip(written))
        {
            var read = await new KV.KVClient(cluster.Channel(served)).RangeAsync(new RangeRequest { Key = key }, cancellationToken: Token);
            Assert.True(count > 0);
            Assert.Equal(count, read.Kvs[0].Version);
        }

        Assert.All(created, id => Assert.Equal([cluster[served].MemberId], cluster[served].Foundation.Store.Find(id)?.GetMembers().Voters));
    }

    [Fact]
    public async Task Learner_has_the_data_and_no_vote_until_it_is_promoted()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 1);
        await new KV.KVClient(cluster.Channel("n1")).PutAsync(new PutRequest { Key = Key }, cancellationToken: Token);

        var learner = await cluster.JoinAsync("n2", "n1", isLearner: true);

        var read = await new KV.KVClient(cluster.Channel("n2")).RangeAsync(new RangeRequest { Key = Key }, cancellationToken: Token);
        Assert.Single(read.Kvs);
        Assert.Equal([learner], cluster["n1"].Foundation.Store.Default.GetMembers().Learners);

        var members = new Protocol.Etcd.Cluster.ClusterClient(cluster.Channel("n1"));
        await Eventually.Holds(
            async () =>
            {
                try
                {
                    await members.MemberPromoteAsync(new MemberPromoteRequest { ID = learner }, cancellationToken: Token);
                    return true;
                }
                catch (RpcException early) when (early.Status.Detail.Contains("in sync with leader", StringComparison.Ordinal))
                {
                    return false;
                }
            });
        Assert.Contains(learner, cluster["n1"].Foundation.Store.Default.GetMembers().Voters);
    }

    /// <summary>
    /// Writes a number after the other, and returns the last one. A write with an unknown outcome is repeated with its condition.
    /// </summary>
    private static async Task<int> CountAsync(Func<KV.KVClient> client, CancellationToken ending, ByteString? key = null)
    {
        key ??= Key;
        var written = 0;
        var isKnown = true;
        while (!ending.IsCancellationRequested || !isKnown)
        {
            var next = new TxnRequest
            {
                Compare = { new Compare { Key = key, Target = Compare.Types.CompareTarget.Version, Version = written } },
                Success =
                {
                    new RequestOp { RequestPut = new PutRequest { Key = key, Value = ByteString.CopyFromUtf8($"{written + 1}") } },
                },
                Failure = { new RequestOp { RequestRange = new RangeRequest { Key = key } } },
            };
            try
            {
                var response = await client().TxnAsync(next, deadline: DateTime.UtcNow.AddSeconds(10), cancellationToken: Token);
                written = response.Succeeded ? written + 1 : (int)response.Responses[0].ResponseRange.Kvs[0].Version;
                isKnown = true;
            }
            catch (RpcException failure) when (
                failure.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded or StatusCode.Cancelled)
            {
                // The leader or the member has changed. The condition shows whether the write was applied.
                isKnown = false;
            }
        }

        return written;
    }

    private static async Task<IReadOnlyList<int>> ReadHistoryAsync(EmbeddedCluster cluster, string asked, int count)
    {
        using var watch = new Watch.WatchClient(cluster.Channel(asked)).Watch(cancellationToken: Token);
        await watch.RequestStream.WriteAsync(
            new WatchRequest { CreateRequest = new WatchCreateRequest { Key = Key, StartRevision = 1 } }, Token);
        var seen = new List<int>();
        while (seen.Count < count && await watch.ResponseStream.MoveNext(Token))
        {
            seen.AddRange(watch.ResponseStream.Current.Events.Select(static change => int.Parse(
                change.Kv.Value.ToStringUtf8(), System.Globalization.CultureInfo.InvariantCulture)));
        }

        return seen;
    }

    private static Task UntilVotersAsync(EmbeddedCluster cluster, string asked, int count) => Eventually.Holds(
        () => cluster[asked].Foundation.Store.Default.GetMembers() is { IsCommitted: true } group && group.Voters.Count == count);
}
