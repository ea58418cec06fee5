using Google.Protobuf;

namespace Coordination.Api.Locking;

/// <summary>
/// The waiters of one stream, in the order of their queues. The keys that block an earlier waiter also block the later ones, even if its
/// own key is deleted. So only the first of each queue needs watches, and the rest are parked. Not thread-safe.
/// </summary>
internal sealed class StreamWaiters
{
    private Dictionary<(ByteString, int, bool), SortedSet<Acquisition>> _queues = [];

    /// <summary>Adds a waiter unless it is queued already, and decides whether it is parked. Returns whether it is new.</summary>
    public bool Add(Acquisition waiter)
    {
        if (!_queues.TryGetValue(waiter.Rules, out var queue))
        {
            _queues[waiter.Rules] = queue = new SortedSet<Acquisition>(Acquisition.ByToken);
        }

        var isNew = queue.Add(waiter);
        (waiter.IsQueued, waiter.IsParked) = (true, queue.Min != waiter);
        return isNew;
    }

    /// <summary>Removes an acquisition if it waits. Returns the waiter that is no longer parked, or null.</summary>
    public Acquisition? Remove(Acquisition acquisition)
    {
        if (!acquisition.IsQueued)
        {
            return null;
        }

        acquisition.IsQueued = false;
        var queue = _queues[acquisition.Rules];
        queue.Remove(acquisition);
        if (queue.Count == 0)
        {
            _queues.Remove(acquisition.Rules);
            _queues = Tables.Shrink(_queues);
        }

        if (queue.Min is not { IsParked: true } next)
        {
            return null;
        }

        next.IsParked = false;
        return next;
    }
}
