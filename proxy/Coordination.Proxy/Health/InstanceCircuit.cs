namespace Coordination.Proxy;

/// <summary>
/// The circuit breaker of one instance. It opens when too many requests in its window have failed. After the break, one request is sent as
/// a trial. If it succeeds, the circuit closes. If it fails, the next break is twice as long, up to <see cref="TimeMax"/>. A longer first
/// break does not grow. If a trial takes longer than the first break, another request becomes a trial too. Times are monotonic. Any thread.
/// </summary>
/// <param name="policy">The settings.</param>
/// <param name="time">The clock.</param>
/// <param name="onOpened">Called each time the circuit opens.</param>
internal sealed class InstanceCircuit(BreakerPolicy policy, TimeProvider time, Action onOpened)
{
    public static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(1);

    /// <summary>The window slides in this many steps.</summary>
    private const int Slices = 10;

    private readonly Lock _lock = new();
    private readonly long _begin = time.GetTimestamp();
    private OutcomeWindow _window = new(Slices - 1);
    private long _slice;
    private volatile bool _isClosed = true;

    /// <summary>
    /// The number of the current period, which ends when the circuit opens or closes. Results of requests from earlier periods are ignored.
    /// </summary>
    private int _period;
    private int _failedTrials;
    private long _breakBegin;
    private TimeSpan _break;

    public BreakerPolicy Policy => policy;

    /// <summary>Gets a value that indicates whether requests are rejected now.</summary>
    public bool IsOpen
    {
        get
        {
            if (_isClosed)
            {
                return false;
            }

            lock (_lock)
            {
                return IsBreakLocked();
            }
        }
    }

    /// <summary>Admits a request, whose result must be reported; returns null if the circuit is open.</summary>
    public int? TryEnter()
    {
        lock (_lock)
        {
            if (IsBreakLocked())
            {
                return null;
            }

            if (!_isClosed)
            {
                BreakLocked(policy.Time);
            }

            return _period;
        }
    }

    /// <summary>Reports the result of a request as soon as it is known.</summary>
    /// <param name="period">The value that <see cref="TryEnter"/> returned.</param>
    /// <param name="isFailed">Whether it failed; null if it says nothing about the instance.</param>
    public void Report(int period, bool? isFailed)
    {
        lock (_lock)
        {
            if (period != _period || !(_isClosed ? IsTooMuchLocked(isFailed) : IsTrialFailedLocked(isFailed)))
            {
                return;
            }
        }

        onOpened();
    }

    /// <summary>Runs a request whose result is known when it ends.</summary>
    /// <param name="attempt">The request; returns true if it failed.</param>
    /// <param name="state">Passed to the request.</param>
    /// <returns>False if the circuit is open and no request was made.</returns>
    public async ValueTask<bool> TryAsync<T>(Func<T, Task<bool>> attempt, T state)
    {
        if (TryEnter() is not { } period)
        {
            return false;
        }

        bool? isFailed = null;
        try
        {
            isFailed = await attempt(state);
            return true;
        }
        finally
        {
            Report(period, isFailed);
        }
    }

    private bool IsBreakLocked() => !_isClosed && time.GetElapsedTime(_breakBegin) < _break;

    private void BreakLocked(TimeSpan length) => (_breakBegin, _break) = (time.GetTimestamp(), length);

    /// <summary>Counts a request while the circuit is closed, and opens the circuit if too many have failed.</summary>
    private bool IsTooMuchLocked(bool? isFailed)
    {
        if (isFailed is not { } failed)
        {
            return false;
        }

        SlideLocked();
        _window.Count(failed ? CallOutcome.ServerError : CallOutcome.Success);
        var counts = failed ? OutcomeCounts.Sum(_window.Slices).Add(_window.Current) : null;
        if (counts is null || counts.Requests < policy.Requests || counts.Errors < policy.Failures * counts.Requests)
        {
            return false;
        }

        _failedTrials = 0;
        OpenLocked();
        return true;
    }

    private void SlideLocked()
    {
        var now = (long)(time.GetElapsedTime(_begin) / policy.Window * Slices);
        for (_slice = Math.Max(_slice, now - Slices); _slice < now; _slice++)
        {
            _window.EndSlice();
        }
    }

    /// <summary>Closes the circuit after a successful trial, and starts the next break after a failed one.</summary>
    private bool IsTrialFailedLocked(bool? isFailed)
    {
        switch (isFailed)
        {
            case true:
                _failedTrials++;
                OpenLocked();
                return true;
            case false:
                _period++;
                _window = new OutcomeWindow(Slices - 1);
                _isClosed = true;
                return false;
            default:
                // The trial has no result, for example because the client cancelled it: the next request is the trial.
                _break = TimeSpan.Zero;
                return false;
        }
    }

    private void OpenLocked()
    {
        BreakLocked(Backoff.GetLimit(policy.Time, policy.Time > TimeMax ? policy.Time : TimeMax, _failedTrials));
        _period++;
        _isClosed = false;
    }
}
