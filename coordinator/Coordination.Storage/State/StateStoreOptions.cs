namespace Coordination.Storage.State;

/// <summary>The memory limits of a <see cref="RocksDbStateStore"/>.</summary>
public sealed record StateStoreOptions
{
    private const long MemtableBytesMin = 64 * 1024;

    /// <summary>
    /// Gets the size of commits in memory at which they are written to disk in the background. Up to twice as much is in memory while this
    /// happens; then commits wait. At least 64 KiB; the default is 32 MiB.
    /// </summary>
    public long MemtableBytes { get; init; } = 32L << 20;

    /// <summary>
    /// Gets the size of the cache for uncompressed blocks in bytes; 0 disables it. The default is 32 MiB. Ignored if <see cref="Memory"/>
    /// is set.
    /// </summary>
    public long BlockCacheBytes { get; init; } = 32L << 20;

    /// <summary>
    /// Gets a value that indicates whether files are merged in the background. This is a waste for a copy that is read once. The default is
    /// true.
    /// </summary>
    public bool MergesFiles { get; init; } = true;

    /// <summary>Gets the memory that this store shares with others; null for separate memory.</summary>
    public StoreMemory? Memory { get; init; }

    /// <summary>Gets a value that indicates whether the database has the stores of several partitions.</summary>
    internal bool IsShared { get; init; }

    /// <summary>Throws <see cref="ArgumentException"/> for invalid values.</summary>
    internal void Validate()
    {
        if (MemtableBytes is < MemtableBytesMin or > 1L << 30)
        {
            throw new ArgumentException($"MemtableBytes is {MemtableBytes}; it must be between {MemtableBytesMin} and {1L << 30}.");
        }

        if (BlockCacheBytes < 0)
        {
            throw new ArgumentException($"BlockCacheBytes is {BlockCacheBytes}; it must not be negative.");
        }
    }
}
