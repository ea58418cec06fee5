namespace Coordination.Proxy;

/// <summary>The requests of some time, by their <see cref="CallOutcome"/>. Immutable.</summary>
/// <param name="Successes">The number of successes.</param>
/// <param name="Errors">The number of failures.</param>
/// <param name="Others">The number of client errors and cancellations.</param>
/// <param name="Durations">The number of requests in each bucket of durations. Empty buckets at the end are missing.</param>
internal sealed record OutcomeCounts(long Successes, long Errors, long Others, IReadOnlyList<long> Durations)
{
    public static OutcomeCounts None { get; } = new(0, 0, 0, []);

    public long Requests => Successes + Errors + Others;

    public static OutcomeCounts Sum(IEnumerable<OutcomeCounts> all) => all.Aggregate(None, static (sum, one) => sum.Add(one));

    public OutcomeCounts Add(OutcomeCounts other) => other.Requests == 0 ? this : Requests == 0 ? other : new(
        Successes + other.Successes, Errors + other.Errors, Others + other.Others,
        [
            .. Enumerable.Range(0, Math.Max(Durations.Count, other.Durations.Count))
                .Select(bucket => Durations.ElementAtOrDefault(bucket) + other.Durations.ElementAtOrDefault(bucket)),
        ]);
}
