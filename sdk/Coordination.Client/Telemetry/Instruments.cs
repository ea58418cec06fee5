using System.Diagnostics.Metrics;

namespace Coordination.Client;

/// <summary>The metrics of a client. Names, units and attributes follow OpenTelemetry's conventions. Thread-safe.</summary>
internal sealed class Instruments
{
    /// <summary>
    /// The bounds of durations, in seconds. OpenTelemetry's own are made for milliseconds: nearly all operations would be in the first
    /// bucket, which ends at 5 s.
    /// </summary>
    private static readonly InstrumentAdvice<double> Durations =
        new() { HistogramBucketBoundaries = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10] };

    /// <summary>The meter of clients without a factory. They share its instruments.</summary>
    private static readonly Meter Shared = new(ClientTelemetry.Name);

    public Instruments(IMeterFactory? factory)
    {
        var meter = factory?.Create(new MeterOptions(ClientTelemetry.Name)) ?? Shared;
        Duration = meter.CreateHistogram(
            "coordination.client.operation.duration", "s", "The duration of operations, including retries.", tags: null, Durations);
        Retries = meter.CreateCounter<long>("coordination.client.operation.retries", "{retry}", "Retries of operations.");
        EndpointFailures = meter.CreateCounter<long>(
            "coordination.client.endpoint.failures", "{failure}", "Failures of endpoints.");
        Tokens = meter.CreateCounter<long>("coordination.client.tokens", "{token}", "Tokens that servers issued.");
        Watches = meter.CreateUpDownCounter<long>("coordination.client.watch.active", "{watch}", "Active watches.");
        WatchEvents = meter.CreateCounter<long>("coordination.client.watch.events", "{event}", "Changes that watches returned.");
        WatchReconnects = meter.CreateCounter<long>("coordination.client.watch.reconnects", "{reconnect}", "Reconnects of watches.");
        Sessions = meter.CreateUpDownCounter<long>("coordination.client.session.active", "{session}", "Active lease sessions.");
        SessionLosses = meter.CreateCounter<long>("coordination.client.session.losses", "{session}", "Lost lease sessions.");
        CacheReloads = meter.CreateCounter<long>(
            "coordination.client.cache.reloads", "{reload}", "Reloads of caches after a compaction.");
    }

    public Histogram<double> Duration { get; }

    public Counter<long> Retries { get; }

    public Counter<long> EndpointFailures { get; }

    public Counter<long> Tokens { get; }

    public UpDownCounter<long> Watches { get; }

    public Counter<long> WatchEvents { get; }

    public Counter<long> WatchReconnects { get; }

    public UpDownCounter<long> Sessions { get; }

    public Counter<long> SessionLosses { get; }

    public Counter<long> CacheReloads { get; }
}
