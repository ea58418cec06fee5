using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Locks;

/// <summary>A holder learns that its key was removed. No lease is renewed or expires within these tests.</summary>
public sealed class RemovedHolderTests(SharedServers servers)
{
    private static readonly LockOptions Long = new() { TimeToLive = TimeSpan.FromHours(1) };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer(AndGrains = true)]
    public async Task Every_kind_of_lock_is_lost_with_its_key(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        await using var mutex = await new DistributedMutex(client.Root, "all/mutex", Long).AcquireAsync(Cancelled);
        await using var permit = await new DistributedSemaphore(client.Root, "all/permits", 2, Long).AcquireAsync(Cancelled);
        await using var reader = await new DistributedReaderWriterLock(client.Root, "all/first", Long).AcquireReadAsync(Cancelled);
        await using var writer = await new DistributedReaderWriterLock(client.Root, "all/second", Long).AcquireWriteAsync(Cancelled);

        await client.KeyValues.DeleteRangeAsync(KeyRange.Prefix("all/"), cancellationToken: Cancelled);

        foreach (var handle in new[] { mutex, permit, reader, writer })
        {
            await Eventually.Holds(() => handle.LostToken.IsCancellationRequested);
            Assert.Equal((true, TimeSpan.Zero), (handle.IsLost, handle.Remaining));
        }
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_leadership_is_lost_with_its_key(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var election = new Election(client.Root, "election", new ElectionOptions { TimeToLive = Long.TimeToLive });
        await using var old = await election.CampaignAsync("a", Cancelled);

        await client.KeyValues.DeleteAsync(old.Candidate, cancellationToken: Cancelled);

        await using var next = await election.CampaignAsync("b", Cancelled);
        await Eventually.Holds(() => old.LostToken.IsCancellationRequested);
        await old.DisposeAsync();
        await next.ProclaimAsync("still b", Cancelled);
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_put_that_takes_the_lease_away_ends_the_hold_and_the_wait_for_it(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var mutex = new DistributedMutex(client.Root, "lock", Long);
        await using var old = await mutex.AcquireAsync(Cancelled);
        var waiting = mutex.AcquireAsync(Cancelled);
        await Eventually.Holds(async () => (await ReadQueueAsync()).Count == 2);

        await client.KeyValues.PutAsync(old.Key, "note", cancellationToken: Cancelled);

        await Assert.ThrowsAsync<LockLostException>(() => old.PutAsync("resource", "old", Cancelled));
        await using var next = await waiting;
        await Eventually.Holds(() => old.LostToken.IsCancellationRequested);
        await Eventually.Holds(async () => await ReadQueueAsync() is [var only] && only.Key == next.Key);

        async Task<IReadOnlyList<KeyValue>> ReadQueueAsync() =>
            (await client.KeyValues.GetRangeAsync(KeyRange.Prefix("lock/"), cancellationToken: Cancelled)).KeyValues;
    }

    [Theory, EveryServer]
    public async Task A_delivery_is_lost_with_its_claim_but_not_by_its_acknowledgement(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var queue = new DistributedQueue(client.Root, "queue", new QueueOptions { ConsumerTimeToLive = Long.TimeToLive });
        await queue.EnqueueAsync("a", cancellationToken: Cancelled);
        await using var consumer = queue.OpenConsumer();
        await using var first = await consumer.ReceiveAsync(Cancelled);

        await client.KeyValues.DeleteRangeAsync(KeyRange.Prefix("queue/claims/"), cancellationToken: Cancelled);

        await using var second = await consumer.ReceiveAsync(Cancelled);
        await Eventually.Holds(() => first.LostToken.IsCancellationRequested);
        await second.AcknowledgeAsync(Cancelled);
        Assert.False(second.LostToken.IsCancellationRequested);
    }

    [Theory, EveryServer]
    public async Task A_revoked_lease_is_noticed_before_its_next_renewal(ServerKind kind)
    {
        using var road = new Road();
        await using var client = servers.Connect(kind, road);
        await using var handle = await new DistributedMutex(client.Root, "lock", Long).AcquireAsync(Cancelled);
        await Eventually.Holds(() => road.Watching.IsCompleted);

        await client.Leases.RevokeAsync(LineOf.LeaseOf(handle), Cancelled);

        await Eventually.Holds(() => handle.LostToken.IsCancellationRequested);
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_session_of_the_caller_keeps_its_other_locks(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        await using var session = await client.Leases.OpenSessionAsync(Long.TimeToLive, Cancelled);
        await using var kept = await new DistributedMutex(client.Root, "kept").AcquireInSessionAsync(session, Cancelled);
        await using var removed = await new DistributedMutex(client.Root, "removed/lock").AcquireInSessionAsync(session, Cancelled);
        await using var leadership = await new Election(client.Root, "removed/election").CampaignInSessionAsync(session, "a", Cancelled);

        await client.KeyValues.DeleteRangeAsync(KeyRange.Prefix("removed/"), cancellationToken: Cancelled);

        await Eventually.Holds(() => removed.LostToken.IsCancellationRequested && leadership.LostToken.IsCancellationRequested);
        Assert.Equal((true, true, false, false), (removed.IsLost, leadership.IsLost, kept.IsLost, session.IsLost));
        await session.DisposeAsync();
        await Eventually.Holds(() => kept.LostToken.IsCancellationRequested);
    }
}
