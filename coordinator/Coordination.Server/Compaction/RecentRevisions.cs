namespace Coordination.Server.Compaction;

/// <summary>Remembers which revision a partition had a period ago. Revisions have no time in the store. Not thread-safe.</summary>
internal sealed class RecentRevisions(TimeSpan period, TimeProvider time)
{
    /// <summary>The number of samples in a period.</summary>
    public const int Samples = 10;

    private readonly Queue<(long Timestamp, long Revision)> _samples = [];
    private long _lastTimestamp;
    private (long Timestamp, long Revision)? _skipped;

    /// <summary>Gets a revision after which all changes of the last period came; null in the first period.</summary>
    public long? Aged { get; private set; }

    /// <summary>Notes the current revision. Call it after writes; calls can pause while there are none.</summary>
    public void Note(long revision)
    {
        // The last revision before a pause is as old as its note, not as the next call.
        if (_skipped is { } skipped && time.GetElapsedTime(skipped.Timestamp) >= period / Samples)
        {
            _samples.Enqueue(skipped);
        }

        _skipped = (time.GetTimestamp(), revision);
        while (_samples.TryPeek(out var oldest) && time.GetElapsedTime(oldest.Timestamp) >= period)
        {
            Aged = _samples.Dequeue().Revision;
        }

        if (_samples.Count == 0 || time.GetElapsedTime(_lastTimestamp) >= period / Samples)
        {
            (_lastTimestamp, _skipped) = (time.GetTimestamp(), null);
            _samples.Enqueue((_lastTimestamp, revision));
        }
    }
}
