using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Locks;

/// <summary>Waiter queues with foreign keys, unusual lease ids and delayed requests.</summary>
public sealed class LineTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer(AndGrains = true)]
    public async Task The_data_of_a_holder_and_locks_with_longer_names_do_not_block_a_lock(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        await using var session = await client.Leases.OpenSessionAsync(TimeSpan.FromSeconds(60), Cancelled);
        var mutex = new DistributedMutex(client.Root, "orders/3");
        await using (var first = await mutex.AcquireAsync(Cancelled))
        {
            await first.PutAsync("orders/3/state", "running", Cancelled);
            await first.PutAsync("orders/3/123456789012", "an item", Cancelled);
            await client.KeyValues.PutAsync("orders/3/items/1", "", new PutOptions { Lease = session.Id }, Cancelled);
        }

        await using var payment = await new DistributedMutex(client.Root, "orders/3/payment").AcquireAsync(Cancelled);
        await using var item = await new DistributedReaderWriterLock(client.Root, "orders/3/item").AcquireWriteAsync(Cancelled);
        await using var held = await mutex.TryAcquireAsync(cancellationToken: Cancelled);
        Assert.NotNull(held);

        // All kinds of locks with the same name still exclude each other.
        Assert.Null(await mutex.TryAcquireAsync(cancellationToken: Cancelled));
        Assert.Null(await new DistributedReaderWriterLock(client.Root, "orders/3").TryAcquireWriteAsync(cancellationToken: Cancelled));
        var next = mutex.AcquireInSessionAsync(session, Cancelled);
        await LineOf.AwaitLength(client.Root, "orders/3/", 7);
        Assert.False(next.IsCompleted);
        await held.DisposeAsync();
        await (await next).DisposeAsync();

        var semaphore = new DistributedSemaphore(client.Root, "orders/3", permits: 2);
        await using var one = await semaphore.AcquireAsync(Cancelled);
        await using var two = await semaphore.AcquireAsync(Cancelled);
        Assert.Null(await semaphore.TryAcquireAsync(cancellationToken: Cancelled));
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_client_that_chooses_its_own_key_excludes_the_recipe(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        await using var session = await client.Leases.OpenSessionAsync(TimeSpan.FromSeconds(60), Cancelled);
        await client.KeyValues.PutAsync("report/worker-1", "", new PutOptions { Lease = session.Id }, Cancelled);

        Assert.Null(await new DistributedMutex(client.Root, "report").TryAcquireAsync(cancellationToken: Cancelled));
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task The_leader_of_an_election_with_a_longer_name_is_another_one(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var election = new Election(client.Root, "report");
        await using var nested = await new Election(client.Root, "report/daily").CampaignAsync("daily", Cancelled);
        await using var leaders = election.ObserveAsync(Cancelled).GetAsyncEnumerator(Cancelled);
        Assert.True(await leaders.MoveNextAsync() && leaders.Current is null);
        Assert.Null(await election.FindLeaderAsync(Cancelled));

        await using var leadership = await election.CampaignAsync("whole", Cancelled);

        Assert.True(await leaders.MoveNextAsync() && leaders.Current!.Proposal == "whole");
        Assert.Equal(leaders.Current, await election.FindLeaderAsync(Cancelled));
    }

    [Theory]
    [InlineData("lock/694d8a2f1c3b7e05", true)]
    [InlineData("lock/2a", true)]
    [InlineData("lock/write/1767225600000000000", true)]
    [InlineData("lock/0f6c1b1e-52a8-5d6e-9a43-7c1f0f3f9b11", true)]
    [InlineData("lock/worker-1", true)]
    [InlineData("lock/7.delay", false)]
    [InlineData("lock/other/694d8a2f1c3b7e05", false)]
    public void The_keys_of_other_clients_are_waiters(string name, bool isWaiter) =>
        Assert.Equal(isWaiter, WaiterKeys.IsWaiter("lock/", new KeyValue(name, "", 1, 1, 1, new LeaseId(0x2a))));

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_repeated_call_does_not_acquire_the_lock_before_its_holder_releases_it(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var mutex = new DistributedMutex(client.Root, "lock");
        var leases = await LineOf.GrantDescending(client, 6);
        var held = await mutex.AcquireForLeaseAsync(leases[0], Cancelled);
        foreach (var lease in leases[1..])
        {
            _ = mutex.AcquireForLeaseAsync(lease, Cancelled);
            await LineOf.AwaitLength(client.Root, "lock/", 1 + leases.IndexOf(lease));
        }

        var again = leases[1..].Select(lease => mutex.AcquireKeyForLeaseAsync(lease, Cancelled)).ToList();
        await client.KeyValues.GetAsync("lock", cancellationToken: Cancelled);
        var released = await client.KeyValues.DeleteAsync(held.Key, cancellationToken: Cancelled);

        var next = await await Task.WhenAny(again).WaitAsync(Cancelled);
        Assert.InRange(next.Revision, released.Revision, long.MaxValue);
        await client.KeyValues.DeleteRangeAsync(KeyRange.Prefix("lock/"), cancellationToken: Cancelled);
    }

    [Theory, EveryServer]
    public async Task A_call_that_is_cancelled_during_the_grant_leaves_no_lease(ServerKind kind)
    {
        using var road = new Road();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        await using var client = servers.Connect(kind, road);
        road.OnGrant = stop.Cancel;

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => client.Locks.AcquireAsync("lock", null, stop.Token));

        await Eventually.Holds(() => road.TakeCalls().Contains("LeaseRevoke"));
    }

    [Theory, EveryServer]
    public async Task An_entry_that_arrives_late_does_not_block_the_queue(ServerKind kind)
    {
        using var road = new Road();
        await using var client = servers.Connect(kind, road);
        await using var session = await client.Leases.OpenSessionAsync(TimeSpan.FromSeconds(20), Cancelled);
        var mutex = new DistributedMutex(client.Root, "lock");
        var late = road.Hold("lock/");
        var acquiring = mutex.AcquireInSessionAsync(session, Cancelled);
        await late.Sent;
        late.Break();
        await (await acquiring).DisposeAsync();

        // As after a pause of the server that received it.
        await late.Arrive();

        await using var next = await mutex.TryAcquireAsync(cancellationToken: Cancelled);
        Assert.NotNull(next);
    }

    [Theory, EveryServer]
    public async Task A_second_attempt_that_arrives_late_does_not_block_the_queue(ServerKind kind)
    {
        using var road = new Road();
        await using var client = servers.Connect(kind, road);
        await using var session = await client.Leases.OpenSessionAsync(TimeSpan.FromSeconds(20), Cancelled);
        var mutex = new DistributedMutex(client.Root, "lock");
        var first = road.Hold("lock/");
        var acquiring = mutex.AcquireInSessionAsync(session, Cancelled);
        await first.Arrive();
        var late = road.Hold("lock/");
        first.Break();
        await late.Sent;
        late.Break();
        await (await acquiring).DisposeAsync();

        await late.Arrive();

        await using var next = await mutex.TryAcquireAsync(cancellationToken: Cancelled);
        Assert.NotNull(next);
    }
}
