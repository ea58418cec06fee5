namespace Coordination.Proxy;

/// <summary>Counts the completed requests of one instance by their duration. Any thread.</summary>
internal sealed class RequestCounts
{
    /// <summary>The upper limits of the durations in milliseconds. The last one also has all longer requests.</summary>
    public static readonly int[] Limits =
    [
        1, 2, 3, 5, 7, 10, 15, 20, 30, 50, 70, 100, 150, 200, 300, 500, 700,
        1_000, 1_500, 2_000, 3_000, 5_000, 7_000, 10_000, 20_000, 30_000, 60_000,
    ];

    private readonly long[] _durations = new long[Limits.Length];
    private long _errors;

    public void Count(int status, TimeSpan elapsed)
    {
        var milliseconds = (int)Math.Clamp(Math.Ceiling(elapsed.TotalMilliseconds), 1, Limits[^1]);
        var place = Array.BinarySearch(Limits, milliseconds);
        Interlocked.Increment(ref _durations[place < 0 ? ~place : place]);
        if (status >= StatusCodes.Status500InternalServerError)
        {
            Interlocked.Increment(ref _errors);
        }
    }

    public RequestFigures Read() => new(
        Volatile.Read(ref _errors), [.. _durations.Select((_, place) => Volatile.Read(ref _durations[place]))]);
}
