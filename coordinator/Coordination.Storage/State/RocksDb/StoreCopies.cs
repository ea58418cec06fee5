using Coordination.Storage.Files;

namespace Coordination.Storage.State.RocksDb;

/// <summary>
/// Limits concurrent copies from a shared database, because each copy allocates its own write buffers. A lagging member can request
/// snapshots for all partitions simultaneously. Thread-safe.
/// </summary>
internal sealed class StoreCopies
{
    private const long SmallBytesMax = 2 << 20;

    /// <summary>The disk space that a large copy leaves free for the log.</summary>
    public const long ReservedBytes = 8 << 20;

    private readonly Lock _large = new();
    private readonly Lock[] _small = [new(), new(), new(), new()];
    private uint _next;

    /// <summary>Gets the options for a copy. Larger write buffers produce fewer files.</summary>
    public static StateStoreOptions Options => new()
    {
        MemtableBytes = Math.Clamp(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 64, 4 << 20, 32 << 20),
        BlockCacheBytes = 0,
    };

    /// <summary>
    /// Aborts a copy before it fills the disk, because a failed flush of the source stops the member. Call it during the copy: the size is
    /// not known in advance, since the source also contains deleted data.
    /// </summary>
    /// <exception cref="DiskFullException">The copy must not grow any further.</exception>
    public static void RequireSpace(RocksDbDatabase source, RocksDbDatabase copy, long reservedBytes)
    {
        if (copy.FreeBytes < copy.UnflushedBytes + source.UnflushedBytes + reservedBytes)
        {
            throw new DiskFullException($"{copy.Directory}: the disk has no space for a copy of the partition. Free some space.");
        }
    }

    /// <summary>Returns the lock to hold while a store is copied. Small stores have their own locks.</summary>
    public Lock GetTurn(long storeBytes) => storeBytes > SmallBytesMax ? _large : _small[Interlocked.Increment(ref _next) % _small.Length];
}
