using Coordination.Client.Tests.Servers;

namespace Coordination.Client.Tests.Watching;

public sealed class WatchTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestLimits.Token;

    [Theory, EveryServer(AndGrains = true)]
    public async Task Changes_are_returned_in_order_and_grouped_by_revision(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var first = (await client.KeyValues.PutAsync("a", "1", cancellationToken: Cancelled)).Revision;
        var both = await client.KeyValues.When().Then(Operation.Put("a", "2"), Operation.Put("b", "1")).CommitAsync(Cancelled);
        var deleted = await client.KeyValues.DeleteAsync("a", cancellationToken: Cancelled);

        var batches = await client.Watches
            .WatchRangeAsync(KeyRange.All, new WatchOptions { StartRevision = first, WithPrevious = true }, Cancelled)
            .Take(3).ToListAsync(Cancelled);

        Assert.Equal([first, both.Revision, deleted.Revision], batches.Select(batch => batch.Revision));
        Assert.Equal(["a=1", "a=2,b=1", "a="], batches.Select(Text));
        Assert.Equal(WatchEventKind.Delete, Assert.Single(batches[2].Events).Kind);
        Assert.Equal("2", Assert.Single(batches[2].Events).Previous!.Value);
    }

    [Theory, EveryServer(AndGrains = true)]
    [Trait("Tier", "System")]
    public async Task A_key_expires_with_its_lease_unless_a_session_renews_it(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        await using var session = await client.Leases.OpenSessionAsync(TimeSpan.FromSeconds(4), Cancelled);
        var lease = await client.Leases.GrantAsync(TimeSpan.FromSeconds(6), cancellationToken: Cancelled);
        await client.KeyValues.PutAsync("kept", "v", new PutOptions { Lease = session.Id }, Cancelled);
        var put = await client.KeyValues.PutAsync("left", "v", new PutOptions { Lease = lease.Id }, Cancelled);

        var next = await client.Watches
            .WatchRangeAsync(KeyRange.All, new WatchOptions { StartRevision = put.Revision + 1 }, Cancelled).FirstAsync(Cancelled);

        Assert.Equal("left=", Text(next));
        Assert.False(session.IsLost);
    }

    [Theory, EveryServer]
    [Trait("Tier", "System")]
    public async Task A_watch_has_no_loss_or_duplicate_when_the_server_is_killed(ServerKind kind)
    {
        const int Writes = 300;
        await using var server = await ServerCluster.Start(kind, size: 1, TestLimits.Token);
        await using var client = new CoordinationClient(server.Url);
        var first = (await client.KeyValues.PutAsync("k", "0", cancellationToken: Cancelled)).Revision;
        var watching = client.Watches.WatchAsync("k", new WatchOptions { StartRevision = first }, Cancelled)
            .Take(Writes + 1).Select(batch => (batch.Revision, Value: Text(batch))).ToListAsync(Cancelled).AsTask();

        for (var write = 1; write <= Writes; write++)
        {
            if (write % 100 == 50)
            {
                await server.Kill(0, TestLimits.Token);
                await server.Restart(0, TestLimits.Token);
            }

            await client.KeyValues.PutAsync("k", $"{write}", cancellationToken: Cancelled);
        }

        var seen = await watching;
        Assert.Equal(Enumerable.Range(0, Writes + 1).Select(write => (first + write, $"k={write}")), seen);
    }

    [Theory, EveryServer]
    [Trait("Tier", "System")]
    [Trait("Tier", "Long")]
    public async Task A_slow_reader_has_flow_control_and_delays_no_other_watch(ServerKind kind)
    {
        const int Changes = 40;
        const int Size = 1 << 20;
        await using var server = await ServerCluster.Start(kind, size: 1, TestLimits.Token);
        await using var relay = BreakableRelay.Start(server.Url);
        await using var writer = new CoordinationClient(server.Url);
        await using var reader = new CoordinationClient(relay.Url);
        var first = await writer.KeyValues.PutAsync("k", "", cancellationToken: Cancelled);
        var options = new WatchOptions { StartRevision = first.Revision };
        await using var slow = reader.Watches.WatchAsync("k", options, Cancelled).GetAsyncEnumerator(Cancelled);
        Assert.True(await slow.MoveNextAsync());
        for (var change = 0; change < Changes; change++)
        {
            await writer.KeyValues.PutAsync("k", new byte[Size], cancellationToken: Cancelled);
        }

        // On the same connection. Unread changes of the other watch stay on the server, except for the stream's window.
        var fast = await reader.Watches.WatchAsync("k", options, Cancelled).Skip(Changes).FirstAsync(Cancelled);
        Assert.InRange(relay.Delivered, Changes * Size, (Changes + 20) * Size);
        for (var change = 1; change <= Changes; change++)
        {
            Assert.True(await slow.MoveNextAsync());
            Assert.Equal(options.StartRevision + change, slow.Current.Revision);
        }

        Assert.Equal(fast.Revision, slow.Current.Revision);
    }

    [Theory, EveryServer]
    [Trait("Tier", "System")]
    public async Task A_watch_of_compacted_history_throws_with_the_oldest_revision(ServerKind kind)
    {
        await using var server = await ServerCluster.Start(kind, size: 1, TestLimits.Token);
        await using var client = new CoordinationClient(server.Url);
        await client.KeyValues.PutAsync("k", "1", cancellationToken: Cancelled);
        var current = (await client.KeyValues.PutAsync("k", "2", cancellationToken: Cancelled)).Revision;
        await client.KeyValues.CompactAsync(current, Cancelled);

        var error = await Assert.ThrowsAsync<CompactedException>(
            () => client.Watches.WatchAsync("k", new WatchOptions { StartRevision = 1 }, Cancelled).FirstAsync(Cancelled).AsTask());

        Assert.Equal(current, error.CompactRevision);
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_cancelled_watch_throws_a_cancellation(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        using var stop = new CancellationTokenSource();
        var watching = client.Watches.WatchRangeAsync(KeyRange.All, cancellationToken: stop.Token).FirstAsync(Cancelled).AsTask();

        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => watching);
    }

    private static string Text(WatchBatch batch) =>
        string.Join(',', batch.Events.Select(change => $"{change.KeyValue.Key}={change.KeyValue.Value}"));
}
