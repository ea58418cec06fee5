using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Coordination.Partitioning.Requests;
using Coordination.Replication.Hosting;
using Microsoft.Extensions.Logging;

namespace Coordination.Partitioning.Memory;

/// <summary>
/// The memory that a member has for its clients: what keys, logs and caches leave of the heap. Open things (connections, calls, watches)
/// and data (large requests and responses) are counted separately. Neither can take everything, so small requests still succeed when
/// one of them is at its limit. Both share what sessions leave, and idle connections are closed before anything is refused. Thread-safe.
/// </summary>
/// <param name="measure">Gets the reserved bytes, and returns the current capacity.</param>
/// <param name="timeout">How long a call waits for memory.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Receives a warning about shortages.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no handle, and calls can outlive the node.")]
internal sealed partial class ClientMemory(Func<long, long> measure, TimeSpan timeout, TimeProvider time, ILogger logger)
{
    /// <summary>Less data is a part of the memory of its call, and is not counted.</summary>
    public const int LargeBytesMin = 16 << 10;

    /// <summary>The memory of a connection with TLS, which is mostly outside of the heap. Without TLS, it is half as much.</summary>
    public const int SecuredConnectionBytes = 32 << 10;

    /// <summary>A call without progress for this time is aborted if others need its memory.</summary>
    public static readonly TimeSpan StallTime = TimeSpan.FromSeconds(5);

    private const int MeasureIntervalMilliseconds = 100;
    private const int WarningIntervalMilliseconds = 60_000;

    private const int HeapDelaysMax = 4;

    /// <summary>The part of the capacity that sessions can take before the limits of all other uses are calculated.</summary>
    private const int SessionsPercentMax = 70;

    /// <summary>Below the heap's limit for reservations, so that spare streams do not displace them.</summary>
    private const int SparePercentMax = 60;

    /// <summary>Above that limit, so that refusals come before the end of a connection.</summary>
    private const int UnfinishedPercentMax = 80;

    /// <summary>Ending the calls of a connection takes memory too, so it must begin earlier if they have the whole capacity.</summary>
    private const int ExcessPercentMax = 72;

    private static readonly TimeSpan StallCheckInterval = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<Reservation, CallMemory> _holders = new();
    private readonly SemaphoreSlim _turn = new(1);
    private readonly UnfinishedRequests _unfinished = new(time);
    private readonly long[] _warnAt = new long[(int)Shortage.Heap + 1];
    private TaskCompletionSource? _returned;
    private long _capacity;
    private long _measureAt;
    private long _openBytes;
    private long _sessionBytes;
    private long _dataBytes;
    private long _bufferedBytes;
    private long _spareStreamBytes;
    private bool _isRequestWaiting;

    /// <summary>The data that calls hold while they wait for more.</summary>
    private long _waitingBytes;

    /// <summary>Gets a last check under load, which returns whether the measured heap has room for a claim.</summary>
    public Func<MemoryLevels, Claim, bool>? HasRoom { get; init; }

    /// <summary>Gets the same check for a large log entry, which stays in memory after its call.</summary>
    public Func<MemoryLevels, long, bool>? TryAddEntry { get; init; }

    /// <summary>Gets the same check for a stream that stays in memory after its call, up to a percentage of the heap.</summary>
    public Func<MemoryLevels, long, int, bool>? TryAddStream { get; init; }

    public TimeProvider Time => time;

    public ClientConnections Connections { get; } = new(time);

    public Http2Connections Http2Connections { get; } = new(time);

    public long UsedBytes => OpenAndSessionBytes + Volatile.Read(ref _dataBytes);

    /// <summary>Gets the size of the buffers in connections. It overlaps with the reservations.</summary>
    public long BufferedBytes => Volatile.Read(ref _bufferedBytes);

    /// <summary>Gets the size of the HTTP/2 streams that connections have without a call. It is not reserved.</summary>
    public long SpareStreamBytes => Volatile.Read(ref _spareStreamBytes);

    public long Capacity
    {
        get
        {
            var now = Environment.TickCount64;
            if (now >= Volatile.Read(ref _measureAt))
            {
                Volatile.Write(ref _capacity, measure(UsedBytes));
                Volatile.Write(ref _measureAt, now + MeasureIntervalMilliseconds);
            }

            return Volatile.Read(ref _capacity);
        }
    }

    /// <summary>Gets a value that indicates whether so many streams are open that their buffers must be small.</summary>
    public bool IsCrowded => OpenAndSessionBytes > Capacity / 16;

    private long OpenAndSessionBytes => Volatile.Read(ref _openBytes) + Volatile.Read(ref _sessionBytes);

    private MemoryLevels Levels =>
        new(Capacity, Volatile.Read(ref _sessionBytes), Volatile.Read(ref _openBytes), Volatile.Read(ref _dataBytes));

    /// <inheritdoc cref="MemoryLevels.LimitOf"/>
    public long LimitOf(MemoryUse use) => Levels.LimitOf(use);

    /// <summary>Takes memory until <see cref="Return"/> is called, or returns why it is not available.</summary>
    public Shortage Take(in Claim claim)
    {
        while (true)
        {
            // Large messages wait for each other, which needs no connection to be closed.
            var shortage = TakeFree(claim);
            if (shortage == Shortage.None || (claim.IsData && shortage != Shortage.Open))
            {
                return shortage;
            }

            if (!Connections.TryCloseIdle(Levels.Shared / SecuredConnectionBytes))
            {
                // Another thread may have just closed some.
                return TakeFree(claim);
            }
        }
    }

    /// <summary>Counts open things as a session until <see cref="EndSession"/>, or returns false and leaves them as they are.</summary>
    public bool TryBeginSession(long bytes)
    {
        if (Interlocked.Add(ref _sessionBytes, bytes) > Capacity / 100 * SessionsPercentMax)
        {
            Interlocked.Add(ref _sessionBytes, -bytes);
            return false;
        }

        Interlocked.Add(ref _openBytes, -bytes);
        return true;
    }

    public void EndSession(long bytes)
    {
        Interlocked.Add(ref _openBytes, bytes);
        Interlocked.Add(ref _sessionBytes, -bytes);
    }

    public void AddBuffered(long bytes) => Interlocked.Add(ref _bufferedBytes, bytes);

    public void AddSpareStreams(long bytes) => Interlocked.Add(ref _spareStreamBytes, bytes);

    public void Return(MemoryUse use, long bytes)
    {
        Interlocked.Add(ref use >= MemoryUse.Result ? ref _dataBytes : ref _openBytes, -bytes);
        if (use >= MemoryUse.Result)
        {
            Interlocked.Exchange(ref _returned, null)?.SetResult();
        }
    }

    /// <summary>Waits in FIFO order until a reservation has a size, or the largest possible one.</summary>
    /// <param name="reservation">The reservation.</param>
    /// <param name="bytes">The size.</param>
    /// <param name="ownBytes">The other data of the waiting call, such as its request.</param>
    /// <exception cref="RefusedException">The memory was not available in time.</exception>
    public async Task WaitAsync(Reservation reservation, long bytes, long ownBytes = 0)
    {
        using var late = new CancellationTokenSource(timeout, time);
        Interlocked.Add(ref _waitingBytes, ownBytes);
        try
        {
            await _turn.WaitAsync(late.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            Interlocked.Add(ref _waitingBytes, -ownBytes);
            throw Refuse(MemoryUse.Result, Shortage.Data);
        }

        try
        {
            var (checksAlone, shortage) = (0, Shortage.Data);
            while (!late.IsCancellationRequested)
            {
                var returned = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                Interlocked.Exchange(ref _returned, returned);
                var (data, waiting) = (Volatile.Read(ref _dataBytes), Volatile.Read(ref _waitingBytes));
                shortage = reservation.Resize(Math.Min(bytes, LimitOf(MemoryUse.Result)));
                if (shortage == Shortage.None)
                {
                    return;
                }

                // If the calls behind this one have all other data, none would ever be returned.
                if (data > ownBytes && data <= waiting)
                {
                    break;
                }

                // If no other call has data, the heap itself has no room. A client that reads pages can then ask for less.
                checksAlone = data <= ownBytes ? checksAlone + 1 : 0;
                if (checksAlone > HeapDelaysMax)
                {
                    throw new RefusedException(MemoryRefusals.ResponseTooLargeNow(shortage));
                }

                await returned.Task.WaitAsync(StallCheckInterval, time, late.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            throw Refuse(MemoryUse.Result, shortage);
        }
        finally
        {
            Interlocked.Add(ref _waitingBytes, -ownBytes);
            _turn.Release();
        }
    }

    /// <summary>Counts the stream of an unfinished request. Returns false if there are many, and the heap is full.</summary>
    public bool CanKeepStream(long bytes)
    {
        var count = _unfinished.Add();
        var percent = UsedBytes + (count * bytes) > Capacity ? ExcessPercentMax : UnfinishedPercentMax;
        return count <= UnfinishedRequests.HarmlessMax || TryAddStream?.Invoke(Levels, bytes, percent) != false;
    }

    /// <summary>Returns whether the heap is empty enough for a spare stream beyond their share.</summary>
    public bool HasRoomForSpareStream(long bytes) => TryAddStream?.Invoke(Levels, bytes, SparePercentMax) == true;

    /// <summary>
    /// Delays a large write while the heap has no room for its log entry. It does not refuse it, because only writes start the flush that
    /// frees the log.
    /// </summary>
    public async ValueTask WaitForEntryAsync(long bytes)
    {
        for (var i = 0; i < HeapDelaysMax && TryAddEntry?.Invoke(Levels, bytes) == false; i++)
        {
            Report(Shortage.Heap);
            await Task.Delay(StallCheckInterval, time).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Repeats the reservation of a large request for which the heap had no room. That can be garbage until the next collection is due.
    /// Only one request waits, so a burst is refused quickly, but not completely.
    /// </summary>
    public async ValueTask<Shortage> WaitForHeapAsync(Reservation request, long bytes)
    {
        var shortage = Shortage.Heap;
        if (Interlocked.Exchange(ref _isRequestWaiting, true))
        {
            return shortage;
        }

        try
        {
            for (var i = 0; i < HeapDelaysMax && shortage == Shortage.Heap; i++)
            {
                await Task.Delay(StallCheckInterval, time).ConfigureAwait(false);
                shortage = request.Resize(bytes);
            }

            return shortage;
        }
        finally
        {
            Volatile.Write(ref _isRequestWaiting, false);
        }
    }

    /// <summary>Logs a shortage, and returns the exception for the refused call.</summary>
    public RefusedException Refuse(MemoryUse use, Shortage shortage) => new(Explain(use, shortage));

    /// <summary>Logs a shortage, and returns its refusal.</summary>
    public Refusal Explain(MemoryUse use, Shortage shortage)
    {
        Report(shortage);
        return MemoryRefusals.Of(use, shortage);
    }

    /// <summary>
    /// Returns the refusal of a result above the current limit. A read stops at that limit, so its full size is unknown. Other clients
    /// count as the cause only if they have lowered the limit by a quarter.
    /// </summary>
    public Refusal ExplainOversized(long bytes) => bytes > (Levels with { Open = 0 }).LimitOf(MemoryUse.Result) / 4 * 3
        ? MemoryRefusals.ResponseTooLarge
        : MemoryRefusals.ResponseTooLargeNow(Shortage.Open);

    /// <summary>Logs that a client is affected, at most once a minute for each cause. An oversized message is no shortage.</summary>
    public void Report(Shortage shortage)
    {
        ref var warnAt = ref _warnAt[(int)shortage];
        var (now, due) = (Environment.TickCount64, Volatile.Read(ref warnAt));
        if (shortage > Shortage.TooLarge && now >= due
            && Interlocked.CompareExchange(ref warnAt, now + WarningIntervalMilliseconds, due) == due)
        {
            LogShortage(logger, MemoryRefusals.CauseOf(shortage), Capacity, OpenAndSessionBytes, Volatile.Read(ref _dataBytes));
        }
    }

    /// <summary>Records that a call holds data.</summary>
    public void AddHolder(Reservation reservation, CallMemory call) => _holders[reservation] = call;

    public void RemoveHolder(Reservation reservation) => _holders.TryRemove(reservation, out _);

    /// <summary>Aborts the stalled calls with the most data, until they hold a number of bytes together.</summary>
    public void AbortStalled(long bytes)
    {
        foreach (var (held, call) in _holders.Where(static each => each.Value.IsStalled).OrderByDescending(static each => each.Key.Bytes))
        {
            bytes -= held.Bytes;
            RemoveHolder(held);
            call.Abort();
            if (bytes <= 0)
            {
                return;
            }
        }
    }

    private Shortage TakeFree(in Claim claim)
    {
        var levels = Levels;
        var shortage = levels.Decide(claim);
        if (shortage == Shortage.None && HasRoom is not null && levels.NeedsHeapCheck(claim) && !HasRoom(levels, claim))
        {
            return Shortage.Heap;
        }

        while (shortage == Shortage.None)
        {
            var seen = claim.IsData ? levels.Data : levels.Open;
            if (Interlocked.CompareExchange(ref claim.IsData ? ref _dataBytes : ref _openBytes, seen + claim.Bytes, seen) == seen)
            {
                HeapTrimmer.Current?.OnAllocating(claim.Bytes);
                break;
            }

            levels = Levels;
            shortage = levels.Decide(claim);
        }

        return shortage;
    }

    [LoggerMessage(8402, LogLevel.Warning,
        "delaying or refusing clients for lack of memory: {Cause}. Of {Capacity} bytes, connections and watches take {OpenBytes}, and "
        + "large messages {DataBytes}. Look for leaked watches, reads without a limit and bursts of calls, "
        + "or give the member more memory")]
    private static partial void LogShortage(ILogger logger, string cause, long capacity, long openBytes, long dataBytes);
}
