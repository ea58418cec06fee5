using System.Runtime.InteropServices;

namespace Coordination.Storage.State.RocksDb;

/// <summary>
/// Writes that are committed atomically. Each store reuses one batch for all commits, so its memory is allocated once. Not thread-safe.
/// </summary>
internal sealed unsafe class RocksDbWriteBatch : SafeHandle
{
    /// <summary>The size of keys and values after which the memory of a batch is freed instead of reused.</summary>
    private const long ReusedBytesMax = 512 << 10;

    private readonly nint[] _families;
    private long _bytes;

    public RocksDbWriteBatch(nint[] families)
        : base(0, ownsHandle: true)
    {
        _families = families;
        SetHandle(RocksDbNative.CreateBatch());
    }

    public override bool IsInvalid => handle == 0;

    public void Put(ColumnFamily family, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        _bytes += key.Length + value.Length;
        fixed (byte* keyStart = key)
        fixed (byte* valueStart = value)
        {
            RocksDbNative.PutInBatch(handle, _families[(int)family], keyStart, (nuint)key.Length, valueStart, (nuint)value.Length);
        }
    }

    public void Delete(ColumnFamily family, ReadOnlySpan<byte> key)
    {
        fixed (byte* keyStart = key)
        {
            RocksDbNative.DeleteInBatch(handle, _families[(int)family], keyStart, (nuint)key.Length);
        }
    }

    /// <summary>Deletes the keys from <paramref name="first"/> to before <paramref name="end"/>.</summary>
    public void DeleteRange(ColumnFamily family, ReadOnlySpan<byte> first, ReadOnlySpan<byte> end)
    {
        fixed (byte* firstStart = first)
        fixed (byte* endStart = end)
        {
            RocksDbNative.DeleteRangeInBatch(handle, _families[(int)family], firstStart, (nuint)first.Length, endStart, (nuint)end.Length);
        }
    }

    public void Clear()
    {
        if (_bytes > ReusedBytesMax)
        {
            var large = handle;
            SetHandle(RocksDbNative.CreateBatch());
            RocksDbNative.DestroyBatch(large);
        }

        _bytes = 0;
        RocksDbNative.ClearBatch(handle);
    }

    protected override bool ReleaseHandle()
    {
        RocksDbNative.DestroyBatch(handle);
        return true;
    }
}
