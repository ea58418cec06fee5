using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Locks;

public sealed class SelfWaitTests(SharedServers servers) : IDisposable
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1);

    private readonly CategoryLog<DistributedMutex> _log = new();

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    private ChannelReader<string> Warnings => _log.Messages.Reader;

    public void Dispose() => _log.Dispose();

    [Theory, InlineData(0), InlineData(20)]
    public async Task A_loop_does_not_keep_its_released_handles_in_memory(int overlap)
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        Queue<ILockHandle> held = [];
        List<WeakReference> all = [];
        for (var name = 0; name < 100; name++)
        {
            held.Enqueue(await client.Locks.AcquireAsync($"{name}", cancellationToken: Cancelled));
            all.Add(new WeakReference(held.Last()));
            await (held.Count > overlap ? held.Dequeue().DisposeAsync() : default);
        }

        GC.Collect();

        Assert.InRange(all.Count(static handle => handle.IsAlive), 0, overlap + 10);
    }

    [Fact]
    public async Task A_flow_that_waits_for_its_own_lock_gets_a_warning_with_the_name()
    {
        await using var client = Connect("own/");
        await using var held = await new DistributedMutex(client.Root, "locks/report").AcquireAsync(Cancelled);

        await Task.Run(() => new DistributedMutex(client.InNamespace("locks/"), "report").TryAcquireAsync(Moment, Cancelled), Cancelled);

        Assert.Equal(1, Warnings.Count);
        Assert.Contains("own/locks/report,", await Warnings.ReadAsync(Cancelled), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_a_wait_for_what_the_flow_holds_now_causes_a_warning()
    {
        await using var client = Connect("others/");
        var mutex = new DistributedMutex(client.Root, "lock");
        await (await mutex.AcquireAsync(Cancelled)).DisposeAsync();
        await using var ofOtherFlow = await Task.Run(() => mutex.AcquireAsync(Cancelled), Cancelled);
        await mutex.TryAcquireAsync(Moment, Cancelled);
        var longer = new DistributedMutex(client.Root, "lock/1");
        await using var held = await longer.AcquireAsync(Cancelled);
        await longer.TryAcquireAsync(cancellationToken: Cancelled);
        var reentrant = new ReentrantMutex(new DistributedMutex(client.Root, "reentrant"));
        await reentrant.RunAsync((_, token) => reentrant.RunAsync(static (_, _) => Task.CompletedTask, token), Cancelled);

        Assert.Equal(0, Warnings.Count);
    }

    [Fact]
    public async Task Readers_and_permits_cause_a_warning_when_they_block_the_flow()
    {
        await using var client = Connect("shared/");
        var shared = new DistributedReaderWriterLock(client.Root, "document");
        var semaphore = new DistributedSemaphore(client.Root, "permits", 2);
        await using var reader = await shared.AcquireReadAsync(Cancelled);
        await using var secondReader = await shared.AcquireReadAsync(Cancelled);
        await using var permit = await semaphore.AcquireAsync(Cancelled);
        await using var secondPermit = await semaphore.AcquireAsync(Cancelled);
        Assert.Equal(0, Warnings.Count);

        await shared.TryAcquireWriteAsync(Moment, Cancelled);
        await semaphore.TryAcquireAsync(Moment, Cancelled);

        Assert.Equal(2, Warnings.Count);
    }

    private CoordinationClient Connect(string name) => servers[ServerKind.Coordinator].ConnectWith(
        new CoordinationClientOptions { Namespace = $"self-wait-{name}", LoggerFactory = _log });
}
