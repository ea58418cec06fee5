using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.Replication.Waiting;
using Grpc.Core;
using Grpc.Net.Client;
using static Coordination.Api.Tests.Locking.Attached;
using static Coordination.Api.Tests.Requests.ShortRequests;
using Kind = Coordination.Protocol.V1.LockEvent.Types.Kind;

namespace Coordination.Api.Tests.Locking;

/// <summary>A stream has the same events from the waiter table, and from the reads and watches that replace it.</summary>
public sealed class WaiterSourceTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, InlineData(1), InlineData(WaiterTable.PrefixBytesMax)]
    public async Task A_member_with_the_replica_serves_short_and_long_names(int length)
    {
        await using var node = await SingleNode.StartAsync();
        using var channel = await ConnectAsync(node);

        await CheckEventsAsync(channel, new string('x', length));
        await CheckRemovedCallAsync(channel, new string('x', length));

        await Eventually.Holds(() => node.Node.Foundation.Store.Default.Waiters.IsEmpty);
    }

    [Fact]
    public async Task A_member_without_the_replica_serves_its_locks()
    {
        await using var cluster = await EmbeddedCluster.StartSteadyAsync(members: 2);
        var first = cluster.Channel(cluster.Names.First());
        await new Lease.LeaseClient(first).LeaseGrantAsync(new() { ID = LeaseId, TTL = 3600 }, cancellationToken: Cancelled);
        var created = await new Partitions.PartitionsClient(first)
            .CreatePartitionAsync(new() { Prefix = Key("far/"), ReplicaCount = 1 }, cancellationToken: Cancelled);

        var without = cluster.Names.Single(name => cluster[name].Foundation.Store.Find(created.Partition.Id) is null);
        await CheckEventsAsync(cluster.Channel(without), "far/lock");
        await CheckRemovedCallAsync(cluster.Channel(without), "far/lock");
    }

    [Theory, InlineData("lock"), InlineData("election"), InlineData("v1"), InlineData("holder")]
    public async Task Calls_wait_in_the_table(string call)
    {
        await using var node = await SingleNode.StartAsync();
        using var channel = await ConnectAsync(node);
        var (keys, table) = (new KV.KVClient(channel), node.Node.Foundation.Store.Default.Waiters);
        var held = await keys.PutAsync(new() { Key = Key("locks/a/1"), Lease = LeaseId }, cancellationToken: Cancelled);
        var (locks, wait) = (new Locks.LocksClient(channel), new Google.Protobuf.WellKnownTypes.Duration { Seconds = 300 });

        Task waiting = call switch
        {
            "lock" => new Protocol.Etcd.Locks.Lock.LockClient(channel)
                .LockAsync(new() { Name = Key("locks/a"), Lease = LeaseId }, cancellationToken: Cancelled).ResponseAsync,
            "election" => new Protocol.Etcd.Elections.Election.ElectionClient(channel)
                .CampaignAsync(new() { Name = Key("locks/a"), Lease = LeaseId }, cancellationToken: Cancelled).ResponseAsync,
            "v1" => locks.AcquireLockAsync(new() { Name = "a", LeaseId = LeaseId, Wait = wait }, cancellationToken: Cancelled)
                .ResponseAsync,
            _ => locks.GetHolderAsync(new() { Name = "a", FencingToken = held.Header.Revision, Wait = wait }, cancellationToken: Cancelled)
                .ResponseAsync,
        };
        await Eventually.Holds(() => !table.IsEmpty);
        Assert.False(waiting.IsCompleted);
        await keys.DeleteRangeAsync(new() { Key = Key("locks/a/1") }, cancellationToken: Cancelled);

        await waiting;
        Assert.True(table.IsEmpty);
    }

    private static async Task CheckEventsAsync(GrpcChannel channel, string name)
    {
        var keys = new KV.KVClient(channel);
        using var stream = new Attached(channel.CreateCallInvoker());
        await keys.PutAsync(new() { Key = Key($"{name}/data") }, cancellationToken: Cancelled);
        await keys.PutAsync(new() { Key = Key($"{name}/0/nested"), Lease = LeaseId }, cancellationToken: Cancelled);

        await Expect(stream.SendAsync(Enter(1, isTry: true)), (1, Kind.Granted));
        await Expect(stream.SendAsync(Enter(2)), (2, Kind.Queued));
        await Expect(stream.SendAsync(Enter(3), Enter(4, isTry: true)), (3, Kind.Queued), (4, Kind.Busy));
        await Expect(stream.SendAsync(new LockOperation { Number = 5, Observe = new() { Key = Key($"{name}/1") } }), (5, Kind.Changed));
        await Expect(
            stream.SendAsync(Confirm(1), Confirm(2), Confirm(3), Confirm(5)),
            (1, Kind.Confirmed), (2, Kind.Confirmed), (3, Kind.Confirmed), (5, Kind.Confirmed));

        await keys.PutAsync(new() { Key = Key($"{name}/1"), Value = Key("described"), Lease = LeaseId }, cancellationToken: Cancelled);
        await Expect(stream.ReadAsync(1), (5, Kind.Changed));
        await keys.DeleteRangeAsync(new() { Key = Key($"{name}/1") }, cancellationToken: Cancelled);
        Assert.False((await Expect(stream.ReadAsync(3), (1, Kind.Lost), (2, Kind.Granted), (5, Kind.Changed)))[1].IsDelayed);

        // A key that loses its lease is deleted.
        await keys.PutAsync(new() { Key = Key($"{name}.delay") }, cancellationToken: Cancelled);
        await keys.PutAsync(new() { Key = Key($"{name}/2") }, cancellationToken: Cancelled);
        Assert.True((await Expect(stream.ReadAsync(3), (2, Kind.Lost), (2, Kind.Released), (3, Kind.Granted)))[2].IsDelayed);

        LockOperation Enter(long number, bool isTry = false)
        {
            var entry = Acquire(number, $"{name}/{number}");
            (entry.Acquire.IsTry, entry.Acquire.DelayMarker) = (isTry, Key($"{name}.delay"));
            return entry;
        }

        static LockOperation Confirm(long number) => new() { Number = 10 + number, Confirm = new() { Operation = number } };
    }

    /// <summary>Checks that a call behind a holder fails when its key is deleted, and not only at its turn.</summary>
    private static async Task CheckRemovedCallAsync(GrpcChannel channel, string name)
    {
        var (keys, own) = (new KV.KVClient(channel), new DeleteRangeRequest { Key = Key($"{name}/{LeaseId}") });
        using var waiting = new Protocol.Etcd.Locks.Lock.LockClient(channel)
            .LockAsync(new() { Name = Key(name), Lease = LeaseId }, cancellationToken: Cancelled);

        await Eventually.Holds(async () => (await keys.DeleteRangeAsync(own, cancellationToken: Cancelled)).Deleted == 1);

        var refusal = await Assert.ThrowsAsync<RpcException>(() => waiting.ResponseAsync.WaitAsync(TimeSpan.FromMinutes(1), Cancelled));
        Assert.Equal(EtcdErrors.SessionExpired.Detail, refusal.Status.Detail);
    }

    private static async Task<LockEvent[]> Expect(Task<LockEvent[]> reading, params (long Number, Kind Kind)[] expected)
    {
        var events = await reading.WaitAsync(TimeSpan.FromMinutes(1), Cancelled);
        Assert.Equal(expected, events.Select(static one => (one.Number, one.Kind)));
        return events;
    }
}
