namespace Coordination.Ctl.Partitioning;

/// <summary>
/// Remembers from one check to the next how long partitions have been small and quiet. A partition is joined only after a long time, so
/// that a load which comes back every day does not divide it again.
/// </summary>
/// <param name="wanted">The time after which a partition is joined.</param>
/// <param name="time">The clock.</param>
internal sealed class QuietTimes(TimeSpan wanted, TimeProvider time)
{
    private Dictionary<uint, Seen> _earlier = [];
    private Dictionary<uint, Seen> _current = [];

    /// <summary>Begins a check. Partitions that the previous check did not add start again.</summary>
    public void BeginCheck() => (_earlier, _current) = (_current, []);

    /// <summary>Adds a partition that can be joined now. Returns whether it has been so for long enough.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="revision">Its current revision, which shows the writes since the previous check.</param>
    /// <param name="writesMax">The writes in a second up to which it is quiet.</param>
    public bool Add(uint partition, long revision, double writesMax)
    {
        var now = time.GetTimestamp();
        var since = _earlier.TryGetValue(partition, out var last)
            && revision - last.Revision <= writesMax * time.GetElapsedTime(last.Time, now).TotalSeconds
                ? last.Since
                : now;
        _current[partition] = new Seen(since, now, revision);
        return time.GetElapsedTime(since, now) >= wanted;
    }

    private sealed record Seen(long Since, long Time, long Revision);
}
