using Coordination.Partitioning.Requests;

namespace Coordination.Partitioning.Memory;

/// <summary>
/// The <see cref="ClientMemory"/> of one call. The code that receives the call creates it, and disposes it after the response was sent. It
/// flows with the execution context, because recipes reach the store through the client library. Thread-safe.
/// </summary>
/// <param name="memory">The memory of the member.</param>
/// <param name="copies">How many times a loaded value is in memory until it is sent, which depends on the encoding.</param>
internal class CallMemory(ClientMemory memory, int copies) : IDisposable
{
    /// <summary>The copies of a response that is encoded as a whole, and then passed to a connection.</summary>
    public const int BufferedCopies = 3;

    private const long Working = long.MinValue;

    private static readonly AsyncLocal<CallMemory?> Flow = new();

    private Reservation? _request;
    private Reservation? _results;
    private Reservation? _response;
    private long _resultBytes;
    private long _dataBytes;
    private long _progressAt = Working;
    private int _isDisposed;

    /// <summary>Gets the call that the current code works for; null for the member's own work.</summary>
    public static CallMemory? Current => Flow.Value is { IsDisposed: false } call ? call : null;

    public ClientMemory Memory => memory;

    public int Copies => copies;

    public virtual Priority Priority => Priority.Normal;

    /// <summary>Gets a value that indicates whether the call waits for memory instead of being refused immediately.</summary>
    public bool CanWait { get; init; } = true;

    /// <summary>Gets the memory for the results that were loaded since <see cref="ReuseResults"/>.</summary>
    public long ResultBytes => Volatile.Read(ref _resultBytes);

    /// <summary>Gets a value that indicates whether the call has waited for its client, or for an event, for too long.</summary>
    public bool IsStalled =>
        Volatile.Read(ref _progressAt) is not Working and var at && memory.Time.GetElapsedTime(at) >= ClientMemory.StallTime;

    /// <summary>Gets the memory that the call must leave to other connections when it opens something.</summary>
    public virtual long SparedBytes => 0;

    /// <summary>Gets the memory that it must leave to other applications when it holds a large message.</summary>
    public virtual long SparedDataBytes => 0;

    /// <summary>Gets a value that indicates whether the call's connection buffers too much unread data.</summary>
    public virtual bool HasBacklog => false;

    protected bool IsDisposed => Volatile.Read(ref _isDisposed) != 0;

    /// <summary>Makes this the <see cref="Current"/> call until the calling async method returns.</summary>
    public void Enter() => Flow.Value = this;

    /// <summary>Sets the memory of the current request message.</summary>
    /// <exception cref="RefusedException">It is not available.</exception>
    public void HoldRequest(long bytes)
    {
        if (Resize(ref _request, MemoryUse.Message, bytes) is not Shortage.None and var shortage)
        {
            throw memory.Refuse(MemoryUse.Message, shortage);
        }
    }

    /// <summary>Does the same as <see cref="HoldRequest"/>, but can wait for a garbage collection.</summary>
    /// <exception cref="RefusedException">The memory is not available.</exception>
    public async ValueTask HoldOrWaitAsync(long bytes)
    {
        var shortage = Resize(ref _request, MemoryUse.Message, bytes);
        if (shortage == Shortage.Heap)
        {
            shortage = await memory.WaitForHeapAsync(Get(ref _request, MemoryUse.Message), bytes).ConfigureAwait(false);
        }

        if (shortage != Shortage.None)
        {
            throw memory.Refuse(MemoryUse.Message, shortage);
        }
    }

    /// <summary>Adds memory for a result, or returns false.</summary>
    public bool TryTake(long bytes) => AddResult(bytes) == Shortage.None;

    /// <summary>Adds memory for a result that is loaded already, and so cannot wait.</summary>
    /// <exception cref="RefusedException">It is not available.</exception>
    public void Take(long bytes)
    {
        if (AddResult(bytes) is not Shortage.None and var shortage)
        {
            // A response that is too large is sent in parts or read in pages, so the operator needs no warning.
            var refusal = FindRefusal(bytes) ?? Refusals.Overloaded(MemoryRefusals.CauseOf(shortage));
            memory.Report(refusal == MemoryRefusals.ResponseTooLarge ? Shortage.TooLarge : shortage);
            throw new RefusedException(refusal);
        }
    }

    /// <summary>Adds memory for a result, and waits for it if necessary.</summary>
    /// <exception cref="RefusedException">It is not available.</exception>
    public async ValueTask TakeAsync(long bytes)
    {
        if (TryTake(bytes))
        {
            return;
        }

        if (CanWait && FindRefusal(bytes) is null)
        {
            var results = Get(ref _results, MemoryUse.Result);
            results.Clear();
            await memory.WaitAsync(results, ResultBytes + bytes, Volatile.Read(ref _dataBytes)).ConfigureAwait(false);
        }

        Take(bytes);
    }

    /// <summary>Returns the memory of a result that was discarded.</summary>
    public void Return(long bytes)
    {
        if (bytes > 0)
        {
            var left = Interlocked.Add(ref _resultBytes, -bytes);
            _results?.TryResize(left);
        }
    }

    /// <summary>Lets the next result use the memory of the earlier ones, which the call does not collect.</summary>
    public void ReuseResults() => Volatile.Write(ref _resultBytes, 0);

    /// <summary>Ensures that the call holds at least the memory of an existing response.</summary>
    /// <exception cref="RefusedException">It is not available.</exception>
    public void HoldResponse(long bytes)
    {
        var missing = bytes - Volatile.Read(ref _dataBytes);
        if (missing > 0 && Resize(ref _response, MemoryUse.Message, (_response?.Bytes ?? 0) + missing) is not Shortage.None and var cause)
        {
            memory.Report(cause);
            throw new RefusedException(MemoryRefusals.ResponseDropped);
        }
    }

    /// <summary>Ensures that the call holds a buffer in addition to its decoded results, which take up to half of their memory.</summary>
    /// <exception cref="RefusedException">It is not available.</exception>
    public void HoldBuffer(long bytes) => HoldResponse(((_results?.Bytes ?? 0) / 2) + bytes);

    /// <summary>Returns the memory of a response after it was sent.</summary>
    public void OnSent()
    {
        ReuseResults();
        _results?.Clear();
        _response?.Clear();
    }

    /// <summary>Notes that the call has made progress, and now waits for its client or for an event.</summary>
    public void OnWaiting() => Volatile.Write(ref _progressAt, memory.Time.GetTimestamp());

    /// <summary>Notes that the call waits only for this member.</summary>
    public void OnWorking() => Volatile.Write(ref _progressAt, Working);

    /// <summary>Reserves the memory of something that waits for events. The caller disposes it.</summary>
    /// <param name="bytes">The size.</param>
    /// <param name="priorityMax">Limits the call's priority. The highest is kept for the locks of sessions that exist already.</param>
    /// <exception cref="RefusedException">It is not available.</exception>
    public Reservation OpenWatch(long bytes, Priority priorityMax = Priority.High)
    {
        OnWaiting();
        var watch = new Reservation(memory, MemoryUse.Watch, this, Priority < priorityMax ? Priority : priorityMax);
        return watch.Require(bytes) is { } refusal ? throw new RefusedException(refusal) : watch;
    }

    /// <summary>Called when one of the call's reservations has changed its size.</summary>
    public virtual void OnReserved(bool isData, long growth)
    {
        if (isData)
        {
            Interlocked.Add(ref _dataBytes, growth);
            if (Volatile.Read(ref _progressAt) != Working)
            {
                OnWaiting();
            }
        }
    }

    /// <summary>Ends the call, if it has a client that can stall it.</summary>
    public virtual void Abort()
    {
    }

    /// <inheritdoc/>
    public virtual void Dispose()
    {
        Interlocked.Exchange(ref _isDisposed, 1);
        _request?.Dispose();
        _results?.Dispose();
        _response?.Dispose();
    }

    /// <summary>Returns why waiting would not help. Calls that hold results would wait for each other.</summary>
    private Refusal? FindRefusal(long bytes) =>
        ResultBytes + bytes > memory.LimitOf(MemoryUse.Result) ? memory.ExplainOversized(ResultBytes + bytes)
        : ResultBytes >= ClientMemory.LargeBytesMin ? MemoryRefusals.Busy
        : null;

    private Shortage AddResult(long bytes)
    {
        var all = Interlocked.Add(ref _resultBytes, bytes);
        var shortage = all <= (_results?.Bytes ?? 0) ? Shortage.None : Resize(ref _results, MemoryUse.Result, all);
        if (shortage != Shortage.None)
        {
            Interlocked.Add(ref _resultBytes, -bytes);
        }

        return shortage;
    }

    private Shortage Resize(ref Reservation? reservation, MemoryUse use, long bytes) =>
        reservation is null && bytes < ClientMemory.LargeBytesMin ? Shortage.None : Get(ref reservation, use).Resize(bytes);

    private Reservation Get(ref Reservation? reservation, MemoryUse use)
    {
        if (reservation is null)
        {
            Interlocked.CompareExchange(ref reservation, new Reservation(memory, use, this), null);
        }

        // A recipe can continue after its call has ended.
        if (IsDisposed)
        {
            reservation.Dispose();
        }

        return reservation;
    }
}
