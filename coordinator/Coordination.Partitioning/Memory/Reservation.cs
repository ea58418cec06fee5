using Coordination.Partitioning.Requests;

namespace Coordination.Partitioning.Memory;

/// <summary>A part of the <see cref="ClientMemory"/> that can grow and shrink until it is disposed. Thread-safe.</summary>
/// <param name="memory">The memory of the member.</param>
/// <param name="use">What it is for.</param>
/// <param name="call">The call that it belongs to; null for none.</param>
/// <param name="priority">Its priority.</param>
internal sealed class Reservation(ClientMemory memory, MemoryUse use, CallMemory? call = null, Priority priority = Priority.Normal)
    : IDisposable
{
    private readonly Lock _lock = new();
    private long _bytes;
    private bool _isDisposed;

    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Sets the size, or returns why the memory is not available. Does nothing after the disposal.</summary>
    public Shortage Resize(long bytes)
    {
        var isData = use >= MemoryUse.Result;
        bytes = isData && bytes < ClientMemory.LargeBytesMin ? 0 : bytes;
        Shortage shortage;
        lock (_lock)
        {
            shortage = _isDisposed || bytes == _bytes ? Shortage.None : ResizeLocked(bytes, isData);
        }

        if (isData && shortage is Shortage.Data or Shortage.Share or Shortage.Heap)
        {
            memory.AbortStalled(bytes);
        }

        return shortage;
    }

    /// <summary>Sets the size for a caller that can continue without the memory, so nothing is logged.</summary>
    public bool TryResize(long bytes) => Resize(bytes) == Shortage.None;

    /// <summary>Sets the size for a caller that needs the memory. Returns the refusal if it is not available.</summary>
    public Refusal? Require(long bytes) => Resize(bytes) is not Shortage.None and var shortage ? memory.Explain(use, shortage) : null;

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

    private Shortage ResizeLocked(long bytes, bool isData)
    {
        var growth = bytes - _bytes;
        var spared = (isData ? call?.SparedDataBytes : call?.SparedBytes) ?? 0;
        if (growth < 0)
        {
            memory.Return(use, -growth);
        }
        else if (memory.Take(new Claim(use, growth, priority, spared, _bytes)) is not Shortage.None and var shortage)
        {
            return shortage;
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

        return Shortage.None;
    }
}
