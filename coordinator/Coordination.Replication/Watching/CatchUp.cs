using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Replication.Watching;

/// <summary>
/// Sends history to watchers that are behind, because they started in the past or their stream was full. It reads the history once for all
/// of them, in slices, so that live events are not delayed. Only the hub's turn uses it.
/// </summary>
internal sealed class CatchUp(FanOut fanOut, LargeRevisionSender largeRevisions, Adoptions adoptions, WatchHubOptions options)
{
    /// <summary>The number of deliveries at which a slice ends early.</summary>
    private const int DeliveriesMax = 16_384;

    private readonly WatcherIndex _index = new();
    private readonly HashSet<Watcher> _lagging = [];
    private readonly List<Watcher> _receiving = [];
    private bool _newestFirst;
    private long _firstEnd;

    public int Count => _lagging.Count;

    /// <summary>Gets the watchers that are up to date after the last slice.</summary>
    public List<Watcher> CaughtUp { get; } = [];

    /// <summary>Gets the watchers whose next revision is compacted or too large, with the first revision that they can watch.</summary>
    public List<(Watcher Watcher, long CompactRevision)> Compacted { get; } = [];

    /// <summary>Gets the watchers that have received all events of this partition, because their keys have moved.</summary>
    public List<Watcher> Moved { get; } = [];

    public void Add(Watcher watcher)
    {
        watcher.IsReceiving = false;
        _lagging.Add(watcher);
        _index.Add(watcher);
    }

    public void Remove(Watcher watcher)
    {
        _lagging.Remove(watcher);
        _index.Remove(watcher);
    }

    /// <summary>Reads a slice of history, and sends it to the watchers whose streams have room.</summary>
    /// <param name="view">The state to read.</param>
    /// <param name="processed">The revision up to which live events were sent. A watcher that reaches it is up to date.</param>
    /// <returns>True if another slice can run immediately.</returns>
    public bool RunSlice(StoreView view, long processed)
    {
        CaughtUp.Clear();
        Compacted.Clear();
        Moved.Clear();

        // An unloaded view has no history. The hub gets another turn when the snapshot is installed.
        if (_lagging.Count == 0 || view.IsUnloaded || !TryChoose(view, out var from))
        {
            return false;
        }

        var isLarge = _receiving.Exists(watcher => watcher.NextRevision == from && watcher.LargeRevision == from);
        Advance(view, isLarge ? SendLargeRevision(view, from) : SendHistory(view, from), processed);
        return true;
    }

    /// <summary>Sends one revision. Returns it, or 0 if it was compacted in the meantime.</summary>
    private long SendLargeRevision(StoreView view, long revision)
    {
        if (largeRevisions.Send(_index, view, revision) is not { } refused)
        {
            return 0;
        }

        _receiving.RemoveAll(refused.Contains);
        Compacted.AddRange(refused.Select(watcher => (watcher, revision + 1)));
        return revision;
    }

    /// <summary>Sends a slice. Returns the last revision sent, or 0 if the slice was compacted in the meantime.</summary>
    private long SendHistory(StoreView view, long from)
    {
        var error = view.ReadHistory(
            from, options.HistorySliceChanges, options.HistorySliceBytes, _index.Watches, out var slice, options.LargeRevisionEvents);

        // A partition that still receives its keys has no watchers, and a retired one still has its history.
        Invariant.Check(error is ApplyError.None or ApplyError.Compacted, $"History could not be read: {error}.");

        // After a concurrent compaction, the view of the next turn shows which watchers are affected.
        long reached = 0;
        if (error == ApplyError.None)
        {
            _receiving.ForEach(static watcher => watcher.Stream.Queue.BeginHistory());
            reached = SendSlice(slice, view);
            _receiving.ForEach(static watcher => watcher.Stream.Queue.EndHistory());
        }

        if (error == ApplyError.None && slice.IsBeforeLargeRevision)
        {
            foreach (var watcher in _receiving.Where(static watcher => watcher.IsReceiving))
            {
                watcher.LargeRevision = slice.LastRevision + 1;
            }
        }

        return reached;
    }

    /// <summary>Updates the watchers that took part in a slice, and collects those that are finished.</summary>
    private void Advance(StoreView view, long reached, long processed)
    {
        foreach (var watcher in _receiving)
        {
            var last = watcher.LastRevision(view);
            var sent = Math.Min(reached, last);
            if (watcher.IsReceiving && watcher.NextRevision <= sent)
            {
                watcher.NextRevision = sent + 1;
            }

            watcher.IsReceiving = false;
            watcher.Stream.Watchers.SentRevision = Math.Max(watcher.Stream.Watchers.SentRevision, view.Revision);
            if (watcher.NextRevision > last)
            {
                Moved.Add(watcher);
            }
            else if (watcher.NextRevision > processed && last == long.MaxValue)
            {
                CaughtUp.Add(watcher);
            }
        }
    }

    /// <summary>
    /// Chooses the watchers for a slice. Slices alternate between the watcher that is furthest behind, so that all make progress, and the
    /// one that is closest, so that a long history does not delay other watchers.
    /// </summary>
    private bool TryChoose(StoreView view, out long from)
    {
        _receiving.Clear();
        var oldest = long.MaxValue;
        long newest = 0;
        _firstEnd = long.MaxValue;
        foreach (var watcher in _lagging)
        {
            var last = watcher.LastRevision(view);
            if (watcher.NextRevision > last)
            {
                Moved.Add(watcher);
            }
            else if (watcher.NextRevision < view.CompactRevision && !TryReturn(watcher, view))
            {
                Compacted.Add((watcher, view.CompactRevision));
            }
            else if (watcher.Stream.Queue.TryResume())
            {
                _receiving.Add(watcher);
                oldest = Math.Min(oldest, watcher.NextRevision);
                newest = Math.Max(newest, watcher.NextRevision);
                _firstEnd = Math.Min(_firstEnd, last);
            }
        }

        _newestFirst = !_newestFirst;
        from = _newestFirst ? newest : oldest;
        foreach (var watcher in _receiving)
        {
            watcher.IsReceiving = watcher.NextRevision >= from;
        }

        return _receiving.Count > 0;
    }

    /// <summary>Skips events that a watcher has already received from another partition.</summary>
    private bool TryReturn(Watcher watcher, StoreView view)
    {
        if (adoptions.FindStart(watcher.Creation, view) is not { } start)
        {
            return false;
        }

        watcher.NextRevision = Math.Max(watcher.NextRevision, start);
        return true;
    }

    /// <summary>Sends the slice, and returns the last revision sent.</summary>
    private long SendSlice(HistorySlice slice, StoreView view)
    {
        var events = slice.Events.Span;
        var undelivered = fanOut.Undelivered;
        while (!events.IsEmpty)
        {
            var revision = events[0].Current.ModRevision;
            var count = 1;
            while (count < events.Length && events[count].Current.ModRevision == revision)
            {
                count++;
            }

            if (revision > _firstEnd)
            {
                EndBefore(revision, view);
            }

            fanOut.SendEvents(_index, events[..count], view.Revision, view);
            events = events[count..];
            if (fanOut.Undelivered - undelivered >= DeliveriesMax)
            {
                fanOut.Stopped.Clear();
                return revision;
            }
        }

        fanOut.Stopped.Clear();
        return slice.LastRevision;
    }

    /// <summary>Removes watchers from the slice that must not receive a revision.</summary>
    private void EndBefore(long revision, StoreView view)
    {
        _firstEnd = long.MaxValue;
        foreach (var watcher in _receiving)
        {
            var last = watcher.LastRevision(view);
            if (last >= revision)
            {
                _firstEnd = Math.Min(_firstEnd, last);
            }
            else if (watcher.IsReceiving)
            {
                watcher.IsReceiving = false;
                watcher.NextRevision = Math.Max(watcher.NextRevision, last + 1);
            }
        }
    }
}
