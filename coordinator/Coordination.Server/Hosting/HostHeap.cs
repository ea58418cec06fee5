namespace Coordination.Server.Hosting;

/// <summary>
/// Measures what an application that hosts the node keeps in their common heap. That memory is not available to clients. Thread-safe.
/// </summary>
/// <param name="findLast">Returns the number of the last full collection, and the size of what has survived it.</param>
internal sealed class HostHeap(Func<(long Index, long LiveBytes)> findLast)
{
    private readonly Lock _lock = new();
    private long _index;
    private long _earlierNodeBytes;
    private long _explainedBytes;

    /// <summary>Creates the measure for this process. It starts no collection, because that would pause the application.</summary>
    public static HostHeap ForProcess() => new(static () =>
    {
        var (blocking, background) = (GC.GetGCMemoryInfo(GCKind.FullBlocking), GC.GetGCMemoryInfo(GCKind.Background));
        var last = blocking.Index > background.Index ? blocking : background;
        return (last.Index, last.PromotedBytes);
    });

    /// <summary>Returns the memory that has survived the last full collection, and is not the node's.</summary>
    /// <param name="nodeBytes">The memory of the keys, and the reservations of clients.</param>
    public long Measure(long nodeBytes)
    {
        var (index, liveBytes) = findLast();
        lock (_lock)
        {
            // The collection ran between two calls, and a load can have begun or ended since.
            if (index > _index)
            {
                (_index, _explainedBytes) = (index, Math.Max(nodeBytes, _earlierNodeBytes));
            }

            _earlierNodeBytes = nodeBytes;
            return Math.Max(0, liveBytes - _explainedBytes);
        }
    }
}
