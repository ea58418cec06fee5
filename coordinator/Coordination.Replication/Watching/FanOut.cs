using Coordination.Replication.Hosting;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Replication.Watching;

/// <summary>
/// Sends writes to the watchers of an index. It finds the watchers of each key, encodes each event once, and adds a delivery for each
/// watcher. A watcher stops and continues from history if its stream is full, or the write is large. Only the hub's turn uses it.
/// </summary>
internal sealed class FanOut(IWatchEventEncoder encoder, SlowStreams slow, WatchHubOptions options)
{
    /// <summary>The maximum size of a response without its events: the header, the id and the framing.</summary>
    public const int ResponseOverheadBytes = 64;

    /// <summary>The number of encoded events whose buffers are kept between writes.</summary>
    private const int EncodingsKept = 256;

    private readonly SortedEvents _sorted = new();
    private readonly List<TouchedRange> _touched = [];
    private readonly List<Watcher> _stopped = [];
    private readonly List<byte[]> _chosen = [];
    private readonly List<WatchNotice> _notices = [];
    private readonly List<DeliveryQueue> _dirty = [];
    private int _encodings;
    private long _encodedBytes;
    private byte[]?[] _plain = [];
    private byte[]?[] _withPrevious = [];
    private long _eventsSent;

    /// <summary>Gets the number of events passed to streams, counted for each watcher. Thread-safe.</summary>
    public long EventsSent => Volatile.Read(ref _eventsSent);

    /// <summary>Gets the watchers that stopped since the list was cleared.</summary>
    public List<Watcher> Stopped => _stopped;

    /// <summary>Gets the number of deliveries that are not passed on yet.</summary>
    public int Undelivered { get; private set; }

    /// <summary>Gets a value that indicates whether the events of the current write take too much memory to encode more of them.</summary>
    private bool IsLarge => _encodings > 1 && _encodedBytes > options.LargeRevisionBytes;

    /// <summary>Returns whether the filters of a watcher let an event pass.</summary>
    public static bool Wants(WatcherTraits traits, KeyEvent happened) =>
        (traits & (happened.IsDelete ? WatcherTraits.NoDelete : WatcherTraits.NoPut)) == 0;

    /// <summary>Sends one write.</summary>
    /// <param name="index">The watchers.</param>
    /// <param name="events">The changes of the write.</param>
    /// <param name="currentRevision">The current revision for the responses' headers.</param>
    /// <param name="view">The state for reading previous values.</param>
    public void SendEvents(WatcherIndex index, ReadOnlySpan<KeyEvent> events, long currentRevision, StoreView view)
    {
        index.Touch(_sorted.Sort(events), _touched);
        if (_touched.Count > 0)
        {
            PrepareEncodings(events.Length);
        }

        var excluding = default(WatcherTraits);
        foreach (ref readonly var happened in events)
        {
            excluding |= happened.IsDelete ? WatcherTraits.NoDelete : WatcherTraits.NoPut;
        }

        foreach (var range in _touched)
        {
            foreach (var group in range.Watched.Groups)
            {
                if (!group.Traits.HasFlag(excluding))
                {
                    SendEvents(group, range, events, currentRevision, view);
                }
            }
        }

        // Each partition would otherwise retain the encodings of its last write.
        Array.Clear(_plain, 0, _encodings);
        Array.Clear(_withPrevious, 0, _encodings);
        _encodings = 0;
        _chosen.Clear();
        _notices.Clear();
        _touched.Clear();
        _sorted.Clear();
    }

    /// <summary>Sends the notices with the events of a revision to a watcher, unless its stream is full.</summary>
    public void SendEvents(Watcher watcher, List<WatchNotice> notices)
    {
        if (TrySend(watcher, notices, notices[0].EventRevision))
        {
            Undelivered++;
            Volatile.Write(ref _eventsSent, _eventsSent + notices.Sum(static notice => (long)notice.EventCount));
            slow.OnEncoded(notices.Sum(static notice => (long)notice.Events.Length));
        }
    }

    /// <summary>Adds a notice without events, even if the stream is full.</summary>
    public void Send(WatchStream stream, long watchId, WatchNotice notice)
    {
        MarkDirty(stream.Queue);
        stream.Queue.Add(new WatchDelivery(watchId, notice));
    }

    /// <summary>Adds the response to a request.</summary>
    public void Answer(WatchStream stream, long watchId, WatchNotice notice)
    {
        MarkDirty(stream.Queue);
        stream.Answer(watchId, notice);
    }

    /// <summary>Passes all added deliveries to the streams' readers.</summary>
    public void Flush()
    {
        foreach (var queue in _dirty)
        {
            queue.Flush();
        }

        _dirty.Clear();
        Undelivered = 0;
    }

    private void SendEvents(
        WatcherGroup group, TouchedRange range, ReadOnlySpan<KeyEvent> events, long currentRevision, StoreView view)
    {
        var revision = events[0].Current.ModRevision;
        _notices.Clear();
        var sent = 0;
        foreach (var watcher in group.Watchers)
        {
            if (!watcher.IsReceiving || watcher.NextRevision > revision)
            {
                continue;
            }

            // Do not copy the events for a stream that cannot take them.
            if (_notices.Count == 0 && range.End - range.Start > 1 && watcher.Stream.Queue.IsFull)
            {
                Stop(watcher, revision);
                continue;
            }

            if (_notices.Count == 0 && !TryMakeNotices(group.Traits, _sorted.PlacesOf(range), events, currentRevision, view))
            {
                if (!IsLarge)
                {
                    return;
                }

                watcher.LargeRevision = revision;
                Stop(watcher, revision);
                continue;
            }

            sent += TrySend(watcher, _notices, revision) ? 1 : 0;
        }

        Undelivered += sent;
        foreach (var notice in _notices)
        {
            Volatile.Write(ref _eventsSent, _eventsSent + ((long)sent * notice.EventCount));
            slow.OnEncoded(notice.Events.Length + ((long)sent * ResponseOverheadBytes));
        }
    }

    private bool TrySend(Watcher watcher, List<WatchNotice> notices, long revision)
    {
        var queue = watcher.Stream.Queue;
        if (queue.IsFull)
        {
            Stop(watcher, revision);
            return false;
        }

        MarkDirty(queue);
        foreach (var notice in notices)
        {
            queue.Add(new WatchDelivery(watcher.Id, notice));
        }

        watcher.IsIdle = false;
        return true;
    }

    private void Stop(Watcher watcher, long revision)
    {
        watcher.IsReceiving = false;
        watcher.NextRevision = revision;
        _stopped.Add(watcher);
    }

    private void MarkDirty(DeliveryQueue queue)
    {
        if (!queue.IsDirty)
        {
            queue.IsDirty = true;
            _dirty.Add(queue);
        }
    }

    /// <summary>Creates the notices for the events that a group wants. Returns false if it wants none, or the write is large.</summary>
    private bool TryMakeNotices(
        WatcherTraits traits, ReadOnlySpan<int> places, ReadOnlySpan<KeyEvent> events, long currentRevision, StoreView view)
    {
        _chosen.Clear();
        foreach (var place in places)
        {
            if (IsLarge)
            {
                return false;
            }

            if (Wants(traits, events[place]))
            {
                _chosen.Add(Encode(events, place, traits.HasFlag(WatcherTraits.WithPrevious), view));
            }
        }

        if (_chosen.Count == 0)
        {
            return false;
        }

        var first = 0;
        while (first < _chosen.Count)
        {
            var count = traits.HasFlag(WatcherTraits.MayFragment) ? CountFitting(first) : _chosen.Count - first;
            _notices.Add(new WatchNotice(WatchNoticeKind.Events, currentRevision)
            {
                Events = Join(first, count),
                EventCount = count,
                EventRevision = events[0].Current.ModRevision,
                IsFragment = first + count < _chosen.Count,
            });
            first += count;
        }

        return true;
    }

    /// <summary>Returns the number of selected events, at least one, that fit into a response.</summary>
    private int CountFitting(int first)
    {
        long bytes = ResponseOverheadBytes + _chosen[first].Length;
        var count = 1;
        while (first + count < _chosen.Count && bytes + _chosen[first + count].Length < options.ResponseBytesMax)
        {
            bytes += _chosen[first + count].Length;
            count++;
        }

        return count;
    }

    private byte[] Join(int first, int count)
    {
        if (count == 1)
        {
            return _chosen[first];
        }

        var length = 0;
        for (var i = first; i < first + count; i++)
        {
            length += _chosen[i].Length;
        }

        var joined = new byte[length];
        var end = 0;
        for (var i = first; i < first + count; i++)
        {
            _chosen[i].CopyTo(joined, end);
            end += _chosen[i].Length;
        }

        return joined;
    }

    private byte[] Encode(ReadOnlySpan<KeyEvent> events, int place, bool withPrevious, StoreView view)
    {
        // Without a previous value, both encodings are equal.
        var happened = events[place];
        ref var encoded = ref (withPrevious && happened.Before.Exists ? _withPrevious : _plain)[place];
        if (encoded is null)
        {
            encoded = encoder.Encode(happened, withPrevious ? view.FindBefore(happened) : null);
            _encodedBytes += encoded.Length;
            HeapTrimmer.Current?.OnAllocating(encoded.Length);
        }

        return encoded;
    }

    private void PrepareEncodings(int count)
    {
        if (_plain.Length < count || _plain.Length > Math.Max(count, EncodingsKept))
        {
            _plain = new byte[]?[Math.Max(count, EncodingsKept)];
            _withPrevious = new byte[]?[_plain.Length];
        }

        _encodings = count;
        _encodedBytes = 0;
    }
}
