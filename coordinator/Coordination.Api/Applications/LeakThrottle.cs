namespace Coordination.Api.Applications;

/// <summary>
/// Slows down an application that leaks leases, streams or watches in a loop, so that other applications keep their CPU time. An
/// application below a tenth of its budget never waits. A larger budget raises the rate in proportion. Thread-safe.
/// </summary>
/// <param name="budgetMin">Smaller budgets are treated like this one.</param>
/// <param name="perSecond">The rate with that budget.</param>
/// <param name="time">The clock.</param>
internal sealed class LeakThrottle(long budgetMin, int perSecond, TimeProvider time)
{
    private readonly Pacer _pacer = new(burst: TimeSpan.FromMilliseconds(10), waitMax: TimeSpan.FromMilliseconds(100), time);

    /// <summary>Delays a request. If too many wait, it starts immediately, because all clients reconnect after a member fails.</summary>
    /// <param name="used">The part of the budget that is in use.</param>
    /// <param name="budget">The budget; null if the application has none.</param>
    public Task WaitAsync(long used, long? budget)
    {
        var limit = Math.Max(budget ?? long.MaxValue, budgetMin);
        return used >= limit / 10 && _pacer.TryReserve(TimeSpan.FromSeconds(budgetMin) / limit / perSecond) is { } wait
            ? Task.Delay(wait, time)
            : Task.CompletedTask;
    }
}
