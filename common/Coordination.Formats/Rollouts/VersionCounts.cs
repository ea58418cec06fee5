using System.Text.Json.Serialization;

namespace Coordination.Formats;

/// <summary>The requests to the instances of one version. A retried request counts once for each attempt. Immutable.</summary>
/// <param name="Requests">The number of requests that have ended.</param>
/// <param name="Errors">The number of those that failed.</param>
/// <param name="Durations">The number of the other requests in each bucket. Empty buckets at the end can be missing.</param>
/// <param name="ClientErrors">The number of the other requests with a status from 400 to 499. Earlier releases do not write it.</param>
internal sealed record VersionCounts(
    long Requests, long Errors, IReadOnlyList<long> Durations,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] long ClientErrors = 0)
{
    /// <summary>The number of buckets. Their limits begin at 1 ms and double every four buckets; the last one has no limit.</summary>
    public const int Buckets = 65;

    private const double BucketsPerDoubling = 4;

    /// <summary>Keeps the sums over all proxies from overflowing.</summary>
    private const long CountMax = 1_000_000_000_000;

    public static int BucketOf(double milliseconds) =>
        (int)Math.Min(Math.Ceiling(BucketsPerDoubling * Math.Log2(Math.Max(milliseconds, 1))), Buckets - 1);

    /// <summary>Returns the upper limit of a bucket in milliseconds.</summary>
    public static double LimitOf(int bucket) => Math.Pow(2, bucket / BucketsPerDoubling);

    public static VersionCounts Sum(IEnumerable<VersionCounts> all)
    {
        var (requests, errors, clientErrors, durations) = (0L, 0L, 0L, new long[Buckets]);
        foreach (var counts in all)
        {
            (requests, errors, clientErrors) = (requests + counts.Requests, errors + counts.Errors, clientErrors + counts.ClientErrors);
            for (var bucket = 0; bucket < counts.Durations.Count; bucket++)
            {
                durations[bucket] += counts.Durations[bucket];
            }
        }

        return new VersionCounts(requests, errors, durations, clientErrors);
    }

    public bool IsValid() => Errors >= 0 && Errors <= Requests && Requests <= CountMax && Durations.Count <= Buckets
        && ClientErrors >= 0 && ClientErrors <= Requests && Durations.All(static count => count is >= 0 and <= CountMax);

    public Proportion Failed() => new(Errors, Requests);

    public Proportion Refused() => new(ClientErrors, Requests);

    /// <summary>Returns the proportion of the requests that took longer than the limit, for each bucket.</summary>
    public Proportion[] Slower()
    {
        var total = Durations.Sum();
        var (slower, left) = (new Proportion[Buckets], total);
        for (var bucket = 0; bucket < Buckets; bucket++)
        {
            left -= bucket < Durations.Count ? Durations[bucket] : 0;
            slower[bucket] = new Proportion(left, total);
        }

        return slower;
    }
}
