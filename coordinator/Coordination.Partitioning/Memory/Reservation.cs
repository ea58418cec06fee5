namespace Coordination.Partitioning.Memory;

/// <summary>A part of the <see cref="ClientMemory"/> that can grow and shrink until it is disposed. Thread-safe.</summary>
/// <param name="memory">The memory of the member.</param>
/// <param name="use">What it is for.</param>
/// <param name="call">The call that it belongs to; null for none.</param>
internal sealed class Reservation(ClientMemory memory, MemoryUse use, CallMemory? call = null) : IDisposable
{
    private readonly Lock _lock = new();
    private long _bytes;
    private bool _isDisposed;

    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Sets the size, or returns false if the memory is not available. Does nothing after the disposal.</summary>
    public bool TryResize(long bytes)
    {
        var isData = use >= MemoryUse.Result;
        bytes = isData && bytes < ClientMemory.LargeBytesMin ? 0 : bytes;
        lock (_lock)
        {
            if (_isDisposed || bytes == _bytes || TryResizeLocked(bytes, isData))
            {
                return true;
            }
        }

        memory.ReportShortage();
        if (isData && bytes <= memory.LimitOf(use))
        {
            memory.AbortStalled(bytes);
        }

        return false;
    }

    public void Clear() => TryResize(0);

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_lock)
        {
            Clear();
            _isDisposed = true;
        }
    }

    private bool TryResizeLocked(long bytes, bool isData)
    {
        var growth = bytes - _bytes;
        if (growth < 0)
        {
            memory.Return(use, -growth);
        }
        else if (!memory.TryTake(use, growth, (isData ? call?.SparedDataBytes : call?.SparedBytes) ?? 0))
        {
            return false;
        }

        Volatile.Write(ref _bytes, bytes);
        call?.OnReserved(isData, growth);
        if (isData && bytes == 0)
        {
            memory.RemoveHolder(this);
        }
        else if (isData && call is not null)
        {
            memory.AddHolder(this, call);
        }

        return true;
    }
}
