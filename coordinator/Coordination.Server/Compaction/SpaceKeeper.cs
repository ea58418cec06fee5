using Coordination.Partitioning.Changes;
using Coordination.Replication;
using Coordination.Replication.Hosting;

namespace Coordination.Server.Compaction;

/// <summary>
/// Makes space before this member would refuse writes, with a <see cref="PartitionSpace"/> for each of its replicas. Every member does
/// that, not only leaders, because each has its own quota, memory and disk. Runs from its creation until it is disposed.
/// </summary>
internal sealed class SpaceKeeper : IAsyncDisposable
{
    private static readonly TimeSpan IntervalMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IntervalMin = TimeSpan.FromMilliseconds(10);

    private readonly PartitionHost _host;
    private readonly NodeOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly TimeSpan _interval;
    private readonly BackgroundTask _task;
    private Dictionary<PartitionReplica, PartitionSpace> _partitions = [];

    public SpaceKeeper(PartitionHost host, NodeOptions options, TimeProvider time, ILogger<SpaceKeeper> logger)
    {
        _host = host;
        _options = options;
        _time = time;
        _logger = logger;
        var betweenSamples = (options.AutoCompaction.KeptWhenFull ?? TimeSpan.MaxValue) / RecentRevisions.Samples;
        _interval = TimeSpan.FromTicks(Math.Clamp(betweenSamples.Ticks, IntervalMin.Ticks, IntervalMax.Ticks));
        _task = BackgroundTask.Start("making space", RunAsync, time, logger);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _task.DisposeAsync();

    private async Task RunAsync(CancellationToken stopping)
    {
        _partitions = _host.Partitions.ToDictionary(
            static replica => replica,
            replica => _partitions.GetValueOrDefault(replica) ?? new PartitionSpace(replica, _options, _time, _logger));

        // The partitions share the memory and the disk. Compact those first that take most of the scarcer one, until enough is free.
        var memory = MeasureMemory();
        var storesBytes = _partitions.Values.Sum(static space => space.SizeBytes);
        var isDiskScarcer = _partitions[_host.Default].DiskShare > memory;
        var largestFirst = _partitions.OrderByDescending(each => isDiskScarcer ? each.Value.SizeBytes : each.Key.View.HistoryMemoryBytes);
        foreach (var (replica, space) in largestFirst)
        {
            space.OtherStoresBytes = storesBytes - space.SizeBytes;
            try
            {
                // Only a partition that had something to do can have freed memory.
                memory = await space.KeepAsync(memory, MeasureMemory, stopping) ? MeasureMemory() : memory;
                storesBytes = space.OtherStoresBytes + space.SizeBytes;
            }
            catch (InvalidOperationException failure) when (replica.IsStopped || failure is ObjectDisposedException)
            {
                // The partition was dropped, a snapshot has replaced its store, or the node stops.
            }
        }

        await Task.Delay(_interval, _time, stopping);
    }

    private double MeasureMemory() => (double)_host.StateMemoryBytes / _host.StateMemoryBytesMax;
}
