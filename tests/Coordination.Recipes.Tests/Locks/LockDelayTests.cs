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

    [Theory]
    [InlineData("acquire", false)]
    [InlineData("acquire", true)]
    [InlineData("try", false)]
    [InlineData("session", false)]
    public async Task A_caller_that_cancels_while_its_marker_is_written_starts_no_delay(string call, bool arrivesLate)
    {
        using var road = new Road();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        await using var client = servers[ServerKind.Coordinator]
            .ConnectWith(new() { Namespace = $"{Guid.NewGuid()}/", CallInvokers = road.Open });
        await using var session = await client.Leases.OpenSessionAsync(TimeSpan.FromMinutes(1), Cancelled);
        var careful = new DistributedMutex(client.Root, "lock", new LockOptions { LockDelay = TimeSpan.FromMinutes(10) });
        var marker = road.Hold("lock.delay");
        var acquiring = call switch
        {
            "acquire" => careful.AcquireAsync(stop.Token),
            "try" => (Task)careful.TryAcquireAsync(cancellationToken: stop.Token),
            _ => careful.AcquireInSessionAsync(session, stop.Token),
        };
        await (arrivesLate ? marker.Sent : marker.Arrive());

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => acquiring);
        await (arrivesLate ? marker.Arrive() : Task.CompletedTask);

        await using var free = await careful.TryAcquireAsync(cancellationToken: Cancelled);
        Assert.NotNull(free);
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
