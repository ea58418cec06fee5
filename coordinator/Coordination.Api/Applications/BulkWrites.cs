using Coordination.Partitioning.Requests;

namespace Coordination.Api.Applications;

/// <summary>
/// Spreads the large writes of one application on this member over time. All writes share one log, so a burst would delay the locks of
/// other applications. Thread-safe.
/// </summary>
internal sealed class BulkWrites(TimeProvider time)
{
    /// <summary>Writes with only smaller puts never wait.</summary>
    public const int BytesMin = 16 << 10;

    private const long BytesPerSecondMin = 2 << 20;

    /// <summary>The time in which an application may use up its budget <c>history</c>.</summary>
    private const int BudgetSeconds = 64;

    private readonly Pacer _pacer = new(burst: TimeSpan.FromMilliseconds(50), waitMax: TimeSpan.FromSeconds(2), time);

    /// <summary>Delays a write to keep the rate limit. The delay depends only on the size of earlier writes.</summary>
    /// <param name="bytes">The size of the write.</param>
    /// <param name="historyBytes">The budget <c>history</c>.</param>
    /// <exception cref="RefusedException">The wait would be too long.</exception>
    public Task WaitAsync(long bytes, long historyBytes)
    {
        var duration = TimeSpan.FromSeconds((double)bytes / Math.Max(BytesPerSecondMin, historyBytes / BudgetSeconds));
        return _pacer.TryReserve(duration) is { } delay
            ? Task.Delay(delay, time)
            : throw new RefusedException(Refusals.Overloaded("the application writes faster than its budget 'history' allows"));
    }
}
