using Coordination.Recipes.Tests.Servers;
using Grpc.Core;

namespace Coordination.Recipes.Tests.Locks;

/// <summary>Locks on the client's lock stream, while it breaks or is refused. No lease is renewed or expires within these tests.</summary>
public sealed class LockStreamTests(SharedServers servers)
{
    private static readonly LockOptions Long = new() { TimeToLive = TimeSpan.FromHours(1) };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Acquisitions_handovers_and_losses_need_no_transaction_and_no_watch_of_the_client()
    {
        using var road = new Road();
        await using var other = servers.Connect(ServerKind.Coordinator);
        await using var client = Connect(other, road);
        await other.KeyValues.When().Then([.. Enumerable.Range(0, 100).Select(static n => Operation.Put($"lock/{n}", "data"))])
            .CommitAsync(Cancelled);
        await using var nested = await new DistributedMutex(other.Root, "lock/nested", Long).AcquireAsync(Cancelled);
        var held = await Mutex(other).AcquireAsync(Cancelled);
        Assert.Null(await Mutex(client).TryAcquireAsync(cancellationToken: Cancelled));
        var first = Mutex(client).AcquireAsync(Cancelled);
        await LineOf.AwaitLength(other.Root, "lock/", 103);
        var second = Mutex(client).AcquireAsync(Cancelled);

        await held.DisposeAsync();
        await (await first).DisposeAsync();
        await using var last = await second;
        await other.KeyValues.DeleteAsync(last.Key, cancellationToken: Cancelled);

        await Eventually.Holds(() => last.LostToken.IsCancellationRequested);
        Assert.DoesNotContain(road.TakeCalls(), static call => call is "Txn" or "Range" or "Watch");
    }

    [Theory]
    [InlineData(StatusCode.OK, "")]
    [InlineData(StatusCode.Unimplemented, "unknown service")]
    [InlineData(StatusCode.Unavailable, "coordination: the server's disk is stalled; use another member")]
    public async Task Holders_and_waiters_continue_after_the_stream_has_ended(StatusCode nextStream, string message)
    {
        using var road = new Road();
        await using var other = servers.Connect(ServerKind.Coordinator);
        await using var client = Connect(other, road);
        await using var removed = await new DistributedMutex(client.Root, "removed", Long).AcquireAsync(Cancelled);
        var held = await Mutex(client).AcquireAsync(Cancelled);
        var waiting = Mutex(client).AcquireAsync(Cancelled);
        await LineOf.AwaitLength(other.Root, "lock/", 2);
        var queue = await other.KeyValues.GetRangeAsync(KeyRange.Prefix("lock/"), cancellationToken: Cancelled);

        road.BreakLockStreams(nextStream == StatusCode.OK ? null : new Status(nextStream, message));
        await other.KeyValues.DeleteAsync(removed.Key, cancellationToken: Cancelled);

        await Eventually.Holds(() => removed.LostToken.IsCancellationRequested);
        await held.PutAsync("k", "v", Cancelled);
        Assert.False(held.IsLost || waiting.IsCompleted);
        await held.DisposeAsync();
        var next = await waiting;
        Assert.Equal(queue.KeyValues.Max(static key => key.CreateRevision), next.FencingToken.Value);
        await next.DisposeAsync();
        await LineOf.AwaitLength(other.Root, "lock/", 0);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task An_entry_that_arrives_on_an_old_stream_after_its_retry_was_released_leaves_no_key(bool hasSession)
    {
        using var road = new Road();
        await using var other = servers.Connect(ServerKind.Coordinator);
        await using var client = Connect(other, road);
        await using var session = await client.Leases.OpenSessionAsync(Long.TimeToLive, Cancelled);
        var lost = road.LoseAcquisition();
        var acquiring = hasSession ? Mutex(client).AcquireInSessionAsync(session, Cancelled) : Mutex(client).AcquireAsync(Cancelled);
        var request = await lost.WaitAsync(Cancelled);
        road.BreakLockStreams();
        await (await acquiring).DisposeAsync();

        using var late = new Protocol.V1.LockStreams.LockStreamsClient(road.Open(client.Endpoints[0])).Attach(cancellationToken: Cancelled);
        await late.RequestStream.WriteAsync(request, Cancelled);
        Assert.True(await late.ResponseStream.MoveNext(Cancelled));

        // On a busy machine, the entry can overtake the revocation, which then deletes its key.
        await LineOf.AwaitLength(other.Root, "lock/", 0);
    }

    private static DistributedMutex Mutex(CoordinationClient client) => new(client.Root, "lock", Long);

    private CoordinationClient Connect(CoordinationClient other, Road road) => servers[ServerKind.Coordinator].ConnectWith(
        new CoordinationClientOptions { Namespace = other.Root.Prefix, CallInvokers = road.Open, CallInvokersServeExtensions = true });
}
