namespace Coordination.Replication.Hosting;

/// <summary>
/// Returns the free regions of a small heap to the system before large arrays take it to its limit. .NET counts these regions against the
/// limit, and releases them only gradually. So it can fail to allocate a megabyte while half of the heap is free. Thread-safe.
/// </summary>
/// <param name="heapBytes">The limit of the heap.</param>
public sealed class HeapTrimmer(long heapBytes)
{
    /// <summary>.NET puts smaller arrays into its youngest generation, which reuses free regions.</summary>
    private const int LargeBytesMin = 85_000;

    private const int CommittedPercentMax = 85;

    /// <summary>At least this part of the heap is allocated between two collections, which limits their cost in a full heap.</summary>
    private const int StepPart = 16;

    private readonly Lock _lock = new();
    private long _addedBytes;

    /// <summary>Gets or sets the trimmer of this process; null unless it is a server with a small heap.</summary>
    public static HeapTrimmer? Current { get; set; }

    /// <summary>Called when a request, a response or a log entry takes memory.</summary>
    public void OnAllocating(long bytes)
    {
        if (bytes < LargeBytesMin)
        {
            return;
        }

        lock (_lock)
        {
            _addedBytes += bytes;
            if (_addedBytes >= heapBytes / StepPart && EstimateCommitted() + bytes > heapBytes / 100 * CommittedPercentMax)
            {
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                _addedBytes = 0;
            }
        }
    }

    /// <summary>.NET reports the committed memory only as of its last collection. Assumes that no region was reused since.</summary>
    private static long EstimateCommitted()
    {
        var last = GC.GetGCMemoryInfo();
        return last.TotalCommittedBytes + GC.GetTotalMemory(forceFullCollection: false) - (last.HeapSizeBytes - last.FragmentedBytes);
    }
}
