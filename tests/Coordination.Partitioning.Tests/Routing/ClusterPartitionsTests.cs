using Coordination.EmbeddedNodes;
using Coordination.Protocol.V1;
using Grpc.Core;
using static Coordination.EmbeddedNodes.PartitionClient;

namespace Coordination.Partitioning.Tests.Routing;

/// <summary>Partitions of a cluster of three, whichever member clients are connected to.</summary>
[Trait("Tier", "System")]
public sealed class ClusterPartitionsTests
{
    [Fact]
    public async Task Members_without_a_replica_serve_the_keys_of_a_partition_too()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        string[] names = [.. cluster.Names];
        await Client(cluster, names[0]).PutAsync("b/1");
        Assert.Single((await Client(cluster, names[0]).CreateAsync("b/", 1)).Replicas);
        var lease = await Client(cluster, names[1]).GrantAsync(1000);
        foreach (var name in names)
        {
            var client = Client(cluster, name);
            await client.PutAsync("b/by-" + name, lease: lease);
            await client.PutAsync("a/by-" + name, lease: lease);
            await client.TxnAsync(Put("b/2"), Put("b/3"));
            Assert.Equal("b/1 b/2 b/3", await client.KeysAsync("b/1", "b/4"));
            await AssertRefusedAsync(
                StatusCode.FailedPrecondition,
                "coordination: a transaction cannot span partitions; the keys of this one are in partitions 0, 1",
                () => client.TxnAsync(Put("a"), Put("b/1")));
        }

        Assert.Equal("a/by-n1 a/by-n2 a/by-n3 b/by-n1 b/by-n2 b/by-n3", await Client(cluster, names[2]).LeaseKeysAsync(lease));
        await Client(cluster, names[2]).RevokeAsync(lease);
        Assert.Equal("b/1 b/2 b/3", await Client(cluster, names[0]).KeysAsync("\0", "\0"));

        await AssertRefusedAsync(
            StatusCode.FailedPrecondition, "coordination: partition 1 is not empty: it has 3 keys",
            () => Client(cluster, names[1]).DropAsync(1));
        await Client(cluster, names[1]).DeleteAsync("b/", "b0");
        await SlowChange.DropAsync(Client(cluster, names[1]), 1);
        await Client(cluster, names[2]).TxnAsync(Put("a"), Put("b/1"));
    }

    [Fact]
    public async Task Leaders_are_spread_and_are_again_after_all_members_restarted()
    {
        var clock = new NodeClock();
        await using var cluster = await EmbeddedCluster.StartAsync(clock);
        string[] names = [.. cluster.Names];
        foreach (var prefix in (string[])["a/", "b/", "c/"])
        {
            var created = await Client(cluster, names[0]).CreateAsync(prefix);
            Assert.Equal(3, created.Replicas.Count);
            await Client(cluster, names[1]).PutAsync(prefix + "1");
        }

        await clock.HurryAsync(cluster, () => AreSpreadAsync(cluster, names[0]));

        foreach (var name in names)
        {
            await cluster.StopAsync(name);
        }

        await Task.WhenAll(names.Select(cluster.StartAsync));
        Assert.Equal("a/1 b/1 c/1", await Client(cluster, names[2]).KeysAsync("\0", "\0"));
        await clock.HurryAsync(cluster, () => AreSpreadAsync(cluster, names[1]));

        // A wish of an operator is no reason to move it back.
        var first = (await Client(cluster, names[0]).ListAsync())[1];
        var target = first.Replicas.First(replica => replica.MemberId != first.PreferredLeaderId).MemberId;
        await Client(cluster, names[0]).MoveLeaderAsync(1, target);

        // A member lists its own copy of the map, which can be behind.
        await Eventually.Holds(async () => (await Client(cluster, names[1]).ListAsync())[1].PreferredLeaderId == target);
        var moved = await FindLedAsync(cluster, names[1]);
        Assert.Equal(target, moved.PreferredLeaderId);
        Assert.Equal(target, Assert.Single(moved.Replicas, static replica => replica.Role == Role.Leader).MemberId);
    }

    /// <summary>Natively compiled members have no silo.</summary>
    [Fact]
    public async Task Members_with_and_without_a_silo_move_the_leaders_of_each_other()
    {
        await using var cluster = EmbeddedCluster.NotStarted();
        string[] names = [.. cluster.Names];
        cluster.Configure = options => options with { RunsSilo = options.Name != names[0] };
        await Task.WhenAll(names.Select(cluster.StartAsync));
        await Client(cluster, names[1]).CreateAsync("b/");

        foreach ((var asked, var target) in ((int, int)[])[(1, 0), (1, 1), (0, 2), (2, 0), (0, 1)])
        {
            var leader = cluster[names[target]].MemberId;
            await Client(cluster, names[asked]).MoveLeaderAsync(1, leader);
            var moved = await FindLedAsync(cluster, names[asked]);
            Assert.Equal(leader, Assert.Single(moved.Replicas, static replica => replica.Role == Role.Leader).MemberId);
        }

        Assert.True(cluster[names[0]].Foundation.Silo.CanCallMembers);
        Assert.Null(cluster[names[0]].Foundation.Silo.Host);
    }

    [Fact]
    public async Task What_a_leader_began_before_it_was_lost_the_next_one_completes()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        string[] names = [.. cluster.Names];
        for (var i = 0; i < 20; i++)
        {
            await Client(cluster, names[0]).TxnAsync([.. Enumerable.Range(i * 100, 100).Select(static key => Put($"b/{key:d5}"))]);
        }

        var before = (await Client(cluster, names[0]).RangeAsync("b/", "b0")).Kvs;
        var leader = names.Single(name => cluster[name].Foundation.Store.Default.IsLeader);
        var other = names.First(name => name != leader);
        var creating = Client(cluster, leader).CreateAsync("b/");
        await Moment.CatchAsync(
            () => !cluster[leader].Foundation.Store.Default.View.Ownership.IsWhole, TestContext.Current.CancellationToken);
        await cluster.StopAsync(leader);
        try
        {
            await creating;
        }
        catch (RpcException)
        {
            // It may have been in time.
        }

        await Eventually.Holds(async () => (await Client(cluster, other).ListAsync()) is [_, { Stage: Stage.Serving }]);
        Assert.Equal(before, (await Client(cluster, other).RangeAsync("b/", "b0")).Kvs);
        await Client(cluster, other).PutAsync("b/00000", "again");
        await cluster.StartAsync(leader);
        var read = Assert.Single((await Client(cluster, leader).RangeAsync("b/00000")).Kvs);
        Assert.Equal(2, read.Version);
    }

    private static PartitionClient Client(EmbeddedCluster cluster, string name) => new(cluster.Channel(name));

    /// <summary>Returns partition 1 with its leader. A list lacks the role of a member that has stalled for a second.</summary>
    private static async Task<Partition> FindLedAsync(EmbeddedCluster cluster, string asked)
    {
        Partition? partition = null;
        await Eventually.Holds(async () =>
        {
            partition = (await Client(cluster, asked).ListAsync())[1];
            return partition.Replicas.Any(static replica => replica.Role == Role.Leader);
        });
        return partition!;
    }

    private static async Task<bool> AreSpreadAsync(EmbeddedCluster cluster, string asked)
    {
        var partitions = (await Client(cluster, asked).ListAsync()).Where(static partition => partition.Id != 0).ToList();
        return partitions.Select(static partition => partition.PreferredLeaderId).Distinct().Count() == partitions.Count
            && partitions.TrueForAll(static partition => partition.Replicas.Any(
                replica => replica.Role == Role.Leader && replica.MemberId == partition.PreferredLeaderId));
    }
}
