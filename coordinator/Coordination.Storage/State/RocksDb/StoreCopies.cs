namespace Coordination.Storage.State.RocksDb;

/// <summary>
/// Limits concurrent copies from a shared database, because each copy allocates its own write buffers. A lagging member can request
/// snapshots for all partitions simultaneously. Thread-safe.
/// </summary>
internal sealed class StoreCopies
{
    private const long SmallBytesMax = 2 << 20;

    private readonly Lock _large = new();
    private readonly Lock[] _small = [new(), new(), new(), new()];
    private uint _next;

    /// <summary>Gets the options for a copy. Larger write buffers produce fewer files.</summary>
    public static StateStoreOptions Options => new()
    {
        MemtableBytes = Math.Clamp(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 64, 4 << 20, 32 << 20),
        BlockCacheBytes = 0,
    };

    /// <summary>Returns the lock to hold while a store is copied. Small stores have their own locks.</summary>
    public Lock GetTurn(long storeBytes) => storeBytes > SmallBytesMax ? _large : _small[Interlocked.Increment(ref _next) % _small.Length];
}
