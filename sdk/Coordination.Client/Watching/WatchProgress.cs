namespace Coordination.Client;

/// <summary>
/// The position of a watch. Merges the fragments of responses, splits them into revisions, skips duplicates, and keeps the revision from
/// which to resume. Used only by the loop of its watch.
/// </summary>
internal sealed class WatchProgress(KeyPrefix prefix, long startRevision)
{
    private readonly List<WatchEvent> _events = [];
    private long _revision;
    private long _startOfStream = startRevision;

    /// <summary>
    /// Gets the revision from which to resume: the first one that was not returned completely. 0 until the server has created the watch.
    /// </summary>
    public long NextRevision { get; private set; } = startRevision;

    /// <summary>Gets the last revision before <see cref="NextRevision"/> that a server is known to have reached.</summary>
    public long ReachedRevision { get; private set; }

    /// <summary>Discards the fragments of a revision: a new stream delivers it again from <see cref="NextRevision"/>.</summary>
    public void Restart()
    {
        _events.Clear();
        _startOfStream = NextRevision;
    }

    /// <summary>The server created the watch at a revision.</summary>
    public void Created(long revision)
    {
        if (NextRevision == 0)
        {
            NextRevision = revision + 1;
        }

        ReachedRevision = Math.Max(ReachedRevision, Math.Min(revision, NextRevision - 1));
    }

    /// <summary>Returns the revisions that a response completes.</summary>
    public IEnumerable<WatchBatch> Accept(Etcd.WatchResponse response)
    {
        foreach (var change in response.Events)
        {
            if (change.Kv.ModRevision < _startOfStream)
            {
                // Returned before: a server may start earlier than requested. Within a stream, a smaller revision is no repetition: it
                // belongs to another partition.
                continue;
            }

            if (_events.Count > 0 && change.Kv.ModRevision != _revision)
            {
                yield return Complete();
            }

            _revision = change.Kv.ModRevision;
            _events.Add(Translate(change));
        }

        if (response.Fragment)
        {
            // The next fragment may have more of the last revision.
            yield break;
        }

        if (_events.Count > 0)
        {
            yield return Complete();
        }

        if (response.Events.Count == 0 && response.Header.Revision >= NextRevision)
        {
            // A progress notification: the server has sent all changes up to this revision.
            NextRevision = response.Header.Revision + 1;
            ReachedRevision = response.Header.Revision;
        }
    }

    private WatchBatch Complete()
    {
        var batch = new WatchBatch(_revision, [.. _events]);
        _events.Clear();
        NextRevision = Math.Max(NextRevision, _revision + 1);
        ReachedRevision = NextRevision - 1;
        return batch;
    }

    private WatchEvent Translate(Etcd.Event change) => new(
        (WatchEventKind)change.Type,
        Translation.KeyValue(prefix, change.Kv),
        change.PrevKv is null ? null : Translation.KeyValue(prefix, change.PrevKv));
}
