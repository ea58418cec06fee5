using System.Buffers;
using Coordination.Api.Admission;
using Coordination.Protocol.Etcd;
using Coordination.Replication;
using Coordination.Replication.Watching;
using Coordination.StateMachine.Mvcc.Index;
using Grpc.Core;

namespace Coordination.Api.Watching;

/// <summary>
/// The watches of a session. Handles the requests of the client and the notices of partitions, and collects the responses. It never waits.
/// Only the session's loop uses it, except for <see cref="FindOpen"/>.
/// </summary>
/// <remarks>
/// Clients expect the responses to creations in the order of their requests. Creations in partition 0 are sent without waiting, because the
/// partition responds in order. Every other one, and every request that depends on an incomplete one, waits until the earlier ones are
/// complete.
/// </remarks>
internal sealed class SessionWatches
{
    /// <summary>The number of creations that can be incomplete before further requests wait.</summary>
    private const int CreatingMax = 200;

    /// <summary>Protects changes of the watches from readers on other threads.</summary>
    private readonly Lock _lock = new();
    private readonly Queue<ClientWatch> _creating = [];
    private readonly ArrayBufferWriter<WatchDelivery> _responses = new();
    private readonly IWatchFeeds _sources;
    private readonly PartitionFeeds _feeds;
    private readonly SessionProgress _progress;
    private readonly WatchOwner _client;
    private readonly Action<ClientWatch>? _delayStart;
    private Dictionary<long, ClientWatch> _watches = [];
    private long _nextId;

    /// <summary>Creates the watches of a session.</summary>
    /// <param name="sources">Opens feeds.</param>
    /// <param name="feeds">The feeds of the session.</param>
    /// <param name="client">The client.</param>
    /// <param name="delayStart">
    /// Calls <see cref="Start"/> some time after the creation of a watch; null to start watches immediately.
    /// </param>
    public SessionWatches(IWatchFeeds sources, PartitionFeeds feeds, WatchOwner client, Action<ClientWatch>? delayStart)
    {
        _client = client;
        _sources = sources;
        _feeds = feeds;
        _progress = new SessionProgress(feeds);
        _delayStart = delayStart;
    }

    /// <summary>Gets the responses to send.</summary>
    public ReadOnlyMemory<WatchDelivery> Responses => _responses.WrittenMemory;

    /// <summary>Returns the requests of the open watches. Thread-safe.</summary>
    public WatchCreation[] FindOpen()
    {
        lock (_lock)
        {
            return [.. _watches.Values.Select(static watch => watch.Creation)];
        }
    }

    /// <summary>Removes the responses. They must have been sent.</summary>
    public void ClearResponses() => _responses.Clear();

    /// <summary>Handles a request of the client.</summary>
    /// <returns>False if the request must wait until earlier creations are complete.</returns>
    public bool TryHandle(WatchRequest request)
    {
        switch (request.RequestUnionCase)
        {
            case WatchRequest.RequestUnionOneofCase.CreateRequest:
                return TryCreate(request.CreateRequest);
            case WatchRequest.RequestUnionOneofCase.CancelRequest:
                return TryCancel(request.CancelRequest.WatchId);
            case WatchRequest.RequestUnionOneofCase.ProgressRequest when _watches.Count > 0:
                _progress.Request();
                return true;
            default:
                return true;
        }
    }

    /// <summary>Handles a delivery of a partition.</summary>
    public void Handle(PartitionFeed feed, in WatchDelivery delivery)
    {
        var notice = delivery.Notice;
        if (notice.Kind == WatchNoticeKind.Progress && delivery.WatchId == WatchNotice.NoWatcher)
        {
            feed.OnProgress(notice.Revision);
            CompleteProgress();
            return;
        }

        if (!feed.TryFind(delivery, out var subscription))
        {
            return;
        }

        var watch = subscription.Watch;
        switch (notice.Kind)
        {
            case WatchNoticeKind.Events:
                OnEvents(subscription, notice);
                break;
            case WatchNoticeKind.Created:
                feed.Confirm(subscription);
                OnConfirmed(subscription, notice.Revision);
                break;
            case WatchNoticeKind.Progress:
                if (watch.IsReceiving && watch.Subscriptions.Count == 1)
                {
                    Respond(watch.Id, notice);
                }

                break;
            case WatchNoticeKind.Compacted:
                feed.Remove(subscription);
                OnCompacted(watch, subscription, notice);
                break;
            case WatchNoticeKind.Moved:
                feed.Remove(subscription);
                _feeds.Follow(subscription, notice);
                break;
            case WatchNoticeKind.Refused:
                feed.Remove(subscription);
                _feeds.Retry(subscription);
                break;
            default:
                throw new InvalidOperationException(
                    $"Partition {feed.Partition} sent {notice.Kind} for a subscription that was not canceled.");
        }
    }

    /// <summary>Lets a created watch receive events.</summary>
    public void Start(ClientWatch watch)
    {
        watch.IsReceiving = true;
        _feeds.PlaceWaiting(watch);
    }

    /// <summary>Sends the response to progress requests if it is complete.</summary>
    public void CompleteProgress()
    {
        if (_progress.TryComplete() is { } revision)
        {
            Respond(WatchNotice.NoWatcher, new WatchNotice(WatchNoticeKind.Progress, revision));
        }
    }

    private static bool IsInPartition0(ClientWatch watch) =>
        watch.Subscriptions.Count == 1 && watch.Subscriptions.All(static subscription => subscription.Partition == 0);

    private void Respond(long id, WatchNotice notice) => _responses.Write([new WatchDelivery(id, notice)]);

    private bool TryCreate(WatchCreateRequest request)
    {
        var isFirst = _creating.Count == 0;
        if (!isFirst && (_creating.Count == CreatingMax || !IsInPartition0(_creating.Peek())))
        {
            return false;
        }

        var creation = WatchTranslation.ToCreation(request);
        var slices = _sources.Map.Split(creation.Range);
        var isIdInUse = creation.WatchId is { } chosen && _watches.ContainsKey(chosen);
        var denial = _client.FindRefusal(creation.Range);
        var refusal = CreationRefusal.Find(creation, denial, isIdInUse, slices, _sources.Revision);
        if (!isFirst && (refusal is not null || slices is not [{ Partition.Id: 0 }]))
        {
            return false;
        }

        var bytes = Cost.OfWatch(creation.Range, slices.Count);
        if (refusal is null && _client.Account?.OpenWatch(bytes) is { } limit)
        {
            if (!isFirst)
            {
                return false;
            }

            denial = limit;
            refusal = CreationRefusal.Find(creation, denial, isIdInUse, slices, _sources.Revision);
        }

        if (refusal is not null)
        {
            if (denial is { } status)
            {
                _client.OnRefused?.Invoke(request, status);
            }

            Respond(WatchNotice.NoWatcher, refusal);
            return true;
        }

        var watch = new ClientWatch(creation.WatchId ?? NextId(), creation, startsLate: _delayStart is not null) { MemoryBytes = bytes };
        var subscription = new Subscription(watch, null, creation.Range) { NextRevision = creation.StartRevision };
        lock (_lock)
        {
            _watches.Add(watch.Id, watch);
        }

        _creating.Enqueue(watch);
        watch.Subscriptions.Add(subscription);
        _feeds.Place(subscription);
        return true;
    }

    /// <summary>Ids increase, skip those that the client chose, and are not used again.</summary>
    private long NextId()
    {
        while (_watches.ContainsKey(_nextId))
        {
            _nextId++;
        }

        return _nextId++;
    }

    private bool TryCancel(long id)
    {
        if (!_watches.TryGetValue(id, out var watch))
        {
            return true;
        }

        if (watch.IsCreated)
        {
            End(watch);
            Respond(id, new WatchNotice(WatchNoticeKind.Canceled, _sources.Revision));
        }

        return watch.IsCreated;
    }

    private void End(ClientWatch watch)
    {
        lock (_lock)
        {
            _watches.Remove(watch.Id);
            _watches = Tables.Shrink(_watches);
        }

        _client.Account?.CloseWatch(watch.MemoryBytes);
        _feeds.Cancel(watch);
    }

    private void OnEvents(Subscription subscription, WatchNotice notice)
    {
        var watch = subscription.Watch;
        if (!watch.IsReceiving)
        {
            // The partition sends the events again when the client can receive them.
            _feeds.Suspend(subscription);
            return;
        }

        if (!notice.IsFragment)
        {
            subscription.NextRevision = notice.EventRevision + 1;
        }

        Respond(watch.Id, notice);
    }

    private void OnConfirmed(Subscription subscription, long revision)
    {
        var watch = subscription.Watch;
        if (subscription.HasStarted)
        {
            return;
        }

        if (_creating.Peek() != watch)
        {
            // An earlier creation was refused by the partition and is repeated. This one is repeated after it.
            watch.IsOutOfTurn = true;
            _feeds.Suspend(subscription);
            return;
        }

        subscription.HasStarted = true;
        subscription.NextRevision = subscription.NextRevision == 0 ? revision + 1 : subscription.NextRevision;
        watch.Revision = Math.Max(watch.Revision, revision);
        if (watch.Subscriptions.All(static other => other.HasStarted))
        {
            OnCreated(watch);
        }
    }

    private void OnCreated(ClientWatch watch)
    {
        watch.IsCreated = true;
        Respond(watch.Id, new WatchNotice(WatchNoticeKind.Created, watch.Revision));
        _creating.Dequeue();
        if (_creating.TryPeek(out var next) && next.IsOutOfTurn)
        {
            next.IsOutOfTurn = false;
            _feeds.PlaceWaiting(next);
        }

        if (_delayStart is null)
        {
            Start(watch);
        }
        else
        {
            _delayStart(watch);
        }
    }

    private void OnCompacted(ClientWatch watch, Subscription subscription, WatchNotice notice)
    {
        watch.Subscriptions.Remove(subscription);
        if (!watch.IsCreated)
        {
            OnCreated(watch);
        }

        End(watch);
        Respond(watch.Id, notice);
    }
}
