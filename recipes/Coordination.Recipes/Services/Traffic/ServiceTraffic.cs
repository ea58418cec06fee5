namespace Coordination.Recipes;

/// <summary>What is normal for a service, as one caller sees it. Instances are compared with it. Thread-safe.</summary>
internal sealed class ServiceTraffic
{
    /// <summary>The shortest wait that can be a hang.</summary>
    public static readonly TimeSpan HangMin = TimeSpan.FromSeconds(3);

    /// <summary>The time for which a slow success is remembered.</summary>
    public static readonly TimeSpan SlowMemory = TimeSpan.FromMinutes(5);

    /// <summary>The approximate number of recent outcomes in <see cref="FailureRate"/>.</summary>
    private const double RateSamples = 100;

    /// <summary>The number of abandoned attempts without any success after which a slow success no longer excuses them.</summary>
    private const int AbandonedMax = 10;

    private long _served;
    private long _failed;
    private long _lastEventTicks;
    private long _quietUntilTicks;
    private volatile float _failureRate;
    private volatile SlowSuccess? _slowest;
    private volatile Silence? _silence;

    public long Served => Volatile.Read(ref _served);

    public long Failed => Volatile.Read(ref _failed);

    public long Completed => Served + Failed;

    /// <summary>Gets the moving average of failures, from 0 to 1. Concurrent updates can lose a sample.</summary>
    public double FailureRate => _failureRate;

    /// <summary>
    /// Returns the final outcome of an attempt. Callers also cancel long polls, so an abandoned attempt has hung only if it waited longer
    /// than the service's recent successes. The wait of a subscription says nothing.
    /// </summary>
    public CallOutcome Judge(CallOutcome outcome, bool isSubscription, TimeSpan waited, TimeSpan now)
    {
        if (isSubscription || waited < HangMin)
        {
            return isSubscription && outcome == CallOutcome.Abandoned ? CallOutcome.Unknown : outcome;
        }

        var normal = _slowest is { } slowest && now - slowest.At < SlowMemory ? slowest.Waited : TimeSpan.Zero;

        // Long polls of equal length differ by jitter, and must renew the memory.
        if (outcome.IsServed() && waited > normal * 0.9)
        {
            _slowest = new SlowSuccess(waited > normal ? waited : normal, now);
        }

        return outcome == CallOutcome.Abandoned && (waited > normal || IsSilent(normal, now)) ? CallOutcome.Hung : outcome;
    }

    /// <summary>Records that a request begins or ends.</summary>
    public void Observe(TimeSpan now)
    {
        if (now.Ticks - Volatile.Read(ref _lastEventTicks) >= HangMin.Ticks)
        {
            Volatile.Write(ref _quietUntilTicks, now.Ticks);
        }

        Volatile.Write(ref _lastEventTicks, now.Ticks);
    }

    /// <summary>Returns whether nothing happened for a long time during a request, as in a pause of the caller.</summary>
    public bool WasQuietAfter(TimeSpan began) => began.Ticks < Volatile.Read(ref _quietUntilTicks);

    public void Count(bool isFailed)
    {
        Interlocked.Increment(ref isFailed ? ref _failed : ref _served);
        if (isFailed || _failureRate > 1e-6)
        {
            _failureRate += (float)(((isFailed ? 1 : 0) - _failureRate) / RateSamples);
        }
    }

    /// <summary>Counts an abandoned attempt. Returns whether the service has served nothing for longer than a slow success takes.</summary>
    private bool IsSilent(TimeSpan normal, TimeSpan now)
    {
        var silence = _silence is { } last && last.Served == Served ? last with { Abandoned = last.Abandoned + 1 } : new(Served, now, 1);
        _silence = silence;
        return silence.Abandoned >= AbandonedMax && now - silence.Since > normal;
    }

    private sealed record Silence(long Served, TimeSpan Since, long Abandoned);

    private sealed record SlowSuccess(TimeSpan Waited, TimeSpan At);
}
