using Coordination.Replication;
using Coordination.Replication.Watching;
using Coordination.StateMachine;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Partitions;

namespace Coordination.Api.Watching;

/// <summary>
/// The feeds of a session, one for each partition, and the subscriptions that wait for one. It places subscriptions where their keys are,
/// and follows keys that move. A subscription continues from the first revision that the client has not received, so no event is lost or
/// repeated. Only the session's loop uses it.
/// </summary>
/// <param name="sources">Opens feeds.</param>
/// <param name="received">Called from any thread when a feed has a batch or has ended.</param>
/// <param name="dropped">Called from any thread when a partition has dropped a feed, because the client is too slow.</param>
internal sealed class PartitionFeeds(IWatchFeeds sources, Action<PartitionFeed> received, Action dropped)
{
    private readonly Dictionary<uint, PartitionFeed> _feeds = [];
    private readonly Dictionary<uint, int> _failures = [];
    private readonly HashSet<Subscription> _waiting = [];

    /// <summary>Gets the feed of partition 0, of which every member has a replica.</summary>
    public PartitionFeed Default => _feeds[0];

    /// <summary>Gets the feeds that have subscriptions.</summary>
    public IEnumerable<PartitionFeed> Active => _feeds.Values.Where(static feed => feed.Subscriptions.Count > 0);

    /// <summary>Gets a value that indicates whether subscriptions wait for a feed.</summary>
    public bool HasWaiting => _waiting.Count > 0;

    /// <summary>Places a subscription on the feed of its partition, or lets it wait if that is impossible now.</summary>
    public void Place(Subscription subscription)
    {
        _waiting.Remove(subscription);
        if (subscription.Partition is not { } partition)
        {
            PlaceByMap(subscription);
        }
        else if (FindOrOpen(partition) is { } feed)
        {
            feed.Add(subscription);
        }
        else if (sources.Map is var map && map.Find(partition) is null && partition < map.NextId && map.FindRepairOf(partition) is null)
        {
            // The partition was dropped; with a greater number, the map would not show it yet. The client may not have received all its
            // events, so the surrounding partition must end the watch as compacted instead of continuing it.
            Replace(subscription, [subscription.ContinueIn(null, subscription.Range, returnedFrom: null)]);
        }
        else
        {
            _waiting.Add(subscription);
        }
    }

    /// <summary>Tries to place the waiting subscriptions.</summary>
    public void PlaceWaiting()
    {
        foreach (var subscription in _waiting.Where(static waiting => waiting.CanBePlaced).ToList())
        {
            Place(subscription);
        }
    }

    /// <summary>Places the subscriptions of a watch that can receive events now.</summary>
    public void PlaceWaiting(ClientWatch watch)
    {
        foreach (var subscription in watch.Subscriptions.Where(_waiting.Contains).ToList())
        {
            Place(subscription);
        }
    }

    /// <summary>Takes a subscription off its feed until its watch can receive events.</summary>
    public void Suspend(Subscription subscription)
    {
        subscription.Feed?.Cancel(subscription);
        _waiting.Add(subscription);
    }

    /// <summary>Ends the subscriptions of a watch.</summary>
    public void Cancel(ClientWatch watch)
    {
        foreach (var subscription in watch.Subscriptions)
        {
            _waiting.Remove(subscription);
            subscription.Feed?.Cancel(subscription);
        }

        watch.Subscriptions.Clear();
    }

    /// <summary>Places a subscription again that was refused, because the partition map is outdated.</summary>
    public void Retry(Subscription refused)
    {
        var retried = refused.ContinueIn(null, refused.Range, refused.ReturnedFrom);
        refused.Watch.Subscriptions.Remove(refused);
        refused.Watch.Subscriptions.Add(retried);
        _waiting.Add(retried);
    }

    /// <summary>Continues a subscription that its partition has ended, because keys have moved.</summary>
    /// <param name="moved">The subscription.</param>
    /// <param name="notice">The notice of the partition.</param>
    public void Follow(Subscription moved, WatchNotice notice)
    {
        moved.NextRevision = Math.Max(moved.NextRevision, notice.Revision + 1);
        if (notice.Delegation is not { } delegation)
        {
            // The partition has retired. The map shows when the surrounding one has the keys.
            Replace(moved, [moved.ContinueIn(null, moved.Range, returnedFrom: moved.Partition)]);
        }
        else if (delegation.Partition == moved.ReturnedFrom)
        {
            // The partition does not know yet that it has the keys again.
            _waiting.Add(moved);
        }
        else
        {
            Replace(moved, Split(moved, delegation));
        }
    }

    /// <summary>Handles the end of a feed. Its subscriptions continue on another one.</summary>
    public void OnEnded(PartitionFeed feed)
    {
        _failures[feed.Partition] = _failures.GetValueOrDefault(feed.Partition) + 1;
        foreach (var subscription in feed.Subscriptions)
        {
            subscription.Feed = null;
            _waiting.Add(subscription);
        }

        _feeds.Remove(feed.Partition);
        feed.Dispose();
    }

    /// <summary>Returns the feed of a partition; null if no member with a replica is known.</summary>
    public PartitionFeed? FindOrOpen(uint partition)
    {
        if (!_feeds.TryGetValue(partition, out var feed) && sources.Open(partition, _failures.GetValueOrDefault(partition)) is { } source)
        {
            try
            {
                (source as LocalWatchFeed)?.OnDropped(dropped);
                feed = new PartitionFeed(partition, source, received);
                _feeds.Add(partition, feed);
            }
            catch
            {
                // Close does not know it yet, and a source in another member would stay open.
                source.Dispose();
                throw;
            }

            feed.RequestBatch();
        }

        return feed;
    }

    /// <summary>Ends all feeds.</summary>
    public void Close()
    {
        foreach (var feed in _feeds.Values)
        {
            feed.Dispose();
        }
    }

    /// <summary>Splits a subscription into the keys that have moved, and those before and after them.</summary>
    private static IEnumerable<Subscription> Split(Subscription subscription, Delegation delegation)
    {
        var (range, moved) = (subscription.Range, delegation.Range);
        List<KeyRange> stayed = [KeyRange.Between(range.Start, Smaller(range.End, moved.Start))];
        if (moved.End is { } end)
        {
            stayed.Add(KeyRange.Between(Greater(range.Start, end), range.End));
        }

        var gone = KeyRange.Between(Greater(range.Start, moved.Start), Smaller(range.End, moved.End));
        return stayed.Where(static keys => !keys.IsEmpty)
            .Select(keys => subscription.ContinueIn(subscription.Partition, keys, subscription.ReturnedFrom))
            .Append(subscription.ContinueIn(delegation.Partition, gone, returnedFrom: null));
    }

    private static byte[] Greater(byte[] left, byte[] right) => left.AsSpan().SequenceCompareTo(right) >= 0 ? left : right;

    /// <summary>Returns the smaller of two ends; null is no end.</summary>
    private static byte[]? Smaller(byte[]? left, byte[]? right) =>
        left is null ? right : right is null || left.AsSpan().SequenceCompareTo(right) <= 0 ? left : right;

    private void PlaceByMap(Subscription subscription)
    {
        var slices = sources.Map.Split(subscription.Range);
        if (slices.Any(slice => slice.Partition.Id == subscription.ReturnedFrom))
        {
            // The map still shows the retired partition.
            _waiting.Add(subscription);
            return;
        }

        Replace(subscription, slices.Select(slice =>
            subscription.ContinueIn(slice.Partition.Id, slice.Range, subscription.ReturnedFrom)));
    }

    private void Replace(Subscription replaced, IEnumerable<Subscription> successors)
    {
        List<Subscription> added = [.. successors];
        replaced.Watch.Subscriptions.Remove(replaced);
        replaced.Watch.Subscriptions.UnionWith(added);
        foreach (var subscription in added)
        {
            if (subscription.CanBePlaced)
            {
                Place(subscription);
            }
            else
            {
                _waiting.Add(subscription);
            }
        }
    }
}
