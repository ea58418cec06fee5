using Coordination.Recipes.Tests.Locks;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests;

/// <summary>Tests that recipes continue without losses when every server is killed and restarted. Locks have separate tests.</summary>
[Trait("Tier", "System")]
public sealed class RestartTests(BreakableClusters clusters) : IClassFixture<BreakableClusters>
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer]
    public async Task Everything_that_lasts_outlives_a_server_that_is_killed_and_restarted(ServerKind kind)
    {
        var cluster = await clusters.Whole(kind);
        await using var client = cluster.Connect("lasting/");
        var life = TimeSpan.FromSeconds(30);
        var registry = new ServiceRegistry(client.Root);
        await using var registration = await registry.RegisterAsync(
            new ServiceInstance { Service = "orders", Id = "1", Address = "a" }, new RegistrationOptions { TimeToLive = life }, Cancelled);
        await using var seen = registry.WatchChangesAsync("orders", cancellationToken: Cancelled).GetAsyncEnumerator(Cancelled);
        await Next(seen);
        var election = new Election(client.Root, "election", new ElectionOptions { TimeToLive = life });
        await using var leadership = await election.CampaignAsync("a", Cancelled);
        await using var leaders = election.ObserveAsync(Cancelled).GetAsyncEnumerator(Cancelled);
        await Next(leaders);
        using var queue = new DistributedQueue(client.Root, "queue", new QueueOptions { ConsumerTimeToLive = life });
        await queue.EnqueueAsync("first", cancellationToken: Cancelled);
        await using var consumer = queue.OpenConsumer();
        await using var delivery = await consumer.ReceiveAsync(Cancelled);
        var receiving = consumer.ReceiveAsync(Cancelled);
        var topics = new Topics(client.Root);
        var published = await topics.PublishAsync("t", "before", Cancelled);
        await using var messages = topics.ListenAsync(fromRevision: published, cancellationToken: Cancelled).GetAsyncEnumerator(Cancelled);
        await Next(messages);

        await cluster.KillAndRestartAll(Cancelled);

        await registration.UpdateAsync(instance => instance with { Weight = 1 }, Cancelled);
        Assert.Equal(ServiceChangeKind.Changed, Assert.Single((await Next(seen)).Changes).Kind);
        await leadership.ProclaimAsync("b", Cancelled);
        Assert.Equal("b", (await Next(leaders))!.Proposal);
        await delivery.AcknowledgeAsync(Cancelled);
        await queue.EnqueueAsync("second", cancellationToken: Cancelled);
        await using var second = await receiving.WaitAsync(Cancelled);
        Assert.Equal(("second", 1L), (second.Body.ToString(), second.Attempt));
        await topics.PublishAsync("t", "after", Cancelled);
        Assert.Equal("after", (await Next(messages)).Body);
    }

    [Theory, EveryServer]
    public async Task Everybody_who_waits_is_not_let_in_by_a_restart_and_goes_on_after_it(ServerKind kind)
    {
        var cluster = await clusters.Whole(kind);
        await using var client = cluster.Connect("waiting/");
        var life = TimeSpan.FromSeconds(30);
        var barrier = new DistributedBarrier(client.Root, "barrier");
        await barrier.CloseAsync(cancellationToken: Cancelled);
        var parties = new DoubleBarrier(client.Root, "double", parties: 2, life);
        var latch = new CountdownLatch(client.Root, "latch", parties: 2);
        await latch.SignalAsync("a", Cancelled);
        var counter = new AtomicCounter(client.Root, "counter");
        await counter.AddAsync(1, Cancelled);
        var entering = parties.EnterAsync(Cancelled);
        await LineOf.AwaitLength(client.Root, "double/waiters/", 1);
        Task[] waiting = [barrier.WaitAsync(Cancelled), latch.WaitAsync(Cancelled), counter.WaitAsync(2, Cancelled), entering];
        var options = new LockOptions { TimeToLive = life };
        var shared = new DistributedReaderWriterLock(client.Root, "shared", options);
        var reading = await shared.AcquireReadAsync(Cancelled);
        var writing = shared.AcquireWriteAsync(Cancelled);
        var semaphore = new DistributedSemaphore(client.Root, "seats", permits: 1, options);
        var seat = await semaphore.AcquireAsync(Cancelled);
        var nextSeat = semaphore.AcquireAsync(Cancelled);

        await cluster.KillAndRestartAll(Cancelled);

        Assert.All([.. waiting, writing, nextSeat], task => Assert.False(task.IsCompleted));
        await barrier.OpenAsync(Cancelled);
        await latch.SignalAsync("b", Cancelled);
        Assert.Equal(2, await counter.AddAsync(1, Cancelled));
        await using var party = await parties.EnterAsync(Cancelled);
        await Task.WhenAll(waiting).WaitAsync(Cancelled);
        await (await entering).DisposeAsync();
        await reading.DisposeAsync();
        await seat.DisposeAsync();
        await (await writing.WaitAsync(Cancelled)).DisposeAsync();
        await (await nextSeat.WaitAsync(Cancelled)).DisposeAsync();
    }

    [Theory, EveryServer]
    public async Task Groups_and_documents_that_are_watched_are_seen_to_change_after_a_restart_and_not_by_it(ServerKind kind)
    {
        var cluster = await clusters.Whole(kind);
        await using var client = cluster.Connect("watched/");
        var group = new MemberGroup(client.Root, "group");
        await using var member = await group.JoinAsync("a", "before", TimeSpan.FromSeconds(30), Cancelled);
        await using var events = group.WatchAsync(Cancelled).GetAsyncEnumerator(Cancelled);
        Assert.Equal(MemberEventKind.Joined, (await Next(events)).Kind);
        var document = new ConfigurationDocument(client.Root, "config");
        await document.PublishAsync("one", Cancelled);
        await using var versions = document.WatchAsync(cancellationToken: Cancelled).GetAsyncEnumerator(Cancelled);
        Assert.Equal(1, (await Next(versions)).Number);

        await cluster.KillAndRestartAll(Cancelled);

        await member.UpdateAsync("after", Cancelled);
        var change = await Next(events);
        Assert.Equal((MemberEventKind.Changed, "after"), (change.Kind, change.Member.Description.ToString()));
        await document.PublishAsync("two", Cancelled);
        Assert.Equal(new ConfigurationVersion(2, "two"), await Next(versions));
        Assert.Equal([2, 1], (await document.GetHistoryAsync(Cancelled)).Select(version => version.Number));
    }

    [Theory, EveryServer]
    public async Task Everybody_who_waits_goes_on_when_what_happened_was_compacted_before_it_was_seen(ServerKind kind)
    {
        await using var cluster = await ServerCluster.Start(kind, size: 3, Cancelled);
        await using var cutOff = cluster.Connect(default, 0);
        await using var others = cluster.Connect(default, 1, 2);
        var life = TimeSpan.FromMinutes(1);
        var options = new LockOptions { TimeToLive = life };
        var held = await new DistributedMutex(others.Root, "lock", options).AcquireAsync(Cancelled);
        var locking = new DistributedMutex(cutOff.Root, "lock", options).AcquireAsync(Cancelled);
        await LineOf.AwaitLength(others.Root, "lock/", 2);

        // Only a confirmed entry outlasts an outage. Its response precedes that of a later lock.
        await (await new DistributedMutex(cutOff.Root, "later", options).AcquireAsync(Cancelled)).DisposeAsync();
        var barrier = new DistributedBarrier(others.Root, "barrier");
        await barrier.CloseAsync(cancellationToken: Cancelled);
        var passing = new DistributedBarrier(cutOff.Root, "barrier").WaitAsync(Cancelled);
        using var queue = new DistributedQueue(cutOff.Root, "queue", new QueueOptions { ConsumerTimeToLive = life });
        await using var consumer = queue.OpenConsumer();
        var receiving = consumer.ReceiveAsync(Cancelled);
        await using var seen = new ServiceRegistry(cutOff.Root).WatchChangesAsync("orders", cancellationToken: Cancelled)
            .GetAsyncEnumerator(Cancelled);
        Assert.Empty((await Next(seen)).Changes);

        // The read returns when the remaining members have a leader.
        await cluster.Kill(0, Cancelled);
        await others.KeyValues.GetAsync("leader?", cancellationToken: Cancelled);
        await held.DisposeAsync();
        await barrier.OpenAsync(Cancelled);
        using var sending = new DistributedQueue(others.Root, "queue");
        await sending.EnqueueAsync("m", cancellationToken: Cancelled);
        var last = await new ServiceRegistry(others.Root).RegisterForLeaseAsync(
            new ServiceInstance { Service = "orders", Id = "1", Address = "a" }, LeaseId.None, Cancelled);
        await others.KeyValues.CompactAsync(last, Cancelled);
        await cluster.Restart(0, Cancelled);

        await (await locking.WaitAsync(Cancelled)).DisposeAsync();
        await passing.WaitAsync(Cancelled);
        Assert.Equal("m", (await receiving.WaitAsync(Cancelled)).Body);
        Assert.Equal(ServiceChangeKind.Added, Assert.Single((await Next(seen)).Changes).Kind);
    }

    private static async Task<T> Next<T>(IAsyncEnumerator<T> watched)
    {
        Assert.True(await watched.MoveNextAsync().AsTask().WaitAsync(Cancelled));
        return watched.Current;
    }
}
