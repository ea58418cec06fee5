using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Coordination.Client.Tests.Servers;
using Coordination.Recipes;

namespace Coordination.Client.Tests.Telemetry;

public sealed class LockTelemetryTests : IDisposable
{
    private readonly SharedServers _servers;
    private readonly ConcurrentQueue<Activity> _spans = new();
    private readonly Activity _request = new Activity("request").Start();
    private readonly ActivityListener _listener;

    public LockTelemetryTests(SharedServers servers)
    {
        _servers = servers;
        _listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == ClientTelemetry.Name,

            // Other tests run at the same time, and a recorded trace would change their batching.
            Sample = (ref options) =>
                options.Parent.TraceId == _request.TraceId ? ActivitySamplingResult.AllData : ActivitySamplingResult.None,
            ActivityStopped = _spans.Enqueue,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    private static CancellationToken Cancelled => TestLimits.Token;

    private Activity[] LockSpans =>
        [.. _spans.Where(span => span.TraceId == _request.TraceId && span.GetTagItem("coordination.lock.name") is not null)];

    public void Dispose()
    {
        _listener.Dispose();
        _request.Dispose();
    }

    [Fact]
    public async Task Spans_cover_the_wait_and_the_hold_and_leave_the_current_span_alone()
    {
        await using var client = _servers.Connect(ServerKind.Coordinator);
        Activity.Current = _request;
        var first = await client.Locks.AcquireAsync("order/7/payment", cancellationToken: Cancelled);
        var waiting = client.Locks.AcquireAsync("order/7/payment", cancellationToken: Cancelled);
        await Eventually.Holds(async () => await client.Locks.FindHolderAsync("order/7/payment", Cancelled) is { Waiters: 1 });
        var stillHeld = DateTime.UtcNow;

        await first.DisposeAsync();
        await (await waiting).DisposeAsync();

        Assert.Same(_request, Activity.Current);
        Assert.Equal(4, LockSpans.Length);
        Assert.All(LockSpans, span => Assert.Equal(_request.SpanId, span.ParentSpanId));
        Assert.All(LockSpans, static span => Assert.Equal("locks/order/7/payment", span.GetTagItem("coordination.lock.name")));
        Assert.All([Find("hold", first), Find("wait", await waiting)], span =>
            Assert.InRange(stillHeld, span.StartTimeUtc, span.StartTimeUtc + span.Duration));

        Activity Find(string verb, ILockHandle handle) => Assert.Single(LockSpans, span =>
            span.DisplayName == $"{verb} locks/order/*/payment"
            && Equals(span.GetTagItem("coordination.lock.token"), handle.FencingToken.Value));
    }

    [Fact]
    public async Task Timeouts_cancellations_and_overdue_holds_are_recorded()
    {
        var measured = new ConcurrentQueue<string>();
        using var meters = Listen("locks/outcomes", measured);
        await using var client = _servers.Connect(ServerKind.Coordinator);
        Activity.Current = _request;
        var time = new FakeTimeProvider();
        var options = new LockOptions { MaxHoldTime = TimeSpan.FromMinutes(1), TimeProvider = time };
        var handle = await client.Locks.AcquireAsync("outcomes", options, Cancelled);

        Assert.Null(await client.Locks.TryAcquireAsync("outcomes", TimeSpan.FromMilliseconds(1), cancellationToken: Cancelled));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => client.Locks.AcquireAsync("outcomes", cancellationToken: new CancellationToken(canceled: true)));
        time.Advance(TimeSpan.FromMinutes(1));
        await handle.DisposeAsync();

        Assert.Equal(
            ["acquired Unset", "timeout Unset", "cancelled Unset", "overdue Error"],
            LockSpans.Select(static span => $"{span.GetTagItem("coordination.outcome")} {span.Status}"));
        Assert.Equal(
            [
                "coordination.lock.wait.duration", "coordination.lock.failed_wait.duration timeout",
                "coordination.lock.failed_wait.duration cancelled", "coordination.lock.overdue", "coordination.lock.hold.duration False",
            ],
            measured);
    }

    private static MeterListener Listen(string group, ConcurrentQueue<string> measured)
    {
        var listener = new MeterListener
        {
            InstrumentPublished = static (instrument, listener) =>
            {
                if (instrument.Name.StartsWith("coordination.lock.", StringComparison.Ordinal))
                {
                    listener.EnableMeasurementEvents(instrument);
                }
            },
        };
        listener.SetMeasurementEventCallback<double>((instrument, _, tags, _) => Add(instrument, tags));
        listener.SetMeasurementEventCallback<long>((instrument, _, tags, _) => Add(instrument, tags));
        listener.Start();
        return listener;

        void Add(Instrument instrument, ReadOnlySpan<KeyValuePair<string, object?>> tags)
        {
            if (Equals(tags[0].Value, group))
            {
                measured.Enqueue(string.Join(' ', tags[1..].ToArray().Select(static tag => tag.Value).Prepend(instrument.Name)));
            }
        }
    }
}
