using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Members;

namespace Coordination.Partitioning.Tests.Changes;

/// <summary>Changes a cluster with partitions while one of its members does not run.</summary>
[Trait("Tier", "System")]
public sealed class AbsentMemberTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Without the removed member, the partition would have one running replica of three.</summary>
    [Fact]
    public async Task Member_that_a_partition_needs_gives_its_replica_away_before_it_is_removed()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 4);
        var created = await new PartitionClient(cluster.Channel("n1")).CreateAsync("b/", 3);
        string[] holders = [.. created.Replicas.Select(static replica => replica.MemberName)];
        var client = new PartitionClient(cluster.Channel(holders[2]));
        await client.PutAsync("b/1");

        await cluster.StopAsync(holders[0]);
        await SlowChange.BeginAsync(() => cluster.RemoveAsync(holders[1], asked: holders[2]));
        await cluster[holders[1]].Failed.WaitAsync(TimeSpan.FromSeconds(60), Token);

        await Task.WhenAll(cluster.UntilLeaderAsync(), cluster.UntilLeaderAsync(created.Id));
        await client.PutAsync("b/2");
        Assert.Equal("b/1 b/2", await client.KeysAsync("b/", "b0"));
        Assert.IsType<MemberRemovedException>(await cluster[holders[1]].Failed.WaitAsync(TimeSpan.FromSeconds(60), Token));
        await cluster.StartAsync(holders[0]);
        await client.PutAsync("b/3");
    }

    [Fact]
    public async Task New_partitions_get_their_replicas_on_members_that_run()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 4);
        var absent = cluster.Names.MinBy(name => cluster[name].MemberId)!;
        var asked = cluster.Names.First(name => name != absent);
        var id = cluster[absent].MemberId;
        await cluster.StopAsync(absent);
        var client = new PartitionClient(cluster.Channel(asked));

        foreach ((var prefix, var count) in ((string, uint)[])[("b/", 1), ("c/", 2), ("d/", 3), ("e/", 0)])
        {
            var created = client.CreateAsync(prefix, count).WaitAsync(TimeSpan.FromSeconds(60), Token);
            Assert.DoesNotContain((await created).Replicas, replica => replica.MemberId == id);
            await client.PutAsync(prefix + "1");
        }

        // With as many replicas as members, the absent one gets a replica too, and another member leads.
        var everywhere = await client.CreateAsync("f/", 4);
        Assert.Equal(4, everywhere.Replicas.Count);
        Assert.NotEqual(id, everywhere.PreferredLeaderId);
        await client.PutAsync("f/1");
    }
}
