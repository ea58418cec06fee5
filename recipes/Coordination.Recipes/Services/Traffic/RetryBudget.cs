namespace Coordination.Recipes;

/// <summary>
/// Limits the retries of a service, because retries would make an overload worse. Retries may be a share of all requests, plus a minimum
/// for each second for services with few requests. Unused retries are saved for <see cref="Window"/>. Any thread.
/// </summary>
internal sealed class RetryBudget(double share, double perSecondMin, TimeProvider time)
{
    /// <summary>The share of a service's requests that may be retried.</summary>
    public const double Share = 0.2;
    public const double PerSecond = 10;

    /// <summary>How long unused retries are saved.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private double _balance = perSecondMin * Window.TotalSeconds;
    private long _at = time.GetTimestamp();

    /// <summary>Counts a request, which adds its share of a retry.</summary>
    public void Deposit()
    {
        lock (_lock)
        {
            EarnLocked();
            _balance += share;
        }
    }

    /// <summary>Takes a retry; false if none is left.</summary>
    public bool TryWithdraw()
    {
        lock (_lock)
        {
            EarnLocked();
            if (_balance < 1)
            {
                return false;
            }

            _balance--;
            return true;
        }
    }

    /// <summary>
    /// Adds the retries for the elapsed time and removes expired ones: the difference from the resting balance decays exponentially.
    /// </summary>
    private void EarnLocked()
    {
        var now = time.GetTimestamp();
        var passed = time.GetElapsedTime(_at, now).TotalSeconds;
        _at = now;
        var kept = Math.Exp(-passed / Window.TotalSeconds);
        var resting = perSecondMin * Window.TotalSeconds;
        _balance = resting + ((_balance - resting) * kept);
    }
}
