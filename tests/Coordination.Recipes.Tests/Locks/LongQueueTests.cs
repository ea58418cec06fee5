using System.Diagnostics.Metrics;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Locks;

/// <summary>The cost of an acquisition with many waiters, and with many other keys below the name.</summary>
public sealed class LongQueueTests(SharedServers servers)
{
    private const int Permits = 3;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(ServerKind.Coordinator, 1)]
    [InlineData(ServerKind.Coordinator, 40)]
    [Trait("Tier", "System")]
    public async Task A_release_wakes_few_waiters_of_a_semaphore(ServerKind kind, int clientCount)
    {
        const int Waiters = 160;
        using var events = new WatchEvents();
        await using var first = servers.Connect(kind);
        var clients = Enumerable.Range(0, clientCount)
            .Select(_ => servers[kind].ConnectWith(new CoordinationClientOptions { Namespace = first.Root.Prefix, MeterFactory = events }))
            .ToList();
        var held = await Task.WhenAll(Enumerable.Range(0, Permits).Select(_ => Acquire(first)));
        var (holding, most) = (0, 0);

        var waits = Task.WhenAll(Enumerable.Range(0, Waiters).Select(number => Use(clients[number % clientCount])));
        await LineOf.AwaitLength(first.Root, "seats/", Permits + Waiters);
        await Task.WhenAll(held.Select(static handle => handle.DisposeAsync().AsTask()));
        await waits;

        // One watch per waiter on the whole queue has more than 80 events per acquisition.
        Assert.InRange(events.Count / Waiters, 0, clientCount == 1 ? 4 * Permits : 40);
        Assert.InRange(most, 1, Permits);
        await Task.WhenAll(clients.Select(static client => client.DisposeAsync().AsTask()));

        async Task Use(CoordinationClient client)
        {
            await using var handle = await Acquire(client);
            InterlockedMax(ref most, Interlocked.Increment(ref holding));
            await handle.PutAsync("used", "", Cancelled);
            Interlocked.Decrement(ref holding);
        }
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task Waiters_proceed_when_a_long_queue_ahead_of_them_is_cancelled(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var held = await Task.WhenAll(Enumerable.Range(0, Permits).Select(_ => Acquire(client)));
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        var semaphore = new DistributedSemaphore(client.Root, "seats", Permits);
        var cancelled = Task.WhenAll(Enumerable.Range(0, 70).Select(_ => semaphore.AcquireAsync(stop.Token)));
        await LineOf.AwaitLength(client.Root, "seats/", Permits + 70);
        var last = Acquire(client);
        await LineOf.AwaitLength(client.Root, "seats/", Permits + 71);

        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        await LineOf.AwaitLength(client.Root, "seats/", Permits + 1);
        Assert.False(last.IsCompleted);
        await held[1].DisposeAsync();
        await using var acquired = await last;
    }

    [Fact]
    public void A_waiter_whose_response_is_late_does_not_wait_for_later_ones()
    {
        var client = new object();
        using var second = LocalWaiters.Enter(client, "seats", permits: 2, revision: 20);
        var third = LocalWaiters.Enter(client, "seats", permits: 2, revision: 30);
        using var fourth = LocalWaiters.Enter(client, "seats", permits: 2, revision: 40);
        var first = LocalWaiters.Enter(client, "seats", permits: 2, revision: 10);

        Assert.True(first.Turn.IsCompleted);
        first.Dispose();
        Assert.False(fourth.Turn.IsCompleted);
        third.Dispose();
        Assert.True(fourth.Turn.IsCompleted);
    }

    [Fact]
    public async Task A_lock_does_not_read_the_data_below_its_name()
    {
        using var road = new Road();
        await using var client = servers.Connect(ServerKind.Coordinator, road);
        foreach (var numbers in Enumerable.Range(0, 5_000).Chunk(100))
        {
            await client.KeyValues.When().Then([.. numbers.Select(static n => Operation.Put($"orders/{n}", "tea"))]).CommitAsync(Cancelled);
        }

        var mutex = new DistributedMutex(client.Root, "orders");
        road.TakeCalls();

        await using var held = await mutex.AcquireAsync(Cancelled);

        Assert.InRange(road.TakeCalls().Count(static call => call == "Range"), 1, 2);
        var leased = await client.KeyValues.GetRangeAsync(KeyRange.Prefix("orders/"), new() { Read = WaiterKeys.Leased }, Cancelled);
        Assert.Equal([held.Key], leased.KeyValues.Select(static key => key.Key));
        Assert.Null(await mutex.TryAcquireAsync(cancellationToken: Cancelled));
    }

    [Fact, Trait("Tier", "System")]
    public async Task A_burst_of_tries_on_a_name_with_much_data_is_answered()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        foreach (var numbers in Enumerable.Range(0, 16_000).Chunk(100))
        {
            await client.KeyValues.When().Then([.. numbers.Select(static n => Operation.Put($"orders/{n}", ""))]).CommitAsync(Cancelled);
        }

        var mutex = new DistributedMutex(client.Root, "orders");
        await using var held = await mutex.AcquireAsync(Cancelled);

        var tries = await Task.WhenAll(Enumerable.Range(0, 2000).Select(_ => mutex.TryAcquireAsync(cancellationToken: Cancelled)));

        Assert.All(tries, Assert.Null);
        Assert.False(held.IsLost);
    }

    private static Task<LockHandle> Acquire(CoordinationClient client) =>
        new DistributedSemaphore(client.Root, "seats", Permits, new LockOptions { TimeToLive = TimeSpan.FromMinutes(2) })
            .AcquireAsync(Cancelled);

    private static void InterlockedMax(ref int most, int value)
    {
        for (var seen = most; seen < value; seen = most)
        {
            Interlocked.CompareExchange(ref most, value, seen);
        }
    }

    /// <summary>Counts the watch events of the clients that use it.</summary>
    private sealed class WatchEvents : IMeterFactory
    {
        private readonly Meter _meter = new(nameof(WatchEvents));
        private readonly MeterListener _listener = new();
        private long _count;

        public WatchEvents()
        {
            _listener.InstrumentPublished = (instrument, listener) =>
            {
                if (instrument.Meter == _meter && instrument.Name == "coordination.client.watch.events")
                {
                    listener.EnableMeasurementEvents(instrument);
                }
            };
            _listener.SetMeasurementEventCallback<long>((_, count, _, _) => Interlocked.Add(ref _count, count));
            _listener.Start();
        }

        public long Count => Interlocked.Read(ref _count);

        public Meter Create(MeterOptions options) => _meter;

        public void Dispose()
        {
            _listener.Dispose();
            _meter.Dispose();
        }
    }
}
