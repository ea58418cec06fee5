using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Partitions;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Watching;

/// <summary>
/// The watchers of a hub, and whether each is up to date or behind. Only the hub's turn uses it.
/// </summary>
internal sealed class WatchTable
{
    /// <summary>The number of deliveries at which they are passed to the streams before the end of the turn.</summary>
    private const int UndeliveredMax = 4_096;

    private readonly Func<StoreView> _view;
    private readonly WatchHubOptions _options;
    private readonly TimeProvider _time;
    private readonly FanOut _fanOut;
    private readonly CatchUp _catchUp;
    private readonly WatcherIndex _live = new();
    private readonly HashSet<WatchStream> _streams = [];
    private readonly List<(WatchStream Stream, WatchCreation Creation)> _deferred = [];
    private readonly ProgressTable _progress;
    private long _processed;
    private int _watchers;
    private bool _isOver;

    public WatchTable(
        Func<StoreView> view, Adoptions adoptions, IWatchEventEncoder encoder, QueueBudget budget, WatchHubOptions options,
        TimeProvider time, ILogger logger)
    {
        _view = view;
        _options = options;
        _time = time;
        _fanOut = new FanOut(encoder, new SlowStreams(_streams, budget, options, logger), options);
        _catchUp = new CatchUp(_fanOut, new LargeRevisionSender(_fanOut, encoder, options, logger), adoptions, options);
        _progress = new ProgressTable(_fanOut);
        _processed = view().Revision;
    }

    /// <summary>Gets the number of watchers. Thread-safe.</summary>
    public int WatcherCount => Volatile.Read(ref _watchers);

    /// <summary>Gets the approximate number of watchers that are behind. Thread-safe.</summary>
    public int LaggingCount => _catchUp.Count;

    /// <inheritdoc cref="FanOut.EventsSent"/>
    public long EventsSent => _fanOut.EventsSent;

    public void Open(WatchStream stream) => _streams.Add(stream);

    /// <summary>Removes a stream and its watchers, or returns false if it was already removed.</summary>
    public bool Close(WatchStream stream)
    {
        if (!_streams.Remove(stream))
        {
            return false;
        }

        stream.StopNotifying();
        _deferred.RemoveAll(deferred => deferred.Stream == stream);
        if (!_isOver)
        {
            foreach (var watcher in stream.Watchers.All.ToList())
            {
                Remove(watcher);
            }
        }

        return true;
    }

    /// <summary>Ends all streams. Afterwards they can only be closed by their owners.</summary>
    public void EndAll()
    {
        _isOver = true;
        foreach (var stream in _streams)
        {
            stream.Queue.EndWith(WatchStreamEnd.Stopped);
        }
    }

    public void Create(WatchStream stream, WatchCreation creation)
    {
        // The view has everything that a client can have seen, even if the hub has not processed it yet. So "from now on" starts after the
        // view.
        var now = _view();
        if (now.Ownership.Phase == PartitionPhase.Receiving)
        {
            // The partition does not serve yet. The response follows as soon as it does.
            _deferred.Add((stream, creation));
            return;
        }

        var revision = now.Revision;
        stream.Watchers.SentRevision = Math.Max(stream.Watchers.SentRevision, revision);
        var refusal = RefusalOf(stream, creation, now.Ownership);
        if (refusal != WatchRefusal.None)
        {
            // Like etcd, respond without an id. WrongPartition never reaches clients, and has the id for the retry.
            var refused = refusal == WatchRefusal.WrongPartition ? creation.WatchId ?? WatchNotice.NoWatcher : WatchNotice.NoWatcher;
            _fanOut.Answer(stream, refused, new WatchNotice(WatchNoticeKind.Refused, revision) { Refusal = refusal });
            return;
        }

        if (_watchers == 0)
        {
            // Events that happened while there were no streams can be skipped.
            _processed = Math.Max(_processed, revision);
        }

        var id = creation.WatchId ?? stream.Watchers.NextId();
        Add(new Watcher(stream, id, creation, creation.StartRevision == 0 ? revision + 1 : creation.StartRevision), now);
        _fanOut.Answer(stream, id, new WatchNotice(WatchNoticeKind.Created, revision));
    }

    public void Cancel(WatchStream stream, long watchId)
    {
        if (stream.Watchers.TryFind(watchId, out var watcher))
        {
            Remove(watcher);
        }
        else if (_deferred.RemoveAll(deferred => deferred.Stream == stream && deferred.Creation.WatchId == watchId) > 0)
        {
            // The watcher was cancelled before it was created, so the creation needs no response.
            stream.Done();
        }
        else
        {
            stream.Done();
            return;
        }

        var revision = _view().Revision;
        stream.Watchers.SentRevision = Math.Max(stream.Watchers.SentRevision, revision);
        _fanOut.Answer(stream, watchId, new WatchNotice(WatchNoticeKind.Canceled, revision));
    }

    /// <inheritdoc cref="ProgressTable.Request"/>
    public void RequestProgress(WatchStream stream) => _progress.Request(stream, _processed);

    /// <inheritdoc cref="ProgressTable.Notify"/>
    public void NotifyProgress(WatchStream stream) => _progress.Notify(stream, _processed);

    /// <summary>Sends committed writes to the watchers.</summary>
    public void SendWrites(IReadOnlyList<AppliedWrite> writes)
    {
        var now = _view();
        for (var i = 0; i < writes.Count; i++)
        {
            var write = writes[i];
            if (write.Delegated is { } delegation && write.PreviousRevision <= _processed)
            {
                EndMoved(delegation, now);
            }

            if (write.Revision <= _processed)
            {
                continue;
            }

            if (write.PreviousRevision > _processed || write.IsLarge)
            {
                FallBehind(write.Revision);
                continue;
            }

            _processed = write.Revision;
            if (write.Events.Length > 0 && _watchers > _catchUp.Count)
            {
                _fanOut.SendEvents(_live, write.Events, write.Revision, now);
                StopFull();
            }

            if (_fanOut.Undelivered >= UndeliveredMax)
            {
                _fanOut.Flush();
            }
        }
    }

    /// <summary>Lets all watchers read history, after writes were committed that were not passed to the hub.</summary>
    public void OnWritesMissed()
    {
        var revision = _view().Revision;
        if (revision > _processed)
        {
            FallBehind(revision);
        }

        CheckOwnership();
    }

    /// <summary>
    /// Lets watchers of moved keys read their remaining history, and responds to deferred creations if the partition serves now.
    /// </summary>
    public void CheckOwnership()
    {
        var now = _view();
        foreach (var watcher in _streams.SelectMany(static stream => stream.Watchers.All))
        {
            if (!watcher.IsLagging && watcher.LastRevision(now) != long.MaxValue)
            {
                watcher.NextRevision = Math.Max(watcher.NextRevision, _processed + 1);
                _live.Remove(watcher);
                Lag(watcher);
            }
        }

        if (now.Ownership.Phase != PartitionPhase.Receiving)
        {
            (WatchStream Stream, WatchCreation Creation)[] deferred = [.. _deferred];
            _deferred.Clear();
            foreach (var (stream, creation) in deferred)
            {
                Create(stream, creation);
            }
        }
    }

    /// <summary>Ends a turn: sends a slice of history and pending progress responses, and passes all deliveries to the streams.</summary>
    /// <returns>True if another turn can run immediately.</returns>
    public bool EndTurn()
    {
        var hasMore = RunCatchUp();
        _progress.SendPending(_processed);
        _fanOut.Flush();
        return hasMore;
    }

    private static WatchRefusal RefusalOf(WatchStream stream, WatchCreation creation, Ownership ownership) =>
        creation.StartRevision < 0 ? WatchRefusal.CompactedStart
        : creation.Range.IsEmpty ? WatchRefusal.EmptyRange
        : creation.WatchId is { } id && stream.Watchers.HasId(id) ? WatchRefusal.DuplicateId
        : creation.StartRevision == 0 && !ownership.Owns(creation.Range) ? WatchRefusal.WrongPartition
        : WatchRefusal.None;

    /// <summary>
    /// Ends the up-to-date watchers of keys that moved to another partition. Others end when they have read their history.
    /// </summary>
    private void EndMoved(Delegation delegation, StoreView now)
    {
        List<Watcher> moved = [.. _streams.SelectMany(static stream => stream.Watchers.All).Where(
            watcher => (!watcher.IsLagging || watcher.NextRevision > delegation.Revision)
                && delegation.Range.Intersects(watcher.Creation.Range))];
        foreach (var watcher in moved)
        {
            End(watcher, delegation.Revision, delegation);
        }
    }

    private void End(Watcher watcher, long lastRevision, Delegation? delegation)
    {
        _fanOut.Send(
            watcher.Stream, watcher.Id, new WatchNotice(WatchNoticeKind.Moved, lastRevision) { Delegation = delegation });
        Remove(watcher);
    }

    private bool RunCatchUp()
    {
        if (_catchUp.Count == 0)
        {
            return false;
        }

        var now = _view();
        var hasMore = _catchUp.RunSlice(now, _processed);
        foreach (var (watcher, compactRevision) in _catchUp.Compacted)
        {
            // Like etcd, send no revision.
            _fanOut.Send(
                watcher.Stream,
                watcher.Id,
                new WatchNotice(WatchNoticeKind.Compacted, 0) { CompactRevision = compactRevision });
            Remove(watcher);
        }

        foreach (var watcher in _catchUp.Moved)
        {
            End(watcher, watcher.LastRevision(now), watcher.MovedBy);
        }

        foreach (var watcher in _catchUp.CaughtUp)
        {
            _catchUp.Remove(watcher);
            watcher.IsLagging = false;
            watcher.IsReceiving = true;
            watcher.Stream.Watchers.LaggingCount--;
            _live.Add(watcher);
        }

        return hasMore;
    }

    private void Add(Watcher watcher, StoreView now)
    {
        watcher.Stream.Watchers.Add(watcher);
        Volatile.Write(ref _watchers, _watchers + 1);
        if (watcher.NextRevision <= _processed || watcher.LastRevision(now) != long.MaxValue)
        {
            Lag(watcher);
        }
        else
        {
            watcher.IsReceiving = true;
            _live.Add(watcher);
        }

        if (watcher.Creation.ProgressNotify)
        {
            var interval = _options.ProgressNotifyInterval;
            watcher.Stream.StartNotifying(_time, interval + (interval * Random.Shared.NextDouble() / 10));
        }
    }

    private void Remove(Watcher watcher)
    {
        watcher.Stream.Watchers.Remove(watcher);
        Volatile.Write(ref _watchers, _watchers - 1);
        if (watcher.IsLagging)
        {
            watcher.Stream.Watchers.LaggingCount--;
            _catchUp.Remove(watcher);
        }
        else
        {
            _live.Remove(watcher);
        }
    }

    private void StopFull()
    {
        foreach (var watcher in _fanOut.Stopped)
        {
            _live.Remove(watcher);
            Lag(watcher);
        }

        _fanOut.Stopped.Clear();
    }

    private void Lag(Watcher watcher)
    {
        watcher.IsLagging = true;
        watcher.Stream.Watchers.LaggingCount++;
        _catchUp.Add(watcher);
    }

    private void FallBehind(long revision)
    {
        foreach (var stream in _streams)
        {
            foreach (var watcher in stream.Watchers.All)
            {
                if (!watcher.IsLagging && watcher.NextRevision <= revision)
                {
                    watcher.NextRevision = Math.Max(watcher.NextRevision, _processed + 1);
                    _live.Remove(watcher);
                    Lag(watcher);
                }
            }
        }

        _processed = revision;
    }
}
