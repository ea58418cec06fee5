using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Locks;

/// <summary>The lock passes from one waiter to the next, within a client and between clients.</summary>
public sealed class HandoverTests(SharedServers servers)
{
    private static readonly LockOptions Long = new() { TimeToLive = TimeSpan.FromHours(1) };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer]
    public async Task Waiters_of_several_clients_keep_their_order(ServerKind kind)
    {
        await using var a = servers.Connect(kind);
        await using var b = servers[kind].Connect(a.Root.Prefix);
        var held = await Mutex(a).AcquireAsync(Cancelled);
        List<Task<LockHandle>> waiting = [];
        foreach (var client in new[] { a, b, a, a, b, b, a })
        {
            waiting.Add((await Enqueue(client, a, waiting.Count + 2)).Acquired);
        }

        foreach (var (position, waiter) in waiting.Select(static (waiter, position) => (position, waiter)))
        {
            Assert.DoesNotContain(waiting.Skip(position), static later => later.IsCompleted);
            await held.DisposeAsync();
            Assert.True((await waiter).FencingToken > held.FencingToken);
            held = await waiter;
        }

        await held.DisposeAsync();
    }

    [Theory]
    [InlineData(ServerKind.Coordinator, true)]
    [InlineData(ServerKind.Coordinator, false)]
    [InlineData(ServerKind.Etcd, true)]
    [InlineData(ServerKind.Etcd, false)]
    [Trait("Tier", "System")]
    public async Task A_waiter_that_was_removed_does_not_get_the_lock_with_the_next_one(ServerKind kind, bool isSameClient)
    {
        await using var client = servers.Connect(kind);
        await using var other = servers[kind].Connect(client.Root.Prefix);
        var held = await Mutex(other).AcquireAsync(Cancelled);
        var first = await Enqueue(isSameClient ? client : other, other, length: 2);
        var removed = await Enqueue(client, other, length: 3);
        var last = await Enqueue(client, other, length: 4);

        await client.KeyValues.DeleteAsync(removed.Key, cancellationToken: Cancelled);
        await held.DisposeAsync();
        await (await first.Acquired).DisposeAsync();

        var next = await last.Acquired;
        await LineOf.AwaitLength(client.Root, "lock/", 2);
        Assert.False(removed.Acquired.IsCompleted);
        await next.DisposeAsync();
        await using var again = await removed.Acquired;
        Assert.True(again.FencingToken > next.FencingToken);
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task Removing_the_holder_passes_the_lock_to_a_waiter_of_the_same_client(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        await using var held = await Mutex(client).AcquireAsync(Cancelled);
        var waiter = await Enqueue(client, client, length: 2);

        await client.KeyValues.DeleteAsync(held.Key, cancellationToken: Cancelled);

        await using var next = await waiter.Acquired;
        await held.DisposeAsync();
        await next.PutAsync("k", "v", Cancelled);
    }

    [Theory, EveryServer]
    public async Task A_waiter_that_gets_the_lock_after_a_lost_holder_obeys_its_delay(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        await using var other = servers[kind].Connect(client.Root.Prefix);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        await using var lost = await new DistributedMutex(other.Root, "lock", Long with { LockDelay = TimeSpan.FromHours(1) })
            .AcquireAsync(Cancelled);
        var first = Mutex(client).AcquireAsync(stop.Token);
        await LineOf.AwaitLength(client.Root, "lock/", 2);
        var second = await Enqueue(client, other, length: 3);
        await other.Leases.RevokeAsync(LineOf.LeaseOf(lost), Cancelled);
        await Eventually.Holds(async () =>
            (await other.KeyValues.GetAsync("lock.delay", cancellationToken: Cancelled)).KeyValue!.Lease != LeaseId.None);

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);

        Assert.Null(await Mutex(other).TryAcquireAsync(TimeSpan.FromMilliseconds(50), Cancelled));
        Assert.False(second.Acquired.IsCompleted);
        await other.KeyValues.DeleteAsync("lock.delay", cancellationToken: Cancelled);
        await (await second.Acquired).DisposeAsync();
    }

    [Theory, EveryServer]
    public async Task Callers_that_wait_try_and_time_out_never_overlap(ServerKind kind)
    {
        await using var a = servers.Connect(kind);
        await using var b = servers[kind].Connect(a.Root.Prefix);
        var holders = 0;
        FencingToken last = default;

        await Task.WhenAll(Enumerable.Range(0, 8).Select(async caller =>
        {
            var mutex = Mutex(caller < 6 ? a : b);
            for (var round = 0; round < 9; round++)
            {
                var timeout = TimeSpan.FromMilliseconds(new[] { -1, 0, 3 }[(caller + round) % 3]);
                await using var handle = await mutex.TryAcquireAsync(timeout, Cancelled);
                if (handle is not null)
                {
                    Assert.Equal(1, Interlocked.Increment(ref holders));
                    Assert.True(handle.FencingToken > last);
                    last = handle.FencingToken;
                    await handle.PutAsync("k", "v", Cancelled);
                    Interlocked.Decrement(ref holders);
                }
            }
        }));

        await LineOf.AwaitLength(a.Root, "lock/", 0);
    }

    private static DistributedMutex Mutex(CoordinationClient client) => new(client.Root, "lock", Long);

    /// <summary>Starts a wait, and returns when its key has made the queue this long.</summary>
    private static async Task<(Task<LockHandle> Acquired, Key Key)> Enqueue(
        CoordinationClient client, CoordinationClient observer, int length)
    {
        var acquired = Mutex(client).AcquireAsync(Cancelled);
        await LineOf.AwaitLength(observer.Root, "lock/", length);
        var queue = await observer.KeyValues.GetRangeAsync(KeyRange.Prefix("lock/"), cancellationToken: Cancelled);
        return (acquired, queue.KeyValues.MaxBy(static key => key.CreateRevision)!.Key);
    }
}
