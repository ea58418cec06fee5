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
/// <param name="measure">Returns the current capacity in bytes.</param>
/// <param name="timeout">How long a call waits for memory.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Receives a warning about shortages.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no handle, and calls can outlive the node.")]
internal sealed partial class ClientMemory(Func<long> measure, TimeSpan timeout, TimeProvider time, ILogger logger)
{
    /// <summary>Less data is a part of the memory of its call, and is not counted.</summary>
    public const int LargeBytesMin = 16 << 10;

    /// <summary>The memory of a connection with TLS, which is mostly outside of the heap. Without TLS, it is half as much.</summary>
    public const int SecuredConnectionBytes = 32 << 10;

    /// <summary>A call without progress for this time is aborted if others need its memory.</summary>
    public static readonly TimeSpan StallTime = TimeSpan.FromSeconds(5);

    private const int MeasureIntervalMilliseconds = 100;
    private const int WarningIntervalMilliseconds = 60_000;

    /// <summary>The load that <see cref="HasRoom"/> never refuses. It is enough for the largest put.</summary>
    private const int UncheckedBytesMax = 8 << 20;

    private const int HeapDelaysMax = 4;

    /// <summary>The part of the capacity that sessions can take before the limits of all other uses are calculated.</summary>
    private const int SessionsPercentMax = 70;

    private static readonly TimeSpan StallCheckInterval = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<Reservation, CallMemory> _holders = new();
    private readonly SemaphoreSlim _turn = new(1);
    private TaskCompletionSource? _returned;
    private long _capacity;
    private long _measureAt;
    private long _warnAt;
    private long _openBytes;
    private long _sessionBytes;
    private long _dataBytes;
    private long _bufferedBytes;

    /// <summary>Gets a last check under load. It gets the reserved data and the growth, and returns whether they fit.</summary>
    public Func<long, long, bool>? HasRoom { get; init; }

    /// <summary>Gets the same check for a large log entry, which stays in memory after its call.</summary>
    public Func<long, long, bool>? TryAddEntry { get; init; }

    public TimeProvider Time => time;

    public ClientConnections Connections { get; } = new(time);

    public long UsedBytes => OpenAndSessionBytes + Volatile.Read(ref _dataBytes);

    /// <summary>Gets the size of the buffers in connections. It overlaps with the reservations.</summary>
    public long BufferedBytes => Volatile.Read(ref _bufferedBytes);

    public long Capacity
    {
        get
        {
            var now = Environment.TickCount64;
            if (now >= Volatile.Read(ref _measureAt))
            {
                Volatile.Write(ref _capacity, measure());
                Volatile.Write(ref _measureAt, now + MeasureIntervalMilliseconds);
            }

            return Volatile.Read(ref _capacity);
        }
    }

    /// <summary>Gets a value that indicates whether so many streams are open that their buffers must be small.</summary>
    public bool IsCrowded => OpenAndSessionBytes > Capacity / 16;

    private long OpenAndSessionBytes => Volatile.Read(ref _openBytes) + Volatile.Read(ref _sessionBytes);

    /// <summary>Gets what sessions leave. Calls must still work if the capacity has shrunk since the sessions began.</summary>
    private long SharedCapacity => Math.Max(Capacity - Volatile.Read(ref _sessionBytes), Capacity / 8);

    /// <summary>Returns the size of all open things, or of all data, up to which a use is admitted.</summary>
    public long LimitOf(MemoryUse use) => use switch
    {
        MemoryUse.Watch => SharedCapacity / 100 * 60,
        MemoryUse.Lock => SharedCapacity / 100 * 67,
        MemoryUse.Stream => SharedCapacity / 100 * 75,
        MemoryUse.Call => SharedCapacity / 100 * 85,
        MemoryUse.Result => Math.Max(0, SharedCapacity - Volatile.Read(ref _openBytes)) / 100 * 70,
        MemoryUse.Message => Math.Max(0, SharedCapacity - Volatile.Read(ref _openBytes)) / 100 * 85,
        _ => long.MaxValue,
    };

    /// <summary>Takes memory until <see cref="Return"/> is called, or returns false.</summary>
    /// <param name="use">What it is for.</param>
    /// <param name="bytes">The size.</param>
    /// <param name="spared">The memory that must stay available for the same use.</param>
    public bool TryTake(MemoryUse use, long bytes, long spared = 0)
    {
        while (!TryTakeFree(use, bytes, spared))
        {
            // Data always have a part of their own, and wait for each other.
            if (use >= MemoryUse.Copy)
            {
                return false;
            }

            if (!Connections.TryCloseIdle(SharedCapacity / SecuredConnectionBytes))
            {
                // Another thread may have just closed some.
                return TryTakeFree(use, bytes, spared);
            }
        }

        return true;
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
        try
        {
            await _turn.WaitAsync(late.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            throw new RefusedException(Refusals.TooManyRequests);
        }

        try
        {
            var checksAlone = 0;
            while (!late.IsCancellationRequested)
            {
                var returned = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                Interlocked.Exchange(ref _returned, returned);
                if (reservation.TryResize(Math.Min(bytes, LimitOf(MemoryUse.Result))))
                {
                    return;
                }

                // If no other call has data, the heap itself has no room. A client that reads pages can then ask for less.
                checksAlone = Volatile.Read(ref _dataBytes) <= ownBytes ? checksAlone + 1 : 0;
                if (checksAlone > HeapDelaysMax)
                {
                    throw new RefusedException(MemoryRefusals.ResponseTooLarge);
                }

                await returned.Task.WaitAsync(StallCheckInterval, time, late.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            throw new RefusedException(Refusals.TooManyRequests);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>
    /// Delays a large write while the heap has no room for its log entry. It does not refuse it, because only writes start the flush that
    /// frees the log.
    /// </summary>
    public async ValueTask WaitForEntryAsync(long bytes)
    {
        for (var i = 0; i < HeapDelaysMax && TryAddEntry?.Invoke(Volatile.Read(ref _dataBytes), bytes) == false; i++)
        {
            ReportShortage();
            await Task.Delay(StallCheckInterval, time).ConfigureAwait(false);
        }
    }

    /// <summary>Logs that memory was not available, at most once a minute.</summary>
    public void ReportShortage()
    {
        var (now, due) = (Environment.TickCount64, Volatile.Read(ref _warnAt));
        if (now >= due && Interlocked.CompareExchange(ref _warnAt, now + WarningIntervalMilliseconds, due) == due)
        {
            LogShortage(logger, Capacity, OpenAndSessionBytes, Volatile.Read(ref _dataBytes));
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

    private bool TryTakeFree(MemoryUse use, long bytes, long spared)
    {
        var limit = LimitOf(use) - spared;
        if (use < MemoryUse.Copy)
        {
            // Calls can exceed the capacity a little, so that data and watches together do not lock them out.
            var shared = SharedCapacity;
            limit = Math.Min(limit, shared - Volatile.Read(ref _dataBytes) + (use == MemoryUse.Watch ? 0 : shared / 16));
        }

        if (HasRoom is not null && !FitsHeap(use, bytes, limit, spared))
        {
            return false;
        }

        ref var used = ref use >= MemoryUse.Result ? ref _dataBytes : ref _openBytes;
        for (var seen = Volatile.Read(ref used); bytes <= limit - seen; seen = Volatile.Read(ref used))
        {
            if (Interlocked.CompareExchange(ref used, seen + bytes, seen) == seen)
            {
                HeapTrimmer.Current?.OnAllocating(bytes);
                return true;
            }
        }

        return false;
    }

    /// <summary>Applies <see cref="HasRoom"/> to much data, to many watches, and to a connection with many calls.</summary>
    private bool FitsHeap(MemoryUse use, long bytes, long limit, long spared)
    {
        var (open, data) = (Volatile.Read(ref _openBytes), Volatile.Read(ref _dataBytes));
        var all = bytes + (use >= MemoryUse.Result ? data : open);
        var load = use is <= MemoryUse.Lock or >= MemoryUse.Result ? all : 2 * spared;
        return load <= UncheckedBytesMax || (all <= limit && HasRoom!(data, bytes));
    }

    [LoggerMessage(8402, LogLevel.Warning,
        "delaying or refusing clients for lack of memory: of {Capacity} bytes, connections and watches take {OpenBytes}, and large "
        + "messages {DataBytes}. Look for leaked watches and reads without a limit, or give the member more memory")]
    private static partial void LogShortage(ILogger logger, long capacity, long openBytes, long dataBytes);
}
