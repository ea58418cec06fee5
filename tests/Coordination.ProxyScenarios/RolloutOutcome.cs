namespace Coordination.ProxyScenarios;

/// <summary>The result of one rollout.</summary>
/// <param name="IsRolledBack">Whether it was rolled back; otherwise it has completed.</param>
/// <param name="Requests">The requests that the new version got until the end.</param>
/// <param name="Errors">The number of those that failed.</param>
/// <param name="Seconds">The time until the end.</param>
internal sealed record RolloutOutcome(bool IsRolledBack, long Requests, long Errors, double Seconds)
{
    /// <summary>Returns the cells of a table: the rollbacks, and the median and 95th percentile of their costs.</summary>
    public static string Summarize(IReadOnlyList<RolloutOutcome> all)
    {
        RolloutOutcome[] back = [.. all.Where(static outcome => outcome.IsRolledBack)];
        return $"{back.Length} of {all.Count} | {Spread(static outcome => outcome.Requests)} | {Spread(static outcome => outcome.Errors)} "
            + $"| {Spread(static outcome => outcome.Seconds)}";

        string Spread(Func<RolloutOutcome, double> figure) => back.Select(figure).Order().ToArray() is [_, ..] sorted
            ? FormattableString.Invariant($"{sorted[sorted.Length / 2]:0} ({sorted[sorted.Length * 95 / 100]:0})")
            : "-";
    }
}
