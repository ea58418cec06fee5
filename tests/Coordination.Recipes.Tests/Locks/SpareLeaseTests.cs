using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Locks;

/// <summary>Locks use the leases of earlier ones. No lease expires within these tests.</summary>
public sealed class SpareLeaseTests(SharedServers servers)
{
    private static readonly LockOptions Long = new() { TimeToLive = TimeSpan.FromHours(1) };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer]
    public async Task An_acquisition_and_a_release_are_one_request_each(ServerKind kind)
    {
        using var road = new Road();
        await using var client = servers.Connect(kind, road);
        await (await Mutex(client, "first").AcquireAsync(Cancelled)).DisposeAsync();

        // A holder that is slow, as any can be on a busy machine, also watches its key.
        await Eventually.Equal("Txn Txn Txn Txn", async () =>
        {
            road.TakeCalls();
            await (await Mutex(client).AcquireAsync(Cancelled)).DisposeAsync();
            await (await Mutex(client).TryAcquireAsync(cancellationToken: Cancelled))!.DisposeAsync();
            return string.Join(' ', road.TakeCalls());
        });
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_released_handle_has_no_rights_although_the_next_holder_has_its_key(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var old = await Mutex(client).AcquireAsync(Cancelled);
        await old.DisposeAsync();
        await using var next = await Mutex(client).AcquireAsync(Cancelled);

        await old.DisposeAsync();

        Assert.Equal(old.Key, next.Key);
        Assert.True(next.FencingToken > old.FencingToken);
        Assert.True(old.IsLost && old.LostToken.IsCancellationRequested);
        Assert.False(next.IsLost || next.LostToken.IsCancellationRequested);
        await Assert.ThrowsAsync<LockLostException>(() => old.PutAsync("k", "old", Cancelled));
        await next.PutAsync("k", "next", Cancelled);
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task Removing_a_lock_or_its_lease_leaves_the_other_locks_of_the_client(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        await (await Mutex(client).AcquireAsync(Cancelled)).DisposeAsync();
        await using var deleted = await Mutex(client, "deleted").AcquireAsync(Cancelled);
        await using var revoked = await Mutex(client, "revoked").AcquireAsync(Cancelled);
        await using var kept = await Mutex(client, "kept").AcquireAsync(Cancelled);

        await client.KeyValues.DeleteAsync(deleted.Key, cancellationToken: Cancelled);
        await client.Leases.RevokeAsync(LineOf.LeaseOf(revoked), Cancelled);

        await Assert.ThrowsAsync<LockLostException>(() => deleted.PutAsync("k", "v", Cancelled));
        await Assert.ThrowsAsync<LockLostException>(() => revoked.PutAsync("k", "v", Cancelled));
        await kept.PutAsync("k", "v", Cancelled);
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task Spare_leases_that_the_servers_have_lost_are_replaced(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        foreach (var handle in await Task.WhenAll(Enumerable.Range(0, 5).Select(name => Mutex(client, $"{name}").AcquireAsync(Cancelled))))
        {
            await handle.DisposeAsync();
            await client.Leases.RevokeAsync(LineOf.LeaseOf(handle), Cancelled);
        }

        await using var acquired = await Mutex(client).TryAcquireAsync(cancellationToken: Cancelled);

        await acquired!.PutAsync("k", "v", Cancelled);
    }

    [Theory, EveryServer]
    public async Task An_entry_that_arrives_after_its_retry_was_released_leaves_no_key(ServerKind kind)
    {
        using var road = new Road();
        await using var client = servers.Connect(kind, road);
        var late = road.Hold("lock/");
        var acquiring = Mutex(client).AcquireAsync(Cancelled);
        await late.Sent;
        late.Break();
        await (await acquiring).DisposeAsync();

        await AssertNoKeyRemains(late, client);
    }

    [Theory, EveryServer]
    public async Task An_entry_that_arrives_after_its_cancellation_leaves_no_key(ServerKind kind)
    {
        using var road = new Road();
        await using var client = servers.Connect(kind, road);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        var late = road.Hold("lock/");
        var acquiring = Mutex(client).AcquireAsync(stop.Token);
        await late.Sent;
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => acquiring);

        await AssertNoKeyRemains(late, client);
    }

    [Theory, EveryServer]
    public async Task A_try_whose_response_is_lost_recognizes_its_own_key(ServerKind kind)
    {
        using var road = new Road();
        await using var client = servers.Connect(kind, road);
        var first = road.Hold("lock/");
        var acquiring = Mutex(client).TryAcquireAsync(cancellationToken: Cancelled);
        await first.Arrive();
        first.Break();

        await using var handle = await acquiring;

        await handle!.PutAsync("k", "v", Cancelled);
    }

    [Theory, EveryServer]
    public async Task A_release_that_arrives_late_does_not_release_the_next_holder(ServerKind kind)
    {
        using var road = new Road();
        await using var client = servers.Connect(kind, road);
        var old = await Mutex(client).AcquireAsync(Cancelled);
        var late = road.HoldDeletion("lock/");
        var releasing = old.DisposeAsync();
        await late.Sent;
        Assert.True(old.LostToken.IsCancellationRequested);
        late.Break();
        await releasing;
        await using var next = await Mutex(client).AcquireAsync(Cancelled);

        await late.Arrive();

        await next.PutAsync("k", "v", Cancelled);
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_try_that_fails_changes_no_key(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var semaphore = new DistributedSemaphore(client.Root, "all/permits", 2);
        var shared = new DistributedReaderWriterLock(client.Root, "all/shared");
        await using var mutex = await Mutex(client, "all/lock").AcquireAsync(Cancelled);
        await using var one = await semaphore.TryAcquireAsync(cancellationToken: Cancelled);
        await using var two = await semaphore.TryAcquireAsync(cancellationToken: Cancelled);
        await using var writer = await shared.AcquireWriteAsync(Cancelled);

        Assert.Null(await Mutex(client, "all/lock").TryAcquireAsync(cancellationToken: Cancelled));
        Assert.Null(await semaphore.TryAcquireAsync(cancellationToken: Cancelled));
        Assert.Null(await shared.TryAcquireReadAsync(cancellationToken: Cancelled));
        Assert.Null(await shared.TryAcquireWriteAsync(cancellationToken: Cancelled));

        // Holders update their descriptions, so only new keys count.
        await client.KeyValues.PutAsync("all/end", "", cancellationToken: Cancelled);
        var since = new WatchOptions { StartRevision = writer.FencingToken.Value + 1 };
        var created = await client.Watches.WatchRangeAsync(KeyRange.Prefix("all/"), since, Cancelled)
            .SelectMany(static batch => batch.Events).FirstAsync(static change => change.KeyValue.Version == 1, Cancelled);
        Assert.Equal("all/end", created.KeyValue.Key);
    }

    [Fact]
    public async Task A_lease_is_revoked_when_it_is_unused_or_the_client_is_disposed()
    {
        var time = new FakeTimeProvider();
        await using var observer = servers.Connect(ServerKind.Coordinator);
        var client = servers.Connect(ServerKind.Coordinator, time);
        await Release("unused/key");
        time.Advance(TimeSpan.FromSeconds(15));
        time.Advance(TimeSpan.FromSeconds(15));
        await LineOf.AwaitLength(observer.Root, "unused/", 0);

        await Release("disposed/key");
        await client.DisposeAsync();
        await LineOf.AwaitLength(observer.Root, "disposed/", 0);

        // The key shows when the lease ends.
        async Task Release(Key witness)
        {
            var handle = await Mutex(client).AcquireAsync(Cancelled);
            await handle.DisposeAsync();
            await observer.KeyValues.PutAsync(witness, "", new PutOptions { Lease = LineOf.LeaseOf(handle) }, Cancelled);
        }
    }

    private static DistributedMutex Mutex(CoordinationClient client, string name = "lock") => new(client.Root, name, Long);

    private static async Task AssertNoKeyRemains(HeldWrite late, CoordinationClient client)
    {
        // On a busy machine, the entry can overtake the revocation, which then deletes its key.
        await late.Arrive().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await LineOf.AwaitLength(client.Root, "lock/", 0).WaitAsync(TimeSpan.FromSeconds(10), Cancelled);
    }
}
