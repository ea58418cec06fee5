namespace Coordination.Benchmarks.Locks;

/// <summary>The result of one run of a workload.</summary>
/// <param name="Rate">The repetitions of all callers per second.</param>
/// <param name="P99Milliseconds">The 99th percentile of a repetition's duration.</param>
/// <param name="Servers">What the servers needed per repetition.</param>
/// <param name="Callers">What the callers' processes needed per repetition.</param>
internal sealed record LockFigure(double Rate, double P99Milliseconds, LockCost Servers, LockCost Callers);

/// <summary>The counters of some processes together. A counter that they lack is 0.</summary>
internal readonly record struct LockCost(double CpuSeconds, double AllocatedBytes = 0, double PoolItems = 0, double LogEntries = 0)
{
    public static LockCost operator -(LockCost a, LockCost b) =>
        new(a.CpuSeconds - b.CpuSeconds, a.AllocatedBytes - b.AllocatedBytes, a.PoolItems - b.PoolItems, a.LogEntries - b.LogEntries);

    public static LockCost operator /(LockCost cost, int count) =>
        new(cost.CpuSeconds / count, cost.AllocatedBytes / count, cost.PoolItems / count, cost.LogEntries / count);
}
