using Coordination.Partitioning.Memory;

namespace Coordination.Api.Admission;

/// <summary>
/// Estimates the spare HTTP/2 streams of one connection: those without a call. Kestrel creates a stream long before its call is admitted,
/// and keeps it for reuse afterwards. While the member has too many, the connection must do with those that it has: its reader
/// begins streams in short turns, and further calls are refused. Thread-safe.
/// </summary>
internal sealed class ConnectionStreams(ClientMemory memory) : IDisposable
{
    /// <summary>The size of Kestrel's pool for each connection.</summary>
    private const int SpareMax = 100;

    /// <summary>The part of the unreserved memory for the spare streams of all connections.</summary>
    private const int FreePart = 3;

    /// <summary>The part of that for streams beyond the pool. They are counted only until their calls start, and exist longer.</summary>
    private const int LongTurnsPart = 8;

    /// <summary>The calls that a connection can add in one period, even if the member has too many spare streams.</summary>
    private const int QuietCallsMax = 2;

    /// <summary>A short call passes the thread pool's FIFO queue this often: to start, to be sent, and to free its stream.</summary>
    private const int RoundsPerTurn = 4;

    /// <summary>How long Kestrel keeps an unused stream.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private long _periodAt = memory.Time.GetTimestamp();
    private int _calls;
    private int _callsBeforePeriod;

    /// <summary>The streams whose calls have not started.</summary>
    private int _begun;

    /// <summary>The most streams at a time, in this period and in the one before.</summary>
    private (int Now, int Before) _peaks;

    private long _countedBytes;
    private bool _isDisposed;

    /// <summary>Gets a value that indicates whether a stream waits for the next turn. For the reader.</summary>
    public bool IsTurnOver { get; private set; }

    private int Spare => Math.Min(SpareMax, Math.Max(_peaks.Now, _peaks.Before) - _calls);

    private long BytesMax => Math.Max(memory.Capacity - memory.UsedBytes, memory.Capacity / 4) / FreePart;

    /// <summary>Begins a stream, or ends the turn. The first one always begins, so other connections cannot stop this one.</summary>
    public bool TryBeginStream()
    {
        lock (_lock)
        {
            IsTurnOver = IsTurnOver
                || (_begun > 0 && _begun >= Spare && memory.SpareStreamBytes > BytesMax / (_begun < SpareMax ? 1 : LongTurnsPart));
            _begun += IsTurnOver ? 0 : 1;
            Count();
            return !IsTurnOver;
        }
    }

    /// <summary>Waits until the calls of the last turn have started, and the refused ones have freed their streams.</summary>
    public async Task WaitForTurnAsync()
    {
        for (var i = 0; i < RoundsPerTurn; i++)
        {
            await Task.Yield();
        }

        // Headers that have begun no call by now were invalid, or were trailers.
        lock (_lock)
        {
            (_begun, IsTurnOver) = (0, false);
            Count();
        }
    }

    /// <summary>Forgets the streams that Kestrel has released. Called by its heartbeat, every second.</summary>
    public void Expire()
    {
        if (memory.Time.GetElapsedTime(_periodAt) >= Period)
        {
            lock (_lock)
            {
                (_periodAt, _peaks, _callsBeforePeriod) = (memory.Time.GetTimestamp(), (0, _peaks.Now), _calls);
                Count();
            }
        }
    }

    /// <summary>Counts a call until <see cref="EndCall"/>, even one that must be refused.</summary>
    /// <returns>False if the call would leave another spare stream, and none fits.</returns>
    public bool BeginCall(Priority priority)
    {
        lock (_lock)
        {
            var isRefused = priority != Priority.Urgent && _calls >= _callsBeforePeriod + QuietCallsMax && Spare <= 1
                && memory.SpareStreamBytes > BytesMax && !memory.HasRoomForSpareStream(Cost.SpareStreamBytes);
            (_calls, _begun) = (_calls + 1, Math.Max(0, _begun - 1));
            Count();
            return !isRefused;
        }
    }

    public void EndCall()
    {
        lock (_lock)
        {
            _calls--;
            Count();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            Count();
        }
    }

    /// <summary>One spare stream is a part of the connection's own memory.</summary>
    private void Count()
    {
        _peaks.Now = Math.Max(_peaks.Now, _calls + _begun);
        var bytes = _isDisposed ? 0 : Math.Max(0, Math.Max(Spare, _begun) - 1L) * Cost.SpareStreamBytes;
        if (bytes != _countedBytes)
        {
            memory.AddSpareStreams(bytes - _countedBytes);
            _countedBytes = bytes;
        }
    }
}
