using System.Diagnostics.CodeAnalysis;
using Coordination.Replication;
using Coordination.Replication.Watching;

namespace Coordination.Api.Watching;

/// <summary>The feed of one partition in a session, and the subscriptions on it. Only the session's loop uses it.</summary>
internal sealed class PartitionFeed : IDisposable
{
    /// <summary>The first id for subscriptions that cannot have the id of their watch. Clients hardly choose such ids.</summary>
    private const long FirstNumber = 1L << 62;

    private readonly IWatchFeed _source;
    private readonly Action _received;
    private readonly HashSet<long> _canceled = [];
    private readonly CancellationTokenSource _closing = new();
    private readonly CancellationToken _closed;
    private Dictionary<long, Subscription> _subscriptions = [];
    private Task _sent = Task.CompletedTask;
    private long _nextNumber = FirstNumber;
    private int _unconfirmed;
    private int _renumbered;
    private bool _isProgressRequested;
    private long? _progress;

    /// <summary>Creates the feed.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="source">The source of its events. The feed disposes it.</param>
    /// <param name="received">Called from any thread when the requested batch has arrived or the feed has ended.</param>
    public PartitionFeed(uint partition, IWatchFeed source, Action<PartitionFeed> received)
    {
        Partition = partition;
        _source = source;
        _received = () => received(this);
        _closed = _closing.Token;
    }

    public uint Partition { get; }

    /// <inheritdoc cref="IWatchFeed.Term"/>
    public ulong Term => _source.Term;

    public IReadOnlyCollection<Subscription> Subscriptions => _subscriptions.Values;

    /// <summary>Gets the batch that was requested last. It is empty if the feed has ended.</summary>
    public Task<ReadOnlyMemory<WatchDelivery>> Batch { get; private set; } = Task.FromResult(ReadOnlyMemory<WatchDelivery>.Empty);

    /// <summary>
    /// Gets a value that indicates whether events can be sent to the client unchanged: all ids are those of the watches. Only the feed of
    /// partition 0 does this. It lasts as long as the session, so that nothing depends on <see cref="Subscription.NextRevision"/>.
    /// </summary>
    private bool IsDirect => Partition == 0 && _renumbered == 0 && _canceled.Count == 0;

    /// <summary>Releases the last batch, and requests the next one.</summary>
    public void RequestBatch()
    {
        Batch = _source.TakeAsync().AsTask();
        if (Batch.IsCompleted)
        {
            _received();
        }
        else
        {
            Batch.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(_received);
        }
    }

    /// <summary>Returns the number of events at the start of a batch that can be sent to the client unchanged.</summary>
    public int CountDirect(ReadOnlySpan<WatchDelivery> batch)
    {
        var count = 0;
        while (IsDirect && count < batch.Length && batch[count].Notice.Kind == WatchNoticeKind.Events)
        {
            count++;
        }

        return count;
    }

    /// <summary>Adds a subscription, and requests it from the partition.</summary>
    public void Add(Subscription subscription)
    {
        var watch = subscription.Watch;
        var isDirect = Partition == 0 && watch.Subscriptions.Count == 1 && !watch.StartsLate && watch.Id != WatchNotice.NoWatcher
            && !IsInUse(watch.Id);
        subscription.Number = isDirect ? watch.Id : NextNumber();
        subscription.IsRenumbered = !isDirect;
        subscription.Feed = this;
        subscription.IsConfirmed = false;
        _subscriptions.Add(subscription.Number, subscription);
        _renumbered += isDirect ? 0 : 1;
        _unconfirmed++;
        ResetProgress();

        var creation = subscription.ToCreation();
        Send((source, closed) => source.CreateAsync(creation, closed));
    }

    /// <summary>Removes a subscription, and cancels it in the partition.</summary>
    public void Cancel(Subscription subscription)
    {
        Remove(subscription);
        var number = subscription.Number;
        _canceled.Add(number);
        Send((source, closed) => source.CancelAsync(number, closed));
    }

    /// <summary>Removes a subscription that the partition has ended.</summary>
    public void Remove(Subscription subscription)
    {
        _subscriptions.Remove(subscription.Number);
        _subscriptions = Tables.Shrink(_subscriptions);
        _renumbered -= subscription.IsRenumbered ? 1 : 0;
        _unconfirmed -= subscription.IsConfirmed ? 0 : 1;
        subscription.Feed = null;
    }

    /// <summary>Marks a subscription as confirmed by the partition.</summary>
    public void Confirm(Subscription subscription)
    {
        if (!subscription.IsConfirmed)
        {
            subscription.IsConfirmed = true;
            _unconfirmed--;
        }
    }

    /// <summary>Finds the subscription that a delivery is for. There is none if it was canceled in the meantime.</summary>
    public bool TryFind(in WatchDelivery delivery, [NotNullWhen(true)] out Subscription? subscription)
    {
        if (_subscriptions.TryGetValue(delivery.WatchId, out subscription))
        {
            return true;
        }

        if (delivery.Notice.Kind is not (WatchNoticeKind.Created or WatchNoticeKind.Events or WatchNoticeKind.Progress))
        {
            // It was the last delivery with this id.
            _canceled.Remove(delivery.WatchId);
        }

        return false;
    }

    /// <summary>Discards the progress, so that the next one is that of a new request.</summary>
    public void ResetProgress()
    {
        _isProgressRequested = false;
        _progress = null;
    }

    /// <summary>
    /// Returns the revision up to which all subscriptions have received their events. Returns null, and requests it, if it is not known.
    /// </summary>
    public long? FindProgress()
    {
        if (!_isProgressRequested && _unconfirmed == 0)
        {
            _isProgressRequested = true;
            Send(static (source, closed) => source.RequestProgressAsync(closed));
        }

        return _progress;
    }

    /// <summary>Handles the progress that the partition sent. It does not cover subscriptions that are not confirmed.</summary>
    public void OnProgress(long revision)
    {
        _progress = _isProgressRequested && _unconfirmed == 0 ? revision : null;
        if (Partition == 0)
        {
            return;
        }

        foreach (var subscription in _subscriptions.Values)
        {
            if (subscription.IsConfirmed)
            {
                subscription.NextRevision = Math.Max(subscription.NextRevision, revision + 1);
            }
        }
    }

    /// <summary>Ends the feed, and with it the subscriptions in the partition.</summary>
    public void Dispose()
    {
        _closing.Cancel();
        _closing.Dispose();
        _source.Dispose();
    }

    private bool IsInUse(long number) => _subscriptions.ContainsKey(number) || _canceled.Contains(number);

    private long NextNumber()
    {
        while (IsInUse(_nextNumber))
        {
            _nextNumber++;
        }

        return _nextNumber++;
    }

    /// <summary>Sends a request after the earlier ones. The loop does not wait for a partition that has too many of them.</summary>
    private void Send(Func<IWatchFeed, CancellationToken, ValueTask> request) => _sent = SendAsync(_sent, request);

    private async Task SendAsync(Task earlier, Func<IWatchFeed, CancellationToken, ValueTask> request)
    {
        await earlier.ConfigureAwait(false);
        try
        {
            await request(_source, _closed).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (_closed.IsCancellationRequested)
        {
            // The subscriptions continue on another feed, or the session has ended.
        }
        catch
        {
            // The client would wait forever for the response to this request and to all later ones. Without its source, the feed ends.
            _source.Dispose();
            throw;
        }
    }
}
