using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Locks;

/// <summary>A client of the lock service repeats its call at a second member, while the first member is frozen.</summary>
public sealed class RepeatedCallTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer]
    public Task An_abandoned_call_leaves_the_lock_that_its_retry_got(ServerKind kind) => AbandonAndRepeat(
        kind, static (store, lease, token) => new DistributedMutex(store, "lock").AcquireForLeaseAsync(lease, token));

    [Theory, EveryServer]
    public Task An_abandoned_campaign_leaves_the_leadership_that_its_retry_got(ServerKind kind) => AbandonAndRepeat(
        kind, static (store, lease, token) => new Election(store, "lock").CampaignForLeaseAsync(lease, "a", token));

    [Theory, EveryServer]
    public async Task A_retry_enters_again_if_the_abandoned_call_has_just_left(ServerKind kind)
    {
        using var road = new Road();
        await using var client = servers.Connect(kind, road);
        var (mutex, leases) = (new DistributedMutex(client.Root, "lock"), await LineOf.GrantDescending(client, 1));
        var first = await mutex.AcquireForLeaseAsync(leases[0], Cancelled);
        var entry = road.Hold("lock/");
        var retry = mutex.AcquireForLeaseAsync(leases[0], Cancelled);
        await entry.Arrive();

        await client.KeyValues.DeleteAsync(first.Key, cancellationToken: Cancelled);
        entry.Answer();

        Assert.True((await retry).Token > first.Token);
    }

    [Theory, EveryServer]
    public async Task A_cancelled_retry_leaves_the_lock_that_an_earlier_call_got(ServerKind kind)
    {
        using var road = new Road();
        using var stop = new CancellationTokenSource();
        await using var client = servers.Connect(kind, road);
        var (mutex, leases) = (new DistributedMutex(client.Root, "lock"), await LineOf.GrantDescending(client, 2));
        var ahead = await mutex.AcquireForLeaseAsync(leases[0], Cancelled);
        var first = mutex.AcquireForLeaseAsync(leases[1], Cancelled);
        await LineOf.AwaitLength(client.Root, "lock/", 2);
        var entry = road.Hold("lock/");
        var retry = mutex.AcquireForLeaseAsync(leases[1], stop.Token);
        await entry.Arrive();
        var takeover = road.Hold("lock/");
        entry.Answer();
        await takeover.Arrive();

        await client.KeyValues.DeleteAsync(ahead.Key, cancellationToken: Cancelled);
        await first;
        await stop.CancelAsync();
        takeover.Answer();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => retry);
        Assert.NotNull(await Find(client, leases[1]));
    }

    [Theory, EveryServer]
    public async Task A_waiter_leaves_the_queue_when_its_last_call_is_cancelled(ServerKind kind)
    {
        using CancellationTokenSource stopFirst = new(), stopRetry = new();
        await using var client = servers.Connect(kind);
        var (mutex, leases) = (new DistributedMutex(client.Root, "lock"), await LineOf.GrantDescending(client, 2));
        await mutex.AcquireForLeaseAsync(leases[0], Cancelled);
        var first = mutex.AcquireForLeaseAsync(leases[1], stopFirst.Token);
        await LineOf.AwaitLength(client.Root, "lock/", 2);
        var retry = mutex.AcquireForLeaseAsync(leases[1], stopRetry.Token);
        await Eventually.Holds(async () => await Find(client, leases[1]) is { Version: > 1 });

        await stopFirst.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        Assert.NotNull(await Find(client, leases[1]));

        await stopRetry.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => retry);
        Assert.Null(await Find(client, leases[1]));
    }

    private static async Task<KeyValue?> Find(CoordinationClient client, LeaseId lease) =>
        (await client.KeyValues.GetAsync($"lock/{lease}", cancellationToken: Cancelled)).KeyValue;

    private async Task AbandonAndRepeat(ServerKind kind, Func<CoordinationNamespace, LeaseId, CancellationToken, Task> acquire)
    {
        using var road = new Road();
        using var stop = new CancellationTokenSource();
        await using var frozen = servers.Connect(kind, road);
        await using var other = servers[kind].Connect(frozen.Root.Prefix);
        var lease = (await LineOf.GrantDescending(other, 1))[0];
        var entry = road.Hold("lock/");
        var abandoned = acquire(frozen.Root, lease, stop.Token);
        await entry.Arrive();
        await stop.CancelAsync();

        await acquire(other.Root, lease, Cancelled);
        entry.Answer();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => abandoned);
        Assert.NotNull(await Find(other, lease));
    }
}
