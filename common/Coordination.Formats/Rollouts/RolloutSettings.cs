namespace Coordination.Formats;

/// <summary>The steps of a rollout, and how much worse the new version may be.</summary>
/// <param name="Steps">The percentage of the requests for the new version in each step. After the last one, it gets all.</param>
/// <param name="StepSeconds">The minimum duration of a step.</param>
/// <param name="Requests">The minimum number of requests to each version in a step.</param>
/// <param name="ErrorMargin">By how many percentage points the error rate of the new version may be higher.</param>
/// <param name="LatencyMargin">By how many percent the new version may be slower.</param>
internal sealed record RolloutSettings(IReadOnlyList<int> Steps, double StepSeconds, int Requests, double ErrorMargin, double LatencyMargin)
{
    public static RolloutSettings Default { get; } = new([5, 25, 50], 60, 200, 0.1, 50);

    public TimeSpan GetMinimumTime() => TimeSpan.FromSeconds(Steps.Count * StepSeconds);

    /// <summary>Returns why the settings are invalid; null if they are valid.</summary>
    public string? FindError() =>
        Steps.Count == 0 || Steps[0] < 1 || Steps[^1] > 99 || Steps.Zip(Steps.Skip(1)).Any(static pair => pair.First >= pair.Second)
            ? "The steps must be rising percentages from 1 to 99, such as 5,25,50."
        : StepSeconds is not (>= 1 and <= 86_400) ? "The time of a step must be from 1s to 24h."
        : Requests is < 1 or > 100_000_000 ? "The number of requests must be from 1 to 100000000."
        : ErrorMargin is not (>= 0 and <= 100) ? "The error margin must be from 0% to 100%."
        : LatencyMargin is not (>= 0 and <= 1_000_000) ? "The latency margin must be from 0% to 1000000%."
        : null;
}
