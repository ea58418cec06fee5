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

    private long _served;
    private long _failed;
    private volatile float _failureRate;
    private volatile SlowSuccess? _slowest;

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

        return outcome == CallOutcome.Abandoned && waited > normal ? CallOutcome.Hung : outcome;
    }

    public void Count(bool isFailed)
    {
        Interlocked.Increment(ref isFailed ? ref _failed : ref _served);
        if (isFailed || _failureRate > 1e-6)
        {
            _failureRate += (float)(((isFailed ? 1 : 0) - _failureRate) / RateSamples);
        }
    }

    private sealed record SlowSuccess(TimeSpan Waited, TimeSpan At);
}
