namespace Coordination.Proxy;

/// <summary>
/// Derives the health of one instance from its probes. Several failures in a row make it unhealthy, and one success makes it healthy again.
/// If it fails again soon, it needs two successes in a row, then four, then eight, so that an unstable instance stays out. The first probe
/// counts immediately. Any thread.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="failures">The number of failures that make the instance unhealthy.</param>
/// <param name="successes">The least number of successes that make it healthy again.</param>
internal sealed class ProbeStreak(TimeProvider time, int failures = ProbeStreak.FailuresDefault, int successes = 1)
{
    public const int FailuresDefault = 2;
    public const int SuccessesMax = 8;

    /// <summary>An instance that was healthy for this time needs one success again.</summary>
    public static readonly TimeSpan Settled = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private bool? _isHealthy;
    private bool _hasBeenOut;
    private int _row;
    private int _successesNeeded = 1;
    private long _changedAt = time.GetTimestamp();

    /// <summary>Gets a value that indicates whether the instance is healthy; null until a probe has ended.</summary>
    public bool? IsHealthy => _isHealthy;

    /// <summary>Counts a probe.</summary>
    /// <param name="isHealthy">Whether it succeeded.</param>
    /// <param name="isReported">Whether other proxies report the instance; then one failure is enough.</param>
    /// <returns>The new health of the instance; null if it did not change.</returns>
    public bool? Count(bool isHealthy, bool isReported)
    {
        lock (_lock)
        {
            if (isHealthy == _isHealthy)
            {
                _row = 0;
                return null;
            }

            var needed = _isHealthy is null ? 1 : isHealthy ? Math.Max(successes, _successesNeeded) : isReported ? 1 : failures;
            if (++_row < needed)
            {
                return null;
            }

            if (!isHealthy && _isHealthy is true)
            {
                _successesNeeded = time.GetElapsedTime(_changedAt) < Settled && _hasBeenOut
                    ? Math.Min(_successesNeeded * 2, SuccessesMax)
                    : 1;
                _hasBeenOut = true;
            }

            (_isHealthy, _row, _changedAt) = (isHealthy, 0, time.GetTimestamp());
            return isHealthy;
        }
    }
}
