using Coordination.Silo.Partitions;

namespace Coordination.Server.Keeping;

/// <summary>
/// Runs the turns of a <see cref="ReplicaKeeper"/>, one at a time and at least once after each wake-up. The replica's grain runs them on
/// its scheduler. Without a grain, or if the grain does not begin a turn in time, the thread pool does. Thread-safe.
/// </summary>
/// <remarks>
/// A turn can be queued in both places. The first thread that arrives takes it, and the second finds nothing to do.
/// </remarks>
internal sealed class TurnSchedule : IDisposable
{
    /// <summary>The time for which a turn waits for the grain.</summary>
    public static readonly TimeSpan GrainTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The pause between calls of a grain that does not take over.</summary>
    public static readonly TimeSpan CallPause = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Func<TimeSpan?> _turn;
    private readonly Func<Task?> _callGrain;
    private readonly Action _ended;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private IReplicaOwner? _owner;
    private long? _calledAt;
    private long _queuedAt;
    private bool _isWanted;
    private bool _isRunning;
    private bool _hasRun;
    private bool _hasEnded;

    /// <param name="turn">
    /// A turn, which must neither block nor throw. It returns the time until the next turn, <see cref="Timeout.InfiniteTimeSpan"/> to wait
    /// for a wake-up, or null to end the schedule.
    /// </param>
    /// <param name="callGrain">Calls the grain, which then calls <see cref="TryAttach"/>. Returns null without a silo.</param>
    /// <param name="ended">Called when a turn has ended the schedule.</param>
    /// <param name="time">The clock.</param>
    public TurnSchedule(Func<TimeSpan?> turn, Func<Task?> callGrain, Action ended, TimeProvider time)
    {
        _turn = turn;
        _callGrain = callGrain;
        _ended = ended;
        _time = time;
        _timer = time.CreateTimer(_ => OnTimer(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Gets the grain that runs the turns; null while the node does.</summary>
    public IReplicaOwner? Owner => Volatile.Read(ref _owner);

    /// <summary>Requests a turn. Returns false if the schedule has ended.</summary>
    public bool TryWake()
    {
        lock (_gate)
        {
            if (_hasEnded || _isWanted)
            {
                return !_hasEnded;
            }

            (_isWanted, _queuedAt) = (true, _time.GetTimestamp());
            if (_isRunning)
            {
                return true;
            }
        }

        Queue();
        return true;
    }

    /// <summary>Gives the turns to a grain, beginning with one now. Returns false if the schedule has ended.</summary>
    public bool TryAttach(IReplicaOwner owner)
    {
        lock (_gate)
        {
            if (_hasEnded)
            {
                return false;
            }

            (_owner, _calledAt, _isWanted, _queuedAt) = (owner, null, true, _time.GetTimestamp());
        }

        Queue();
        return true;
    }

    /// <summary>Takes the turns back from a grain, unless another activation has them by now.</summary>
    public void Detach(IReplicaOwner owner)
    {
        lock (_gate)
        {
            if (_owner != owner || _hasEnded)
            {
                return;
            }

            (_owner, _isWanted, _queuedAt) = (null, true, _time.GetTimestamp());
        }

        Queue();
    }

    /// <summary>Ends the schedule. A turn that has begun still runs to its end.</summary>
    public void Dispose()
    {
        IReplicaOwner? owner;
        lock (_gate)
        {
            (owner, _owner, _hasEnded) = (_owner, null, true);
        }

        _timer.Dispose();
        owner?.Release();
    }

    private void Queue()
    {
        _timer.Change(GrainTimeout, Timeout.InfiniteTimeSpan);
        try
        {
            if (Owner is { } owner)
            {
                owner.Post(Run);
            }
            else if (TryCallGrainAsync() is { } call && !Volatile.Read(ref _hasRun))
            {
                // The first turn waits for the grain, so that the grain creates its replica.
                _ = RunIfRefusedAsync(call);
            }
            else
            {
                _ = Task.Run(Run);
            }
        }
        catch (Exception)
        {
            // The silo has stopped, or an allocation has failed. The timer runs the turn instead.
        }
    }

    private Task? TryCallGrainAsync()
    {
        lock (_gate)
        {
            if (_hasEnded || (_calledAt is { } calledAt && _time.GetElapsedTime(calledAt) < CallPause))
            {
                return null;
            }
        }

        var call = _callGrain();
        lock (_gate)
        {
            _calledAt = call is null || _owner is not null ? null : _time.GetTimestamp();
        }

        return call;
    }

    private async Task RunIfRefusedAsync(Task call)
    {
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        if (Owner is null)
        {
            Run();
        }
    }

    /// <summary>The timer measures the wait of a queued turn, and otherwise the time until the next turn.</summary>
    private void OnTimer()
    {
        TimeSpan? left = null;
        lock (_gate)
        {
            if (_isWanted && !_isRunning)
            {
                left = GrainTimeout - _time.GetElapsedTime(_queuedAt);
                _owner = left > TimeSpan.Zero ? _owner : null;
            }
        }

        if (left is null)
        {
            TryWake();
        }
        else if (left > TimeSpan.Zero)
        {
            SetTimer(left.Value);
        }
        else
        {
            // Without an owner, this also calls the grain, which takes over again when its scheduler continues.
            Volatile.Write(ref _hasRun, true);
            Queue();
        }
    }

    private void Run()
    {
        lock (_gate)
        {
            if (!_isWanted || _isRunning || _hasEnded)
            {
                return;
            }

            (_isWanted, _isRunning, _hasRun) = (false, true, true);
        }

        var next = _turn();
        SetTimer(next ?? Timeout.InfiniteTimeSpan);
        bool isWanted;
        lock (_gate)
        {
            (isWanted, _isRunning, _queuedAt) = (_isWanted, false, _time.GetTimestamp());
            _hasEnded |= next is null && !isWanted;
        }

        if (isWanted)
        {
            Queue();
        }
        else if (next is null)
        {
            Dispose();
            _ended();
        }
    }

    /// <summary>Rounds up, because a timer takes a fraction of a millisecond for no wait.</summary>
    private void SetTimer(TimeSpan due) =>
        _timer.Change(TimeSpan.FromMilliseconds(Math.Ceiling(due.TotalMilliseconds)), Timeout.InfiniteTimeSpan);
}
