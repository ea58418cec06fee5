namespace Coordination.Server.Compaction;

/// <summary>Remembers which revision a partition had a period ago. Revisions have no time in the store. Not thread-safe.</summary>
internal sealed class RecentRevisions(TimeSpan period, TimeProvider time)
{
    /// <summary>The number of samples in a period.</summary>
    public const int Samples = 10;

    private readonly Queue<(long Timestamp, long Revision)> _samples = [];
    private long _lastTimestamp;

    /// <summary>Gets a revision after which all changes of the last period came; null in the first period.</summary>
    public long? Aged { get; private set; }

    /// <summary>Notes the current revision. Call it more often than samples are taken.</summary>
    public void Note(long revision)
    {
        while (_samples.TryPeek(out var oldest) && time.GetElapsedTime(oldest.Timestamp) >= period)
        {
            Aged = _samples.Dequeue().Revision;
        }

        if (_samples.Count == 0 || time.GetElapsedTime(_lastTimestamp) >= period / Samples)
        {
            _lastTimestamp = time.GetTimestamp();
            _samples.Enqueue((_lastTimestamp, revision));
        }
    }
}
