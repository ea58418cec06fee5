namespace Coordination.Proxy;

/// <summary>
/// The proxy's one counter of outcomes, for circuit breakers, rollouts, the verdict and the console. It has no clock: its owner ends each
/// slice of time. Any thread counts and reads; one caller at a time ends slices.
/// </summary>
/// <param name="slicesMax">The number of ended slices to keep.</param>
/// <param name="buckets">The number of buckets for durations.</param>
internal sealed class OutcomeWindow(int slicesMax, int buckets = 0)
{
    private const int Successes = 0;
    private const int Errors = 1;
    private const int Others = 2;
    private const int FirstBucket = 3;

    private readonly long[] _current = new long[FirstBucket + buckets];
    private volatile OutcomeCounts[] _slices = [];

    /// <summary>Gets the slice that has not ended yet.</summary>
    public OutcomeCounts Current => Read(place => Volatile.Read(ref _current[place]));

    /// <summary>Gets the ended slices, the newest first.</summary>
    public IReadOnlyList<OutcomeCounts> Slices => _slices;

    /// <summary>Counts a request in the current slice, and its duration if it has a bucket.</summary>
    public void Count(CallOutcome outcome, int? bucket = null)
    {
        Interlocked.Increment(ref _current[outcome.IsFailure() ? Errors : outcome == CallOutcome.Success ? Successes : Others]);
        if (bucket is { } index)
        {
            Interlocked.Increment(ref _current[FirstBucket + index]);
        }
    }

    /// <summary>Begins the next slice, and drops the oldest one if there are too many.</summary>
    public void EndSlice() => _slices = [Read(place => Interlocked.Exchange(ref _current[place], 0)), .. _slices.Take(slicesMax - 1)];

    /// <summary>Drops all ended slices but the newest ones.</summary>
    public void Keep(int count) => _slices = [.. _slices.Take(count)];

    /// <summary>Durations are counted last and read first, so they never outnumber the requests of a running slice.</summary>
    private OutcomeCounts Read(Func<int, long> read)
    {
        long[] durations = [.. Enumerable.Range(FirstBucket, buckets).Select(read)];
        var used = durations.AsSpan().LastIndexOfAnyExcept(0) + 1;
        return new OutcomeCounts(read(Successes), read(Errors), read(Others), durations[..used]);
    }
}
