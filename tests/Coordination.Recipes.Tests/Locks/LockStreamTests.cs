using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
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

    /// <summary>An older key that gets a lease is ahead of the holder, like one that a restore has brought back.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public async Task A_holder_that_is_no_longer_first_after_a_reconnection_is_lost(bool hasStream)
    {
        using var road = new Road();
        await using var other = servers.Connect(ServerKind.Coordinator);
        await using var client = Connect(other, road);
        await using var session = await other.Leases.OpenSessionAsync(Long.TimeToLive, Cancelled);
        await other.KeyValues.PutAsync("lock/earlier", "", cancellationToken: Cancelled);
        await using var held = await Mutex(client).AcquireAsync(Cancelled);
        await other.KeyValues.PutAsync("lock/earlier", "", new PutOptions { Lease = session.Id }, Cancelled);

        road.BreakLockStreams(hasStream ? null : new Status(StatusCode.Unimplemented, "unknown service"));

        await Eventually.Holds(() => held.LostToken.IsCancellationRequested);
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

    [Theory, InlineData(false), InlineData(true)]
    public async Task An_acquisition_and_its_release_are_traced_and_measured_like_calls(bool hasSession)
    {
        using var road = new Road();
        await using var other = servers.Connect(ServerKind.Coordinator);
        await using var client = Connect(other, road);
        await using var session = await client.Leases.OpenSessionAsync(Long.TimeToLive, Cancelled);
        using var caller = new Activity("caller").Start();
        using var calls = new RecordedCalls(caller);

        var lost = road.LoseAcquisition();
        var acquiring = hasSession ? Mutex(client).AcquireInSessionAsync(session, Cancelled) : Mutex(client).AcquireAsync(Cancelled);
        await lost.WaitAsync(Cancelled);
        road.BreakLockStreams();
        await (await acquiring).DisposeAsync();
        var retried = calls.Activities.First();
        calls.Activities.Clear();
        await (await Mutex(client).AcquireAsync(Cancelled)).DisposeAsync();

        Assert.Equal(("coordination.v1.LockStreams/Acquire", ActivityStatusCode.Unset), (retried.OperationName, retried.Status));
        Assert.Contains(retried.Events, static one => one.Name == "retry");
        Assert.Equal(["Acquire", "Release"], calls.Activities.Select(static one => one.GetTagItem("rpc.method")));
        Assert.All(calls.Activities, one => Assert.Contains(client.Endpoints, url => url.Port.Equals(one.GetTagItem("server.port"))));
        Assert.Equal(["duration Acquire", "duration Release", "retries Acquire"], calls.Measurements.Distinct().Order());
    }

    private static DistributedMutex Mutex(CoordinationClient client) => new(client.Root, "lock", Long);

    private CoordinationClient Connect(CoordinationClient other, Road road) => servers[ServerKind.Coordinator].ConnectWith(
        new CoordinationClientOptions { Namespace = other.Root.Prefix, CallInvokers = road.Open, CallInvokersServeExtensions = true });

    /// <summary>Records the telemetry of one caller's operations on the stream. Other tests use the same source and meter.</summary>
    private sealed class RecordedCalls : IDisposable
    {
        private const string Service = "coordination.v1.LockStreams";

        private readonly MeterListener _meters = new();
        private readonly ActivityListener _traces;

        public RecordedCalls(Activity caller)
        {
            _traces = new ActivityListener
            {
                ShouldListenTo = static source => source.Name == ClientTelemetry.Name,
                Sample = (ref options) => options.TraceId == caller.TraceId && options.Name.StartsWith(Service, StringComparison.Ordinal)
                    ? ActivitySamplingResult.AllData
                    : ActivitySamplingResult.None,
                ActivityStopped = activity =>
                {
                    if (activity.TraceId == caller.TraceId && Service.Equals(activity.GetTagItem("rpc.service")))
                    {
                        Activities.Enqueue(activity);
                    }
                },
            };
            ActivitySource.AddActivityListener(_traces);
            _meters.InstrumentPublished = static (instrument, listener) =>
            {
                if (instrument.Name.StartsWith("coordination.client.operation.", StringComparison.Ordinal))
                {
                    listener.EnableMeasurementEvents(instrument);
                }
            };
            _meters.SetMeasurementEventCallback<double>((_, _, tags, _) => Add("duration", tags));
            _meters.SetMeasurementEventCallback<long>((_, _, tags, _) => Add("retries", tags));
            _meters.Start();

            void Add(string instrument, ReadOnlySpan<KeyValuePair<string, object?>> tags)
            {
                if (Activity.Current?.TraceId == caller.TraceId && tags is [{ Value: Service }, var method])
                {
                    Measurements.Enqueue($"{instrument} {method.Value}");
                }
            }
        }

        public ConcurrentQueue<Activity> Activities { get; } = new();

        public ConcurrentQueue<string> Measurements { get; } = new();

        public void Dispose()
        {
            _meters.Dispose();
            _traces.Dispose();
        }
    }
}
