using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Coordination.StateMachine.Store;

namespace Coordination.StateMachine.Mvcc;

/// <summary>
/// Keeps the values in memory that were written or read last, up to a number of bytes. The oldest ones are dropped first; readers then get
/// them from the store, which takes about ten times as long.
/// </summary>
/// <remarks>
/// Only the applying thread drops values. Others pass it what they read from the store, without a lock. Values of a commit that are in one
/// array, as in a message from the leader, share a <see cref="ValueBlock"/> and are dropped together.
/// <para>
/// The cache grows with the values that are read from the store, and shrinks with those that are written. Without reads it stays small.
/// </para>
/// </remarks>
internal sealed class ValueCache(IStateStore store, long bytesMax)
{
    /// <summary>Larger values are not kept when they are read, since that would save little of the time to send them.</summary>
    public const int ReadBytesMax = 64 << 10;

    /// <summary>The approximate size of a command without key and value, which is in the same array as the value.</summary>
    public const int CommandBytes = 64;

    /// <summary>The cache does not shrink below this size, which is enough for watches and for reads right after a write.</summary>
    public const long BytesMin = 8 << 20;

    /// <summary>How much the cache grows with each byte that was read from the store.</summary>
    private const int Growth = 16;

    /// <summary>The cache shrinks by a byte when this many were written.</summary>
    private const int WritesToShrink = 4;

    /// <summary>A smaller array is counted for each block that has it.</summary>
    private const int SharedBytesMin = 2048;

    /// <summary>Reference counts for large arrays. Even a tiny value retains its whole array, so the full size counts.</summary>
    private readonly Dictionary<byte[], int> _shared = [];

    private readonly List<ValueBlock> _uncommitted = [];
    private readonly Queue<ValueBlock> _committed = new();
    private readonly ConcurrentQueue<ValueBlock> _read = new();
    private long _bytes;
    private long _size;
    private long _writtenBytes;

    /// <summary>Gets or sets the limit in bytes. A lower limit takes effect with the next commit.</summary>
    public long BytesMax { get; set; } = bytesMax;

    /// <summary>Gets a value that indicates whether another value can be added without dropping one.</summary>
    public bool HasRoom => _bytes < BytesMax;

    /// <summary>Keeps a new value, which must not change, at least until the next commit. For the applying thread.</summary>
    /// <param name="value">The value. Keeping it retains its whole array.</param>
    /// <param name="keyBytes">The length of its key, if the array contains that, too.</param>
    public ValuePlace Keep(ReadOnlyMemory<byte> value, int keyBytes = 0)
    {
        if (value.IsEmpty)
        {
            return default;
        }

        var segment = MemoryMarshal.TryGetArray(value, out var found) ? found : new ArraySegment<byte>(value.ToArray());
        var written = segment.Count + keyBytes + CommandBytes;
        if (_uncommitted.Count == 0 || !ReferenceEquals(_uncommitted[^1].Bytes, segment.Array))
        {
            _uncommitted.Add(CreateBlock(segment.Array!, written));
        }

        _writtenBytes += written;
        return new ValuePlace(_uncommitted[^1], segment.Offset, segment.Count);
    }

    /// <summary>Keeps the restored values until others take their place.</summary>
    public void OnRestored()
    {
        (_size, _writtenBytes) = (_bytes, Math.Min(_writtenBytes, _bytes));
        OnCommitted();
    }

    /// <summary>Lets new values be dropped, since they are in the store now. For the applying thread.</summary>
    public void OnCommitted()
    {
        foreach (var block in _uncommitted)
        {
            _committed.Enqueue(block);
        }

        (_size, _writtenBytes) = (_size - (_writtenBytes / WritesToShrink), 0);
        _uncommitted.Clear();
        DropOldest();
    }

    /// <summary>Takes over the values that were read from the store since the last call. For the applying thread.</summary>
    public void TakeRead()
    {
        if (_read.IsEmpty)
        {
            return;
        }

        while (_read.TryDequeue(out var block))
        {
            _committed.Enqueue(block);
            _bytes += block.MemoryBytes;
            _size += block.MemoryBytes * Growth;
        }

        DropOldest();
    }

    /// <summary>Returns a value from memory or from the store; null if it is compacted. For any thread.</summary>
    public ReadOnlyMemory<byte>? Find(KeyVersion version)
    {
        if (version.CachedValue is { } cached)
        {
            return cached;
        }

        // Limit what waits for the applying thread.
        var isKept = version.CanKeepValue && _read.Count < BytesMax / ReadBytesMax;

        // The store's own cache takes a block with many values for each, which is a waste while this one can grow. A late size is harmless.
        var isOnce = isKept && _size < BytesMax;
        if ((isOnce ? store.FindValueOnce(version.Modified) : store.FindValue(version.Modified)) is not { } stored)
        {
            return null;
        }

        if (isKept)
        {
            var block = new ValueBlock(stored) { MemoryBytes = stored.Length + CommandBytes };
            version.MoveValue(block);
            _read.Enqueue(block);
        }

        return stored;
    }

    private ValueBlock CreateBlock(byte[] array, int writtenBytes)
    {
        var isShared = array.Length >= SharedBytesMin;
        var block = new ValueBlock(array) { MemoryBytes = isShared ? CommandBytes : Math.Max(array.Length, writtenBytes) };
        var isFirst = isShared && CollectionsMarshal.GetValueRefOrAddDefault(_shared, array, out _)++ == 0;
        _bytes += block.MemoryBytes + (isFirst ? array.Length : 0);
        return block;
    }

    private void DropOldest()
    {
        _size = Math.Min(Math.Max(_size, BytesMin), BytesMax);
        while (_bytes > _size && _committed.TryDequeue(out var oldest))
        {
            _bytes -= oldest.MemoryBytes;
            if (oldest.Bytes is { Length: >= SharedBytesMin } array && _shared.ContainsKey(array) && --_shared[array] == 0)
            {
                _shared.Remove(array);
                _bytes -= array.Length;
            }

            oldest.Drop();
        }
    }
}
