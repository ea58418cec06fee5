using Coordination.Storage.State.RocksDb;

namespace Coordination.Storage.State;

/// <summary>
/// Memory that several state stores share, with one limit for cached blocks and for commits that are not on disk yet. RocksDB allocates it
/// outside the managed heap. When the commits reach half of the limit, the store with the largest part of them writes them to disk.
/// Thread-safe. Open stores keep the memory alive.
/// </summary>
public sealed class StoreMemory : IDisposable
{
    /// <summary>The smallest useful limit.</summary>
    public const long BytesMin = 32L << 20;

    /// <summary>The largest limit.</summary>
    public const long BytesMax = 1L << 40;

    /// <summary>Flushes the database with the most unflushed data (rocksdb/write_buffer_manager.h, WriteBufferFlushPolicy).</summary>
    private const int FlushLargestAcrossDatabases = 2;

    private readonly Lock _gate = new();
    private nint _cache;
    private nint _buffers;

    /// <summary>Creates the limit. Memory is allocated on use.</summary>
    /// <param name="bytes">The limit, from <see cref="BytesMin"/> to <see cref="BytesMax"/>.</param>
    public StoreMemory(long bytes)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(bytes, BytesMin);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(bytes, BytesMax);
        Bytes = bytes;
        _cache = RocksDbNative.CreateCache((nuint)bytes);

        // Commits count against the cache, which then drops blocks.
        _buffers = RocksDbNative.CreateBufferManager((nuint)(bytes / 2), _cache, allowStall: 0, FlushLargestAcrossDatabases);
    }

    /// <summary>Gets the limit in bytes.</summary>
    public long Bytes { get; }

    /// <summary>Gets the number of bytes in use: blocks that were read, and <see cref="UnflushedBytes"/>.</summary>
    public long UsedBytes => Read(() => RocksDbNative.ReadCacheUsage(_cache));

    /// <summary>Gets the size of the commits that are not on disk yet.</summary>
    public long UnflushedBytes => Read(() => RocksDbNative.ReadBufferUsage(_buffers));

    /// <summary>
    /// Gets the size up to which commits stay in memory until they are flushed. RocksDB starts to write them by itself at seven eighths of
    /// its limit, and fails for good if the disk is full then.
    /// </summary>
    public long UnflushedBytesMax => Math.Min(Bytes / 2, new StateStoreOptions().MemtableBytes) / 4 * 3;

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_gate)
        {
            if (_cache != 0)
            {
                RocksDbNative.DestroyBufferManager(_buffers);
                RocksDbNative.DestroyCache(_cache);
                _buffers = _cache = 0;
            }
        }
    }

    /// <summary>Configures a database that will be opened to use this memory.</summary>
    internal void AddTo(nint options, nint tableOptions)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_cache == 0, this);
            RocksDbNative.SetBlockCache(tableOptions, _cache);
            RocksDbNative.SetBufferManager(options, _buffers);
        }
    }

    private long Read(Func<nuint> read)
    {
        lock (_gate)
        {
            return _cache == 0 ? 0 : (long)read();
        }
    }
}
