namespace Coordination.Storage.State.RocksDb;

/// <summary>
/// Limits the memory for copying stores out of a shared database. A returning member needs snapshots of all partitions at once, and each
/// copy is a new database with its own buffers. Thread-safe.
/// </summary>
internal sealed class StoreCopies
{
    private const long SmallBytesMax = 2 << 20;

    private readonly Lock _large = new();
    private readonly Lock[] _small = [new(), new(), new(), new()];
    private uint _next;

    /// <summary>Gets the options of a copy. More memory gives it fewer files.</summary>
    public static StateStoreOptions Options => new()
    {
        MemtableBytes = Math.Clamp(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 64, 4 << 20, 32 << 20),
        BlockCacheBytes = 0,
    };

    /// <summary>Returns the lock to hold while a store is copied. Small stores have their own locks.</summary>
    public Lock GetTurn(long storeBytes) => storeBytes > SmallBytesMax ? _large : _small[Interlocked.Increment(ref _next) % _small.Length];
}
