using System.Diagnostics.Metrics;
using Coordination.Replication.Directories;
using Coordination.Replication.Hosting;

namespace Coordination.Server.Metrics;

/// <summary>Measures the space that a node has left, and predicts when it is used up. Thread-safe.</summary>
internal sealed class SpaceMetrics : IDisposable
{
    private readonly Lock _lock = new();
    private readonly List<(string Name, Func<long?> FindLeft, SpaceTrend Trend)> _resources;
    private readonly ITimer _timer;

    /// <summary>Starts to measure.</summary>
    public SpaceMetrics(IMeterFactory meters, PartitionHost store, string dataDirectory, NodeOptions options, TimeProvider time)
    {
        _resources =
        [
            ("disk", () => FindFreeBytes(dataDirectory), new SpaceTrend()),
            ("memory", () => store.StateMemoryBytesMax - store.StateMemoryBytes, new SpaceTrend()),
            ("quota", () => options.QuotaBytes - store.Partitions.Max(static replica => (long?)replica.SizeBytes), new SpaceTrend()),
        ];
        var meter = meters.Create(NodeMetrics.MeterName);
        meter.CreateObservableGauge<long>(
            "coordination_disk_free_bytes", () => FindFreeBytes(dataDirectory) is { } free ? [new Measurement<long>(free)] : [], null,
            "Free space for the data directory, or for the log if that has less.");
        meter.CreateObservableGauge(
            "coordination_full_in_seconds", Predict, null, "Time until the space is used up, at the rate of the last day.");
        _timer = time.CreateTimer(_ => Measure(), null, SpaceTrend.Interval, SpaceTrend.Interval);
    }

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    private static long? FindFreeBytes(string dataDirectory)
    {
        try
        {
            return DataFolders.ReadFreeBytes(dataDirectory);
        }
        catch (IOException)
        {
            // The store reports a broken disk. The other metrics are needed all the more.
            return null;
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
                yield return new Measurement<double>(seconds.Value, new KeyValuePair<string, object?>("resource", name));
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
