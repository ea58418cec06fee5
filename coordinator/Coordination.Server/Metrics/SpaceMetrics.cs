using System.Diagnostics.Metrics;
using System.Globalization;
using Coordination.Replication;
using Coordination.Replication.Hosting;

namespace Coordination.Server.Metrics;

/// <summary>Measures the space that a node has left, and predicts when it is used up. Thread-safe.</summary>
internal sealed class SpaceMetrics : IDisposable
{
    private readonly Lock _lock = new();
    private readonly List<(string Name, Func<long?> FindLeft, SpaceTrend Trend)> _resources;
    private readonly ITimer _timer;

    /// <summary>Starts to measure.</summary>
    public SpaceMetrics(IMeterFactory meters, PartitionHost store, NodeOptions options, TimeProvider time)
    {
        // History that the member compacts automatically when it is nearly full does not count as used.
        var isHistoryFreed = options.AutoCompaction.CompactsWhenFull;
        _resources =
        [
            ("disk", () => store.ReadFreeBytes(), new SpaceTrend()),
            ("memory", FindMemoryLeft, new SpaceTrend()),
            ("quota", FindQuotaLeft, new SpaceTrend()),
        ];
        var meter = meters.Create(NodeMetrics.MeterName);
        meter.CreateObservableGauge(
            "coordination_disk_free_bytes", store.ReadFreeBytes, null,
            "Free space for the data directory, or for the log if that has less.");
        meter.CreateObservableGauge(
            "coordination_disk_missing_bytes", () => MeasureShortages(store), null,
            "Disk space without which a member cannot apply an entry or receive a snapshot.");
        meter.CreateObservableGauge(
            "coordination_member_disk_full", () => MeasureFullDisks(store), null, "1 for each member that reports a full disk.");
        meter.CreateObservableGauge(
            "coordination_full_in_seconds", Predict, null, "Time until the space is used up, at the rate of the last day.");
        meter.CreateObservableGauge(
            "coordination_history_share", () => MeasureHistory(store, options.QuotaBytes), null,
            "Approximate share of the memory for keys, or of the quota, that a compaction can free.");
        meter.CreateObservableGauge(
            "coordination_auto_compaction", () => new Measurement<int>(1, Label("mode", ModeOf(options.AutoCompaction))), null,
            "1 for the mode in which this member compacts history.");
        _timer = time.CreateTimer(_ => Measure(), null, SpaceTrend.Interval, SpaceTrend.Interval);

        long? FindMemoryLeft() => store.StateMemoryBytesMax - store.StateMemoryBytes + (isHistoryFreed ? HistoryMemoryOf(store) : 0);

        long? FindQuotaLeft() =>
            options.QuotaBytes - store.Partitions.Max(replica => (long?)replica.SizeBytes - (isHistoryFreed ? HistorySizeOf(replica) : 0));
    }

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    private static KeyValuePair<string, object?> Label(string name, string value) => new(name, value);

    private static IEnumerable<Measurement<long>> MeasureShortages(PartitionHost store) =>
        store.FindDiskShortages().Select(static each => new Measurement<long>(
            each.Value.MissingBytes, Label("member", each.Key.ToString("x", CultureInfo.InvariantCulture)),
            Label("partition", each.Value.Partition.ToString(CultureInfo.InvariantCulture)),
            Label("for", each.Value.IsForSnapshot ? "snapshot" : "entry")));

    private static IEnumerable<Measurement<long>> MeasureFullDisks(PartitionHost store) => store.Default.Planner.Observe().Full
        .Select(static member => new Measurement<long>(1, Label("member", member.ToString("x", CultureInfo.InvariantCulture))));

    private static string ModeOf(AutoCompactionOptions compaction) => compaction switch
    {
        { Period: not null } => "periodic",
        { Revisions: not null } => "revision",
        { CompactsWhenFull: true } => "when_full",
        _ => "off",
    };

    private static long HistoryMemoryOf(PartitionHost store) => store.Partitions.Sum(static replica => replica.View.HistoryMemoryBytes);

    /// <summary>Estimates the size of the history in a store, as if all versions had the same size.</summary>
    private static long HistorySizeOf(PartitionReplica replica) => replica.View is var view && view.VersionCount > view.KeyCount
        ? (long)(replica.SizeBytes * (1 - ((double)view.KeyCount / view.VersionCount)))
        : 0;

    private static IEnumerable<Measurement<double>> MeasureHistory(PartitionHost store, long? quotaBytes)
    {
        yield return new Measurement<double>((double)HistoryMemoryOf(store) / store.StateMemoryBytesMax, Label("resource", "memory"));
        if ((double?)store.Partitions.Max(static replica => (long?)HistorySizeOf(replica)) / quotaBytes is { } share)
        {
            yield return new Measurement<double>(share, Label("resource", "quota"));
        }
    }

    private void Measure()
    {
        foreach (var (_, left, trend) in ReadLeft())
        {
            lock (_lock)
            {
                trend.Add(left);
            }
        }
    }

    private IEnumerable<Measurement<double>> Predict()
    {
        foreach (var (name, left, trend) in ReadLeft())
        {
            double? seconds;
            lock (_lock)
            {
                seconds = trend.FindSecondsUntilFull(left);
            }

            if (seconds is not null)
            {
                yield return new Measurement<double>(seconds.Value, Label("resource", name));
            }
        }
    }

    private IEnumerable<(string Name, long Left, SpaceTrend Trend)> ReadLeft()
    {
        foreach (var (name, findLeft, trend) in _resources)
        {
            if (findLeft() is { } left)
            {
                yield return (name, left, trend);
            }
        }
    }
}
