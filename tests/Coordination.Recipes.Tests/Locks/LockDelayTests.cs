using System.Diagnostics;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Locks;

public sealed class LockDelayTests(SingleServers servers)
{
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(2);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer]
    [Trait("Tier", "System")]
    public async Task A_lost_lock_stays_unavailable_for_its_delay(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var careful = new DistributedMutex(client.Root, "lock", new LockOptions { LockDelay = Delay });
        var other = new DistributedMutex(client.Root, "lock");
        await using var lost = await careful.AcquireAsync(Cancelled);

        await client.Leases.RevokeAsync(LineOf.LeaseOf(lost), Cancelled);
        var closed = Stopwatch.StartNew();
        Assert.Null(await other.TryAcquireAsync(cancellationToken: Cancelled));
        await (await other.AcquireAsync(Cancelled)).DisposeAsync();
        Assert.InRange(closed.Elapsed, Delay, TimeSpan.MaxValue);

        // The last holder has released the lock.
        await using var free = await other.TryAcquireAsync(cancellationToken: Cancelled);
        Assert.NotNull(free);
    }

    [Theory, EveryServer]
    [Trait("Tier", "System")]
    public async Task A_lock_delay_ends_without_waiters(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var careful = new DistributedMutex(client.Root, "lock", new LockOptions { LockDelay = Delay });
        await using var lost = await careful.AcquireAsync(Cancelled);
        await client.Leases.RevokeAsync(LineOf.LeaseOf(lost), Cancelled);

        Assert.Null(await careful.TryAcquireAsync(cancellationToken: Cancelled));
        await LineOf.AwaitLength(client.Root, "lock", 0);
        await using var free = await careful.TryAcquireAsync(cancellationToken: Cancelled);

        Assert.NotNull(free);
    }

    [Theory, EveryServer]
    public async Task A_released_lock_is_available_immediately(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var careful = new DistributedMutex(client.Root, "lock", new LockOptions { LockDelay = Delay });
        await using (await careful.AcquireAsync(Cancelled))
        {
            Assert.NotNull((await client.KeyValues.GetAsync("lock.delay", cancellationToken: Cancelled)).KeyValue);
        }

        await using var next = await careful.TryAcquireAsync(cancellationToken: Cancelled);

        Assert.NotNull(next);
    }

    [Theory, EveryServer]
    public async Task A_waiter_that_gives_up_leaves_the_holders_delay_alone(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var careful = new DistributedMutex(client.Root, "lock", new LockOptions { LockDelay = Delay });
        await using var held = await careful.AcquireAsync(Cancelled);
        await using var session = await client.Leases.OpenSessionAsync(TimeSpan.FromSeconds(20), Cancelled);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        var waiting = careful.AcquireInSessionAsync(session, stop.Token);
        await LineOf.AwaitLength(client.Root, "lock/", 2);

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        await client.Leases.RevokeAsync(LineOf.LeaseOf(held), Cancelled);

        Assert.Null(await careful.TryAcquireAsync(cancellationToken: Cancelled));
    }
}
