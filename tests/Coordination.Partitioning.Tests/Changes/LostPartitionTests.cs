using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.StateMachine.Partitions;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using static Coordination.EmbeddedNodes.PartitionClient;
using Partition = Coordination.Protocol.V1.Partition;

namespace Coordination.Partitioning.Tests.Changes;

/// <summary>Two of a partition's three replicas are lost, while the cluster of five members keeps its majority.</summary>
[Trait("Tier", "System")]
public sealed class LostPartitionTests
{
    private readonly NodeClock _clock = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Remaining_replica_repairs_a_partition_and_lost_members_return_without_their_replicas()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(_clock, members: 5);
        (var last, var lost) = await LoseMajorityAsync(cluster);
        var client = new PartitionClient(cluster.Channel(last));
        var asked = new PartitionClient(cluster.Channel(cluster.Names.First(name => name != last && !lost.Contains(name))));

        // This write reaches only the leader's log. On a slow machine, the leader may step down first and reject it.
        var replica = await cluster.ReplicaAsync(last, 1);
        var end = await replica.FindLogEndAsync();
        await Assert.ThrowsAsync<RpcException>(() => _clock.HurryAsync(cluster, client.PutAsync("b/last")));
        await cluster.UntilLeaderAsync();
        var logged = await replica.FindLogEndAsync() == end ? "" : " b/last";
        var lease = await client.GrantAsync(1000);
        var clock = ReadClock(_clock);
        var repaired = await asked.RepairAsync(1);

        Assert.Equal(2u, repaired.Id);
        Assert.Equal($"b/1 b/2{logged} b/leased", await asked.KeysAsync("b/", "b0"));
        Assert.Equal("value", (await client.RangeAsync("b/1")).Kvs[0].Value.ToStringUtf8());

        // This clock stands still between ticks, and revisions do not.
        _clock.Advance(NodeClock.Tick);
        Assert.InRange((await client.PutAsync("b/3", lease: lease)).Header.Revision, clock, ReadClock(_clock));
        Assert.Null(cluster[last].Foundation.Store.Find(1));

        // Both lost members have a majority of the old group, and all its data.
        await Task.WhenAll(lost.Select(cluster.StartAsync));
        foreach (var name in lost)
        {
            Assert.Equal($"b/1 b/2 b/3{logged} b/leased", await new PartitionClient(cluster.Channel(name)).KeysAsync("b/", "b0"));
        }

        foreach (var name in lost)
        {
            await cluster.UntilLeaderAsync(repaired.Id);
            await new PartitionClient(cluster.Channel(name)).PutAsync("b/by-" + name);
            await Eventually.Holds(() => cluster[name].Foundation.Store.Find(1) is null);
        }

        await client.RevokeAsync(lease);
        Assert.Equal("b/1 b/2 b/by-" + string.Join(" b/by-", lost.Order()) + $"{logged} b/leased", await asked.KeysAsync("b/", "b0"));
        await _clock.HurryAsync(
            cluster, () => cluster[last].Foundation.Partitions.Current.Find(2) is { Replicas.Count: 3, IsChanging: false });
        await Task.WhenAll(cluster.UntilLeaderAsync(), cluster.UntilLeaderAsync(repaired.Id));
        await client.DeleteAsync("b/", "b0");
        await SlowChange.DropAsync(client, 2);
        await client.TxnAsync(Put("a"), Put("b/1"));
    }

    [Fact]
    public async Task Repair_continues_when_its_member_starts_again()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(_clock, members: 5);
        (var last, var lost) = await LoseMajorityAsync(cluster, more: 5000);
        var name = cluster.Names.First(name => name != last && !lost.Contains(name));
        var asked = new PartitionClient(cluster.Channel(name));

        Task repairing = asked.RepairAsync(1);
        await Moment.CatchAsync(() => cluster[name].Foundation.Partitions.Current.Find(2) is not null, Token);
        await cluster.StopAsync(last);
        await cluster.StartAsync(last);
        await _clock.HurryAsync(cluster, () => repairing.IsCompleted);

        await _clock.HurryAsync(cluster, () => cluster[name].Foundation.Partitions.Current.Find(2) is { Repair: null });
        Assert.Equal(5003, (await asked.RangeAsync("b/", "b0")).Count);
        await Eventually.Holds(() => !Directory.EnumerateFileSystemEntries(Path.Combine(cluster.GetDataDirectory(last), "repairs")).Any());
    }

    [Fact]
    public async Task Of_nested_lost_partitions_the_outer_one_is_repaired_first()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(_clock, members: 3);
        var first = new PartitionClient(cluster.Channel("n1"));
        var (outer, inner) = (await first.CreateAsync("b/", 2), await first.CreateAsync("b/in/", 2));
        await Task.WhenAll(first.PutAsync("b/1"), first.PutAsync("b/in/1"));
        var lost = outer.Replicas.Select(static one => one.MemberName).First(name => inner.Replicas.Any(one => one.MemberName == name));
        await cluster.StopAsync(lost);
        await cluster.UntilLeaderAsync();
        var client = new PartitionClient(cluster.Channel(cluster.Names.First(name => name != lost)));

        Func<Task>[] changes = [() => client.RequestRepairAsync(inner.Id), () => client.DropAsync(inner.Id, force: true)];
        foreach (var change in changes)
        {
            var refusal = await Eventually.Returns(
                () => Assert.ThrowsAsync<RpcException>(change), static refusal => refusal.StatusCode != StatusCode.Unavailable);
            Assert.Contains($"repair partition {outer.Id} first", refusal.Status.Detail, StringComparison.Ordinal);
        }

        await client.RepairAsync(outer.Id);
        await client.RepairAsync(inner.Id);
        Assert.Equal("b/1 b/in/1", await client.KeysAsync("b/", "b0"));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task An_inner_partition_keeps_its_keys_through_a_join_after_the_loss_of_the_outer_one(bool repairs)
    {
        await using var cluster = await EmbeddedCluster.StartAsync(_clock, members: 5);
        var outer = await new PartitionClient(cluster.Channel("n1")).CreateAsync("b/", 3);
        string[] holders = [.. outer.Replicas.Select(static replica => replica.MemberName)];
        var client = new PartitionClient(cluster.Channel(cluster.Names.Except(holders).First()));
        await Eventually.Succeeds(() => client.PutAsync("b/in/1", "old"), Busy);
        await Eventually.Holds(() => cluster[holders[2]].Foundation.Store.Find(outer.Id)?.View.KeyCount == 1);

        // The remaining replica misses the creation.
        await cluster.StopAsync(holders[2]);
        await Task.WhenAll(cluster.UntilLeaderAsync(), cluster.UntilLeaderAsync(outer.Id));
        var inner = await client.CreateAsync("b/in/", 1);
        await Eventually.Succeeds(() => client.PutAsync("b/in/1", "new"), Busy);
        await Task.WhenAll(holders[..2].Select(cluster.StopAsync));
        await cluster.StartAsync(holders[2]);
        await cluster.UntilLeaderAsync();

        await (repairs ? client.RepairAsync(outer.Id) : SlowChange.DropAsync(client, outer.Id, force: true));
        await SlowChange.JoinAsync(client, inner.Id);

        Assert.Equal("new", (await client.RangeAsync("b/in/1")).Kvs[0].Value.ToStringUtf8());
    }

    [Fact]
    public async Task A_creation_that_has_lost_its_majority_begins_again()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(_clock, members: 3);
        var (client, home) = (new PartitionClient(cluster.Channel("n1")), cluster["n1"].Foundation);
        await client.PutAsync("b/1");
        var lease = await client.GrantAsync(1000);
        await client.PutAsync("b/leased", lease: lease);
        var lost = cluster["n3"].MemberId;
        await cluster.StopAsync("n3");
        await cluster.UntilLeaderAsync();

        // The state after the keys have left the parent.
        var entry = await home.MapEditor.AddAsync(map => new PartitionEntry
        {
            Id = map.NextId,
            Prefix = "b/"u8.ToArray(),
            Replicas = [cluster["n2"].MemberId, lost],
            Stage = Partitioning.Maps.PartitionStage.Creating,
        });
        await home.Store.Default.ProposeAsync(new DelegatePrefixCommand(entry.Prefix, entry.Id, 0));
        var repaired = await client.RepairAsync(entry.Id);

        Assert.Equal("b/1 b/leased", await client.KeysAsync("b/", "b0"));
        await client.RevokeAsync(lease);
        await SlowChange.JoinAsync(client, repaired.Id);
        Assert.Equal("b/1", await client.KeysAsync("b/", "b0"));
    }

    [Fact]
    public async Task Watch_of_a_repaired_partition_ends_as_compacted()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 5);
        (var last, var lost) = await LoseMajorityAsync(cluster);
        var asked = cluster.Names.First(name => name != last && !lost.Contains(name));
        using var watch = new Watch.WatchClient(cluster.Channel(asked)).Watch(cancellationToken: Token);
        var request = new WatchCreateRequest { Key = ByteString.CopyFromUtf8("b/1"), StartRevision = 2 };
        await watch.RequestStream.WriteAsync(new WatchRequest { CreateRequest = request }, Token);

        await new PartitionClient(cluster.Channel(asked)).RepairAsync(1);

        while (await watch.ResponseStream.MoveNext(Token) && !watch.ResponseStream.Current.Canceled)
        {
        }

        Assert.True(watch.ResponseStream.Current.CompactRevision > 1_000_000_000);

        // As the response says, the client starts again.
        request.StartRevision = watch.ResponseStream.Current.CompactRevision;
        await watch.RequestStream.WriteAsync(new WatchRequest { CreateRequest = request }, Token);
        await new PartitionClient(cluster.Channel(last)).PutAsync("b/1", "new");
        while (await watch.ResponseStream.MoveNext(Token) && watch.ResponseStream.Current.Events.Count == 0)
        {
            Assert.False(watch.ResponseStream.Current.Canceled);
        }

        Assert.Equal("new", watch.ResponseStream.Current.Events[0].Kv.Value.ToStringUtf8());
    }

    [Fact]
    public async Task Lost_partition_is_dropped_with_its_keys()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 5);
        (var last, var lost) = await LoseMajorityAsync(cluster);
        var client = new PartitionClient(cluster.Channel(last));

        var clock = ReadClock(TimeProvider.System);
        await SlowChange.DropAsync(client, 1, force: true);
        Assert.InRange((await client.TxnAsync(Put("a"), Put("b/new"))).Header.Revision, clock, ReadClock(TimeProvider.System));
        await Task.WhenAll(lost.Select(cluster.StartAsync));

        foreach (var name in lost)
        {
            Assert.Equal("b/new", await new PartitionClient(cluster.Channel(name)).KeysAsync("b/", "b0"));
            await Eventually.Holds(() => cluster[name].Foundation.Store.Find(1) is null);
        }
    }

    [Fact]
    public async Task Partition_with_a_majority_is_neither_repaired_nor_dropped_with_its_keys()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 3);
        var client = new PartitionClient(cluster.Channel("n1"));
        await client.CreateAsync("b/");
        await client.PutAsync("b/1");
        await cluster.StopAsync("n3");

        const string Reason = "coordination: partition 1 has a leader or a majority of its replicas, so nothing has to be lost; retry";
        await AssertRefusedAsync(StatusCode.FailedPrecondition, Reason, () => client.RepairAsync(1));
        await AssertRefusedAsync(StatusCode.FailedPrecondition, Reason, () => client.DropAsync(1, force: true));
        Assert.Equal("b/1", await client.KeysAsync("b/", "b0"));
    }

    [Fact]
    public async Task A_call_that_does_not_reach_a_member_is_no_proof_that_the_member_lacks_a_replica()
    {
        await using var node = await SingleNode.StartAsync();
        var stores = node.Node.Services.GetRequiredService<PartitionStores>();

        var refusal = await Assert.ThrowsAsync<RefusedException>(() => stores.FindLogEndAsync(partition: 1, member: 7));

        Assert.Equal(Refusals.TimedOut, refusal.Refusal);
        Assert.Null(await stores.IsConnectedAsync(asked: 7, member: 8));
    }

    /// <summary>Returns the microseconds since 1970. A later restore continues there, so revisions must not be ahead of them.</summary>
    private static long ReadClock(TimeProvider time) => (long)(time.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalMicroseconds;

    /// <summary>Creates partition 1 with keys, and stops two of its three members.</summary>
    private static async Task<(string Last, string[] Lost)> LoseMajorityAsync(EmbeddedCluster cluster, int more = 0)
    {
        var client = new PartitionClient(cluster.Channel("n1"));
        var created = await client.CreateAsync("b/", 3);
        var lease = await client.GrantAsync(1000);
        await client.PutAsync("b/1", "value");
        await client.PutAsync("b/2");
        await client.PutAsync("b/leased", lease: lease);

        foreach (var keys in Enumerable.Range(0, more).Chunk(100))
        {
            await client.TxnAsync([.. keys.Select(static key => Put($"b/more/{key}"))]);
        }

        // The leader stays, so that it has a write in its log that no other member gets.
        var last = cluster.Names.Single(name => cluster[name].MemberId == created.PreferredLeaderId);
        await Eventually.Holds(() => cluster[last].Foundation.Store.Find(created.Id) is { IsLeader: true });
        string[] lost = [.. created.Replicas.Select(static replica => replica.MemberName).Where(name => name != last)];
        foreach (var name in lost)
        {
            await cluster.StopAsync(name);
        }

        return (last, lost);
    }
}
