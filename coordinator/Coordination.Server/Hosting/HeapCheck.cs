using Coordination.Partitioning.Memory;

namespace Coordination.Server.Hosting;

/// <summary>
/// Checks reservations against the actual heap. The shared pools of .NET keep large buffers for a minute after their requests have ended,
/// and a log keeps its entries until a flush has ended. A small heap has no slack for them. Thread-safe.
/// </summary>
/// <param name="heapBytes">The limit of the heap.</param>
/// <param name="measure">Returns the size of the heap, with garbage.</param>
/// <param name="collect">Collects all garbage.</param>
/// <param name="time">The clock.</param>
internal sealed class HeapCheck(long heapBytes, Func<long> measure, Action collect, TimeProvider time)
{
    /// <summary>Larger heaps have enough slack, and take too long to collect.</summary>
    public const long HeapBytesMax = 512L << 20;

    /// <summary>Collections under load take at most this part of the time, and so do those after a load.</summary>
    private const int PausePart = 8;

    /// <summary>The collections after loads that can follow each other without a break.</summary>
    private const int BurstMax = 4;

    /// <summary>Reservations of this part of the heap are a load.</summary>
    private const int LoadPart = 16;

    private readonly Lock _lock = new();
    private long _collectAt;
    private long _collectAfterLoadAt;

    /// <summary>The most that was reserved since the last collection.</summary>
    private long _peakBytes;

    /// <summary>The heap after the last collection, and everything that was admitted since then.</summary>
    private long _usedBytes;

    /// <summary>Creates the check for this process. Gaps between large arrays and free regions count against its limit, too.</summary>
    public static HeapCheck ForProcess(long heapBytes) => new(
        heapBytes, static () => GC.GetTotalMemory(forceFullCollection: false),
        static () => GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true), TimeProvider.System);

    /// <summary>Admits a reservation if the heap has room for it.</summary>
    public bool TryAddReservation(MemoryLevels levels, Claim claim) =>
        TryAdd(levels, claim.Bytes, heapBytes / 100 * (72 + (MemoryLevels.PercentPerPriority * (int)claim.Priority)));

    /// <summary>Admits a log entry if the heap has room for it. Writes continue longer than large reads.</summary>
    public bool TryAddEntry(MemoryLevels levels, long bytes) => TryAdd(levels, bytes, heapBytes / 100 * 85);

    /// <summary>Returns whether a stream fits into a part of the heap. Many end early, so a collection must confirm the estimate.</summary>
    public bool TryAddStream(MemoryLevels levels, long bytes, int percent) =>
        TryAdd(levels, bytes, heapBytes / 100 * percent) || HadRoomAtLastCollection(percent);

    /// <summary>Returns the same for a large heap, which is not collected for this. The size can include old garbage.</summary>
    public static bool HadRoomAtLastCollection(int percent)
    {
        var last = GC.GetGCMemoryInfo();
        return last.HeapSizeBytes - last.FragmentedBytes <= last.TotalAvailableMemoryBytes / 100 * percent;
    }

    private bool TryAdd(MemoryLevels levels, long bytes, long bytesMax)
    {
        lock (_lock)
        {
            var (used, reserved, began) = (measure() + levels.Data, levels.Open + levels.Data, time.GetTimestamp());

            // A load that has ended is garbage now, and must not be the reason to refuse the next client.
            var hasLoadEnded = levels.Data < heapBytes / LoadPart && _peakBytes - reserved >= heapBytes / LoadPart;
            var isOutdated = hasLoadEnded && _usedBytes + bytes > bytesMax && began >= _collectAfterLoadAt;
            if (used + bytes > bytesMax && (began >= _collectAt || isOutdated))
            {
                collect();
                var interval = PausePart * (time.GetTimestamp() - began);
                if (began < _collectAt)
                {
                    _collectAfterLoadAt = Math.Max(_collectAfterLoadAt, began - ((BurstMax - 1) * interval)) + interval;
                }

                (_usedBytes, _peakBytes, _collectAt) = (measure() + (levels.Data / 4), 0, began + interval);
            }

            var hasRoom = Math.Min(used, _usedBytes) + bytes <= bytesMax;
            _usedBytes += hasRoom ? bytes : 0;
            _peakBytes = Math.Max(_peakBytes, reserved + (hasRoom ? bytes : 0));
            return hasRoom;
        }
    }
}
