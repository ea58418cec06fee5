using System.Diagnostics;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Locks;

/// <summary>Locks while the servers that they talk to die, come back, or fall silent.</summary>
[Trait("Tier", "System")]
public sealed class LockFaultTests(BreakableClusters clusters) : IClassFixture<BreakableClusters>
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer]
    public async Task Holder_and_waiter_outlive_a_server_that_is_killed_and_restarted(ServerKind kind)
    {
        var cluster = await clusters.Whole(kind);
        await using var client = cluster.Connect("restarted/");
        var mutex = new DistributedMutex(client.Root, "lock", new LockOptions { TimeToLive = TimeSpan.FromSeconds(30) });
        var held = await mutex.AcquireAsync(Cancelled);
        var waiting = mutex.AcquireAsync(Cancelled);
        await LineOf.AwaitLength(client.Root, "lock/", 2);

        await cluster.KillAndRestartAll(Cancelled);
        Assert.False(held.IsLost);
        await held.PutAsync("k", "v", Cancelled);
        Assert.False(waiting.IsCompleted);
        await held.DisposeAsync();

        await using var next = await waiting.WaitAsync(Cancelled);
        Assert.True(next.FencingToken > held.FencingToken);
    }

    [Fact]
    public async Task Holder_and_waiter_go_on_when_the_member_that_they_talk_to_is_killed()
    {
        var cluster = await clusters.Whole(ServerKind.Coordinator);
        await using var client = cluster.Connect("killed/");
        var mutex = new DistributedMutex(client.Root, "lock", new LockOptions { TimeToLive = TimeSpan.FromSeconds(30) });
        var held = await mutex.AcquireAsync(Cancelled);
        var waiting = mutex.AcquireAsync(Cancelled);
        await LineOf.AwaitLength(client.Root, "lock/", 2);

        await cluster.Kill(0, Cancelled);
        await PutUntilKnown(held);
        Assert.False(waiting.IsCompleted);
        await held.DisposeAsync();

        await using var next = await waiting.WaitAsync(Cancelled);
        Assert.True(next.FencingToken > held.FencingToken);
    }

    [Fact]
    public async Task A_waiter_gets_the_lock_although_its_member_is_frozen()
    {
        var cluster = await clusters.Whole(ServerKind.Coordinator);
        using var road = new Road();
        var options = new LockOptions { TimeToLive = TimeSpan.FromMinutes(10) };
        await using var holder = cluster.Connect("frozen/", 1, 2);

        // No ping and no renewal is due during the test.
        await using var waiter = cluster.ConnectWith(new CoordinationClientOptions { Namespace = "frozen/", CallInvokers = road.Open });
        var held = await holder.Locks.AcquireAsync("report", options, Cancelled);
        var waiting = waiter.Locks.AcquireAsync("report", options, Cancelled);
        await road.Probed.WaitAsync(Cancelled);

        cluster.Send(0, Signal.Stop);
        try
        {
            await held.DisposeAsync();
            await using var next = await waiting.WaitAsync(TimeSpan.FromSeconds(60), Cancelled);
            Assert.True(next.FencingToken > held.FencingToken);
        }
        finally
        {
            cluster.Send(0, Signal.Continue);
        }
    }

    [Theory, EveryServer]
    public async Task A_holder_is_told_before_a_silent_server_can_have_ended_its_lease(ServerKind kind)
    {
        await using var cluster = await ServerCluster.Start(kind, size: 1, Cancelled);
        await using var client = cluster.Connect();
        var mutex = new DistributedMutex(client.Root, "lock", new LockOptions { TimeToLive = TimeSpan.FromSeconds(3) });

        // The last renewal was before the server fell silent, and the lease lives for 3 seconds from then on at least.
        await TimeLimit.ExpectWithin(TimeSpan.FromSeconds(3), async () =>
        {
            await using var handle = await mutex.AcquireAsync(Cancelled);
            var told = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            await using var registration = handle.LostToken.Register(told.SetResult);

            cluster.Send(0, Signal.Stop);
            var stopped = Stopwatch.StartNew();
            await told.Task.WaitAsync(Cancelled);
            stopped.Stop();

            Assert.True(handle.IsLost);
            cluster.Send(0, Signal.Continue);
            await using var next = await new DistributedMutex(client.Root, "lock").AcquireAsync(Cancelled);
            await Assert.ThrowsAsync<LockLostException>(() => handle.PutAsync("k", "stale", Cancelled));
            await handle.DisposeAsync();
            await next.PutAsync("k", "v", Cancelled);
            return stopped.Elapsed;
        });
    }

    /// <summary>The member that was killed may have been the leader, and have received the first write.</summary>
    private static async Task PutUntilKnown(LockHandle held)
    {
        while (true)
        {
            try
            {
                await held.PutAsync("k", "v", Cancelled);
                return;
            }
            catch (OutcomeUnknownException)
            {
                // The next write replaces it.
            }
        }
    }
}
