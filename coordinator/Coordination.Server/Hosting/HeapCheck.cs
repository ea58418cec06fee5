using System.Diagnostics;

namespace Coordination.Server.Hosting;

/// <summary>
/// Checks reservations against the actual heap. The shared pools of .NET keep large buffers for a minute after their requests have ended,
/// and a log keeps its entries until a flush has ended. A small heap has no slack for them. Thread-safe.
/// </summary>
/// <param name="heapBytes">The limit of the heap.</param>
internal sealed class HeapCheck(long heapBytes)
{
    /// <summary>Larger heaps have enough slack, and take too long to collect.</summary>
    public const long HeapBytesMax = 512L << 20;

    /// <summary>Collections take at most this part of the time.</summary>
    private const int PausePart = 8;

    private readonly Lock _lock = new();
    private long _collectAt;

    /// <summary>The heap after the last collection, and everything that was admitted since then.</summary>
    private long _usedBytes;

    /// <summary>Admits a reservation if the heap has room for it.</summary>
    /// <param name="reserved">The memory that is reserved for data, which may not be allocated yet.</param>
    /// <param name="bytes">The size of the new reservation.</param>
    public bool TryAddReservation(long reserved, long bytes) => TryAdd(reserved, bytes, heapBytes / 100 * 72);

    /// <summary>Admits a log entry if the heap has room for it. Writes continue longer than large reads.</summary>
    public bool TryAddEntry(long reserved, long bytes) => TryAdd(reserved, bytes, heapBytes / 100 * 85);

    private bool TryAdd(long reserved, long bytes, long bytesMax)
    {
        lock (_lock)
        {
            var (used, began) = (GC.GetTotalMemory(forceFullCollection: false) + reserved, Stopwatch.GetTimestamp());
            if (used + bytes > bytesMax && began >= _collectAt)
            {
                // Gaps between large arrays and free regions count against the limit, too.
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                _usedBytes = GC.GetTotalMemory(forceFullCollection: false) + (reserved / 4);
                _collectAt = began + (PausePart * (Stopwatch.GetTimestamp() - began));
            }

            var hasRoom = Math.Min(used, _usedBytes) + bytes <= bytesMax;
            _usedBytes += hasRoom ? bytes : 0;
            return hasRoom;
        }
    }
}
