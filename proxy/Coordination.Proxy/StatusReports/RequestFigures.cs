namespace Coordination.Proxy;

/// <summary>The requests of one or several instances in some time. Immutable.</summary>
/// <param name="Errors">The number of responses with status 500 and above.</param>
/// <param name="Durations">The number of requests for each of <see cref="RequestCounts.Limits"/>.</param>
internal sealed record RequestFigures(long Errors, IReadOnlyList<long> Durations)
{
    public static RequestFigures None { get; } = new(0, new long[RequestCounts.Limits.Length]);

    public long Requests => Durations.Sum();

    public static RequestFigures Sum(IEnumerable<RequestFigures> all) => all.Aggregate(None, static (sum, one) =>
        new(sum.Errors + one.Errors, [.. sum.Durations.Zip(one.Durations, static (first, second) => first + second)]));

    /// <summary>Returns the requests since an earlier reading.</summary>
    public RequestFigures Since(RequestFigures earlier) =>
        new(Errors - earlier.Errors, [.. Durations.Zip(earlier.Durations, static (now, before) => now - before)]);
}
