using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Maps;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Directories;
using Coordination.StateMachine.Partitions;
using Google.Protobuf;
using Partition = Coordination.Protocol.V1.Partition;

namespace Coordination.Server.Tests.Cluster;

/// <summary>Tests <c>--force-new-cluster</c> on a member that does not have all partitions.</summary>
[Trait("Tier", "System")]
public sealed class ForceNewClusterTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Keys_of_a_lost_partition_can_be_written_again_and_all_others_are_kept()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        await cluster.UntilAllAnswerAsync("n1");
        var lost = await new PartitionClient(cluster.Channel("n1")).CreateAsync("lost/", 1);
        await PutAsync(cluster, "n1", "lost/a");
        await PutAsync(cluster, "n1", "kept");
        var holder = lost.Replicas.Single().MemberName;
        var last = cluster.Names.First(name => name != holder);
        foreach (var name in cluster.Names.ToArray())
        {
            await cluster.StopAsync(name);
        }

        await cluster.StartAloneAsync(last);

        await PutAsync(cluster, last, "lost/b");
        Assert.Equal(["kept", "lost/b"], await ReadKeysAsync(cluster, last));
        Assert.Equal([cluster[last].MemberId], cluster[last].Foundation.Store.Default.GetMembers().Voters);
    }

    [Fact]
    public async Task Keys_that_were_on_their_way_to_a_lost_member_are_kept()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        await cluster.UntilAllAnswerAsync("n1");
        await PutAsync(cluster, "n1", "new/a");
        var (home, lost) = (cluster["n1"].Foundation, cluster["n3"].MemberId);
        await cluster.StopAsync("n3");
        await cluster.UntilLeaderAsync();
        var entry = await home.MapEditor.AddAsync(
            map => new PartitionEntry { Id = map.NextId, Prefix = [.. "new/"u8], Replicas = [lost], Stage = PartitionStage.Creating });
        await home.Store.Default.ProposeAsync(new DelegatePrefixCommand(entry.Prefix, entry.Id));
        await Task.WhenAll(cluster.StopAsync("n1"), cluster.StopAsync("n2"));

        cluster.Configure = static options => options with { RaiseRevisions = true };
        await cluster.StartAloneAsync("n1");

        Assert.InRange(await PutAsync(cluster, "n1", "new/b"), 1L << 50, 1L << 53);
        Assert.Equal(["new/a", "new/b"], await ReadKeysAsync(cluster, "n1"));
    }

    [Fact]
    public async Task Raised_revisions_are_above_those_of_lost_writes_in_all_partitions()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        await cluster.UntilAllAnswerAsync("n1");
        var partitions = new PartitionClient(cluster.Channel("n1"));
        var holder = (await partitions.CreateAsync("lost/", 1)).Replicas.Single().MemberName;
        var last = cluster.Names.First(name => name != holder);
        await cluster.ReplicaAsync(last, (await partitions.CreateAsync("kept/", 3)).Id);
        await PutAsync(cluster, last, "kept/a");
        await cluster.StopAsync(last);
        string[] keys = ["first", "kept/b", "lost/b"];
        var seen = 0L;
        foreach (var key in Enumerable.Repeat(keys, 10).SelectMany(static round => round))
        {
            seen = Math.Max(seen, await PutAsync(cluster, holder, key));
        }

        foreach (var name in cluster.Names.Where(name => name != last))
        {
            await cluster.StopAsync(name);
        }

        cluster.Configure = static options => options with { RaiseRevisions = true };
        await cluster.StartAloneAsync(last);

        foreach (var key in keys)
        {
            Assert.InRange(await PutAsync(cluster, last, key), seen + 1, 1L << 53);
        }

        Assert.Equal(["first", "kept/a", "kept/b", "lost/b"], await ReadKeysAsync(cluster, last));
        await cluster.StopAsync(last);
        var refusal = await Assert.ThrowsAsync<NodeStartException>(() => cluster.StartAsync(last));
        Assert.StartsWith("--raise-revisions works only with --force-new-cluster", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_flag_that_was_left_in_the_settings_does_not_remove_the_new_members()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 1);
        await cluster.StopAsync("n1");
        await cluster.StartAloneAsync("n1");

        // The flag does no harm while the member is alone.
        await cluster.StopAsync("n1");
        await cluster.StartAloneAsync("n1");
        await cluster.JoinAsync("n2", "n1");
        await cluster.JoinAsync("n3", "n1");
        await Eventually.Holds(() => cluster.Nodes.All(static node => node.Foundation.Store.Default.GetMembers().Voters.Count == 3));
        await cluster.StopAsync("n1");
        await cluster.UntilLeaderAsync();
        await PutAsync(cluster, "n2", "acknowledged");
        await cluster.StopAsync("n2");
        await cluster.StopAsync("n3");

        var refusal = await Assert.ThrowsAsync<NodeStartException>(() => cluster.StartAloneAsync("n1"));

        Assert.Contains("has already used --force-new-cluster", refusal.Message, StringComparison.Ordinal);
        await Task.WhenAll(cluster.Names.Select(cluster.StartAsync));
        Assert.Equal(["acknowledged"], await ReadKeysAsync(cluster, "n1"));

        // A second loss of the quorum still needs the flag.
        foreach (var name in cluster.Names)
        {
            await cluster.StopAsync(name);
        }

        await cluster.StartAloneAsync("n1");
        await PutAsync(cluster, "n1", "alone");
    }

    [Fact]
    public async Task A_removed_member_refuses_to_take_over_and_keeps_its_log()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();

        // The leader is the first to apply its removal.
        var id = (await cluster.UntilAllAnswerAsync("n1")).Replicas[0].LeaderId;
        var leader = cluster.Names.Single(name => cluster[name].MemberId == id);
        await cluster.RemoveAsync(leader, leader);
        await cluster[leader].Failed.WaitAsync(Token);
        await cluster.StopAsync(leader);
        var before = StoppedMember.Read(cluster.GetDataDirectory(leader));

        var refusal = await Assert.ThrowsAsync<NodeStartException>(() => cluster.StartAloneAsync(leader));

        Assert.Contains("This member was removed", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before.Voters, StoppedMember.Read(cluster.GetDataDirectory(leader)).Voters);
    }

    private static async Task<long> PutAsync(EmbeddedCluster cluster, string asked, string key)
    {
        var request = new PutRequest { Key = ByteString.CopyFromUtf8(key) };
        var response = await new KV.KVClient(cluster.Channel(asked))
            .PutAsync(request, deadline: DateTime.UtcNow.AddSeconds(20), cancellationToken: Token);
        return response.Header.Revision;
    }

    private static async Task<IEnumerable<string>> ReadKeysAsync(EmbeddedCluster cluster, string asked)
    {
        var all = await new KV.KVClient(cluster.Channel(asked)).RangeAsync(
            new RangeRequest { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0) }, cancellationToken: Token);
        return all.Kvs.Select(static pair => pair.Key.ToStringUtf8());
    }
}
