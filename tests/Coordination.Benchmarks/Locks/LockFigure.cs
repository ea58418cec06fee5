namespace Coordination.Benchmarks.Locks;

/// <summary>The result of a workload.</summary>
/// <param name="Count">The number of repetitions of all callers.</param>
/// <param name="Seconds">The length of the measurement.</param>
/// <param name="LongestMilliseconds">The duration of the slowest repetition.</param>
/// <param name="ServerCpuSeconds">The processor time of the servers.</param>
/// <param name="CallerCpuSeconds">The processor time of the callers' processes.</param>
internal readonly record struct LockFigure(
    long Count, double Seconds, double LongestMilliseconds, double ServerCpuSeconds, double CallerCpuSeconds)
{
    public double Rate => Count / Seconds;

    public static LockFigure operator +(LockFigure left, LockFigure right) => new(
        left.Count + right.Count, left.Seconds + right.Seconds, Math.Max(left.LongestMilliseconds, right.LongestMilliseconds),
        left.ServerCpuSeconds + right.ServerCpuSeconds, left.CallerCpuSeconds + right.CallerCpuSeconds);

    public string FormatRate() => FormattableString.Invariant($"{Rate:N0} ({LongestMilliseconds:N0})");

    public string FormatCpu() => FormattableString.Invariant($"{ServerCpuSeconds * 1e6 / Count:N0} + {CallerCpuSeconds * 1e6 / Count:N0}");
}
