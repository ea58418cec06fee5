using Coordination.Formats;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Locks;

public sealed class LockHolderInfoTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer]
    public async Task The_holder_is_returned_with_its_process_and_its_waiters(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        await using var nested = await client.Locks.AcquireAsync("report/daily", cancellationToken: Cancelled);
        Assert.Null(await client.Locks.FindHolderAsync("report", Cancelled));
        var first = await client.Locks.AcquireAsync("report", cancellationToken: Cancelled);
        var second = client.Locks.AcquireAsync("report", cancellationToken: Cancelled);
        await LineOf.AwaitLength(client.Root, "locks/report/", 3);

        var holder = await client.Locks.FindHolderAsync("report", Cancelled);
        await first.DisposeAsync();
        await using var next = await second;

        Assert.NotNull(holder);
        Assert.Equal((first.FencingToken, 1), (holder.FencingToken, holder.Waiters));
        Assert.Equal(Environment.MachineName, holder.Host);
        Assert.Equal(HolderDocument.ProcessName, holder.Process);
        Assert.Equal(Environment.ProcessId, holder.ProcessId);
        Assert.Equal(next.FencingToken, (await client.Locks.FindHolderAsync("report", Cancelled))?.FencingToken);
    }

    [Theory]
    [InlineData("", null)]
    [InlineData("[1]", null)]
    [InlineData("""{"acquired":"2026-01-31T12:00:00Z"}""", 12)]
    public async Task A_holder_of_another_client_has_only_what_it_has_written(string value, int? hour)
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        await using var session = await client.Leases.OpenSessionAsync(TimeSpan.FromMinutes(1), Cancelled);
        await client.KeyValues.PutAsync($"locks/report/{session.Id}", value, new PutOptions { Lease = session.Id }, Cancelled);

        var holder = await client.Locks.FindHolderAsync("report", Cancelled);

        Assert.Equal(session.Id, holder?.Lease);
        Assert.Null(holder?.Host);
        Assert.Equal(hour, holder?.AcquiredAt?.Hour);
    }

    [Fact]
    public async Task A_semaphore_returns_the_holders_of_its_permits()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var semaphore = new DistributedSemaphore(client.Root, "permits", 2);
        Assert.Empty(await semaphore.GetHoldersAsync(Cancelled));
        var first = await semaphore.AcquireAsync(Cancelled);
        await using var second = await semaphore.AcquireAsync(Cancelled);
        var waiting = semaphore.AcquireAsync(Cancelled);
        await LineOf.AwaitLength(client.Root, "permits/", 3);

        var holders = await semaphore.GetHoldersAsync(Cancelled);

        Assert.Equal([(first.FencingToken, 1), (second.FencingToken, 1)], holders.Select(static one => (one.FencingToken, one.Waiters)));
        await first.DisposeAsync();
        await (await waiting).DisposeAsync();
    }

    [Fact]
    public async Task A_reader_writer_lock_returns_its_readers_or_its_writer()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var shared = new DistributedReaderWriterLock(client.Root, "document");
        var (first, second) = (await shared.AcquireReadAsync(Cancelled), await shared.AcquireReadAsync(Cancelled));
        var writing = shared.AcquireWriteAsync(Cancelled);
        await LineOf.AwaitLength(client.Root, "document/", 3);

        var readers = await shared.GetHoldersAsync(Cancelled);
        await first.DisposeAsync();
        await second.DisposeAsync();
        await using var writer = await writing;

        Assert.Equal([first.FencingToken, second.FencingToken], readers.Select(static one => one.FencingToken));
        Assert.Equal(writer.FencingToken, Assert.Single(await shared.GetHoldersAsync(Cancelled)).FencingToken);
    }
}
