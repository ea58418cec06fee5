namespace Coordination.Recipes;

/// <summary>
/// What one caller has observed of one instance: latency, pending requests and failures. An instance that is clearly worse than another
/// is <i>avoided</i>: it gets only trial requests, and one good response ends that. With stronger evidence it is <i>ejected</i> for a time.
/// It has no clock: callers pass a monotonic time. Thread-safe; comparisons take no lock, and tolerate a concurrent update.
/// </summary>
internal sealed class InstanceState
{
    /// <summary>An avoided instance gets a trial after this many requests of its service.</summary>
    public const int TrialRequests = 500;

    /// <summary>With little traffic, it gets one after this many requests and <see cref="TrialInterval"/>.</summary>
    public const int TrialRequestsMin = 20;

    public static readonly TimeSpan TrialInterval = TimeSpan.FromSeconds(10);
    public static readonly TimeSpan EjectionMin = TimeSpan.FromSeconds(5);
    public static readonly TimeSpan EjectionMax = TimeSpan.FromMinutes(1);

    /// <summary>One slow or failed request can be the request's fault, so only this many in a row count against the instance.</summary>
    private const int Streak = 3;

    /// <summary>The least number of consecutive errors and hangs for an ejection.</summary>
    private const int EjectionStreak = 5;

    /// <summary>The same while the other instances get no requests, for example because they are in another zone.</summary>
    private const int LoneEjectionStreak = 20;

    /// <summary>The number of requests without any response after which an instance loses its precedence over failing ones.</summary>
    private const int StalledRequests = 20;

    // The highest probabilities that a streak of failures is a coincidence.
    private const double AvoidanceChance = 1e-4;
    private const double EjectionChance = 1e-9;

    /// <summary>Instances whose costs differ by less than this factor get requests by their weights.</summary>
    private const double Tolerance = 2;

    /// <summary>Added to each latency, so that jitter among fast instances decides nothing.</summary>
    private static readonly TimeSpan LatencyFloor = TimeSpan.FromMilliseconds(5);

    /// <summary>A streak of cancellations after this time is a hang, for callers whose timeout is too short for a single one.</summary>
    private static readonly TimeSpan ShortHangMin = TimeSpan.FromMilliseconds(900);

    private readonly Lock _lock = new();
    private (long Last, long Second, long Third) _latencyTicks;
    private int _pending;
    private (TimeSpan At, long Completed) _lastBegin;
    private TimeSpan _lastServedBegin;
    private int _clientErrors;
    private int _shortHangs;

    /// <summary>Whether a pause of the caller may have caused the last outcome.</summary>
    private bool _isInDoubt;

    // The requests that have begun since the last outcome, and when they became a streak.
    private int _silentRequests;
    private TimeSpan _silentSince;

    // Consecutive failures, and the service's figures before the first one.
    private long _failures;
    private int _outages;
    private (long Served, long Failed, double Rate) _beforeFailures;
    private bool _isFailing;
    private CallOutcome _lastFailure;

    private int _ejections;
    private TimeSpan _ejectedUntil = TimeSpan.MinValue;

    /// <summary>Gets the number of requests that have no outcome yet.</summary>
    public int Pending => Volatile.Read(ref _pending);

    /// <summary>Gets the outcome that caused the last ejection.</summary>
    public CallOutcome EjectionCause { get; private set; }

    public bool IsEjected(TimeSpan now) => now < _ejectedUntil;

    /// <summary>Returns whether the instance is ejected, or was recently and has not served a request since.</summary>
    public bool IsUnhealthy(TimeSpan now) => IsEjected(now) || (_ejections > 0 && now < _ejectedUntil + EjectionMax);

    /// <summary>Returns whether a request that was drawn for this instance should go to another one.</summary>
    /// <param name="other">The other instance.</param>
    /// <param name="weightRatio">The weight of the other instance, divided by that of this one.</param>
    /// <param name="service">Their service.</param>
    /// <param name="now">The time.</param>
    public bool IsWorseThan(InstanceState other, double weightRatio, ServiceTraffic service, TimeSpan now)
    {
        var load = (1 + (Pending * Math.Min(1, weightRatio))) / (1 + (other.Pending / Math.Max(1, weightRatio)));
        if (HasBacklogOf(other) || other.HasBacklogOf(this))
        {
            return load > 1;
        }

        var skipped = service.Completed - _lastBegin.Completed;
        var isTrial = skipped >= TrialRequests || (skipped >= TrialRequestsMin && now - _lastBegin.At >= TrialInterval);
        if (_isFailing != other._isFailing && !(_isFailing ? other.IsStalledLike(this) : IsStalledLike(other)))
        {
            // One trial at a time, unless the last one has become an idle subscription.
            return _isFailing && !(isTrial && (_silentRequests == 0 || now - _lastBegin.At >= EjectionMax));
        }

        var (own, others) = (GetLatency(now), other.GetLatency(now));
        if (other._clientErrors >= Streak && _clientErrors < Streak)
        {
            // An instance that refuses everything is fast and idle. Only a hang is worse.
            (others, load) = (GetCompletedLatency(), 1);
        }

        var slowness = others == TimeSpan.Zero ? 1 : (own + LatencyFloor) / (others + LatencyFloor);
        return (isTrial ? Math.Min(1, slowness) : slowness) * load > Tolerance;
    }

    /// <summary>Counts a request as pending until <see cref="End"/>.</summary>
    public void Begin(ServiceTraffic service, TimeSpan now)
    {
        service.Observe(now);
        lock (_lock)
        {
            _pending++;
            _lastBegin = (now, service.Completed);
            _silentSince = ++_silentRequests == Streak ? now : _silentSince;
        }
    }

    /// <summary>Records that a response has begun whose body decides the outcome.</summary>
    public void BeginBody()
    {
        if (_outages > 0)
        {
            lock (_lock)
            {
                _outages = 0;
            }
        }
    }

    /// <summary>Ends a pending request, and records its latency. Returns the outcome for <see cref="Count"/>.</summary>
    /// <param name="outcome">The outcome.</param>
    /// <param name="service">The service.</param>
    /// <param name="began">The time of <see cref="Begin"/>.</param>
    /// <param name="waited">The time until the response began or the attempt failed; null if it says nothing.</param>
    /// <param name="now">The time.</param>
    public CallOutcome End(CallOutcome outcome, ServiceTraffic service, TimeSpan began, TimeSpan? waited, TimeSpan now)
    {
        service.Observe(now);
        lock (_lock)
        {
            // If the instance has served a later request, the wait was this request's own, as in a long poll.
            outcome = outcome is CallOutcome.Hung or CallOutcome.Abandoned && _lastServedBegin > began ? CallOutcome.Unknown : outcome;
            _lastServedBegin = outcome.IsServed() && began > _lastServedBegin ? began : _lastServedBegin;
            var isShortHang = outcome == CallOutcome.Abandoned && waited >= ShortHangMin && waited < ServiceTraffic.HangMin;
            _shortHangs = outcome.IsServed() ? 0 : Math.Min(_shortHangs + (isShortHang ? 1 : 0), Streak);
            outcome = isShortHang && _shortHangs == Streak ? CallOutcome.Hung : outcome;
            _pending--;
            _isInDoubt = service.WasQuietAfter(began);
            _clientErrors = outcome == CallOutcome.ClientError ? Math.Min(_clientErrors + 1, Streak) : 0;
            _silentRequests = outcome.IsServed() || outcome == CallOutcome.ServerError ? 0 : Math.Min(_silentRequests, _pending);

            // A quick failure or cancellation must not make the instance look fast.
            if (waited is { } latency && (outcome.IsServed() || (outcome != CallOutcome.Unknown && latency > GetCompletedLatency())))
            {
                _latencyTicks = (Math.Max(1, latency.Ticks), _latencyTicks.Last, _latencyTicks.Second);
            }

            return outcome;
        }
    }

    /// <summary>Records an outcome. Returns for how long it ejects the instance; null if it does not.</summary>
    public TimeSpan? Count(CallOutcome outcome, EjectionRule rule, ServiceTraffic service, TimeSpan now)
    {
        if (outcome.IsServed())
        {
            service.Count(isFailed: false);
            ClearFailures();
        }

        if (!outcome.IsFailure())
        {
            return null;
        }

        var (outages, isOutlier) = CountFailure(outcome, service);
        return rule.Outages > 0 && !IsEjected(now)
            && (outcome.IsOutage() ? outages >= rule.Outages || _ejections > 0 : isOutlier && CanTakeOver(rule.Peers, now))
            ? Eject(outcome, now)
            : null;
    }

    /// <summary>Takes back an attempt without a response, unless the instance is already failing.</summary>
    public void RetractOutage()
    {
        lock (_lock)
        {
            if (_outages > 0 && !_isFailing)
            {
                (_outages, _failures) = (_outages - 1, _failures - 1);
            }
        }
    }

    /// <summary>Forgets all observations, because another process has the instance's id now. Pending requests still end.</summary>
    public void Reset()
    {
        ClearFailures();
        lock (_lock)
        {
            (_latencyTicks, _silentRequests, _ejectedUntil) = (default, 0, TimeSpan.MinValue);
        }
    }

    /// <summary>Overload also causes errors, so they eject an instance only if at least half of all instances serve.</summary>
    private static bool CanTakeOver(IEnumerable<InstanceState>? peers, TimeSpan now) =>
        peers?.Sum(peer => peer._isFailing || peer.IsEjected(now) ? -1 : 1) > 0;

    /// <summary>
    /// A pause of the caller makes good instances look unresponsive. If the remaining one then stops responding, it must not get all
    /// requests until they time out, so their costs decide.
    /// </summary>
    private bool IsStalledLike(InstanceState failing) =>
        _silentRequests >= StalledRequests && failing._lastFailure != CallOutcome.ServerError && failing.Pending == 0;

    /// <summary>
    /// A pause makes busy instances look slow, and ends with a burst of requests. They must not all go to an
    /// instance that was idle, because nothing shows that it is still alive.
    /// </summary>
    private bool HasBacklogOf(InstanceState paused) =>
        _silentRequests >= StalledRequests && paused._isInDoubt && paused._ejections + _ejections == 0;

    /// <summary>Returns the shortest of the last latencies; zero until there are enough.</summary>
    private TimeSpan GetCompletedLatency() => new(Math.Min(_latencyTicks.Last, Math.Min(_latencyTicks.Second, _latencyTicks.Third)));

    /// <summary>Includes the age of unanswered requests, so that a hang shows before any of them ends.</summary>
    private TimeSpan GetLatency(TimeSpan now) =>
        new(Math.Max(GetCompletedLatency().Ticks, _silentRequests >= Streak ? (now - _silentSince).Ticks : 0));

    private void ClearFailures()
    {
        if (Volatile.Read(ref _failures) > 0)
        {
            lock (_lock)
            {
                (_failures, _outages, _ejections, _isFailing) = (0, 0, 0, false);
            }
        }
    }

    private (int Outages, bool IsOutlier) CountFailure(CallOutcome outcome, ServiceTraffic service)
    {
        lock (_lock)
        {
            _beforeFailures = _failures++ == 0 ? (service.Served, service.Failed, service.FailureRate) : _beforeFailures;
            service.Count(isFailed: true);
            _lastFailure = outcome;
            _outages = outcome.IsOutage() ? _outages + 1 : outcome == CallOutcome.ServerError ? 0 : _outages;
            _isFailing |= _failures >= Streak && Math.Pow(_beforeFailures.Rate, _failures) < AvoidanceChance;
            return (_outages, _isFailing && _failures >= EjectionStreak && IsOutlierLocked(service));
        }
    }

    /// <summary>
    /// Fisher's exact test: if all instances were alike, how probable is it that this one got only failures, out of all outcomes since its
    /// first failure? So a broken database or a bad request, which fail everywhere, eject nothing.
    /// </summary>
    private bool IsOutlierLocked(ServiceTraffic service)
    {
        const int FactorsMax = 100;
        var (served, failed) = (service.Served - _beforeFailures.Served, service.Failed - _beforeFailures.Failed);
        if (served == 0)
        {
            return failed == _failures && _failures >= LoneEjectionStreak;
        }

        var chance = 1.0;
        for (var drawn = 0; drawn < Math.Min(_failures, FactorsMax); drawn++)
        {
            chance *= (double)(failed - drawn) / (failed + served - drawn);
        }

        return chance < EjectionChance;
    }

    private TimeSpan? Eject(CallOutcome cause, TimeSpan now)
    {
        lock (_lock)
        {
            // Another request has ejected or cleared the instance in the meantime.
            if (IsEjected(now) || _failures == 0)
            {
                return null;
            }

            var length = Backoff.GetLimit(EjectionMin, EjectionMax, _ejections++);
            (_ejectedUntil, _isFailing, EjectionCause) = (now + length, true, cause);
            return length;
        }
    }
}
