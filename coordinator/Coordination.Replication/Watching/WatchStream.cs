namespace Coordination.Replication.Watching;

/// <summary>
/// A client's stream of watch requests and responses. The hub processes the requests in order, and one reader gets the responses in order.
/// Calls wait only while the stream has too many pending requests.
/// </summary>
public sealed class WatchStream : IDisposable
{
    private readonly WatchHub _hub;
    private readonly SemaphoreSlim _requests;
    private ITimer? _notifyTimer;
    private int _isNotifyPosted;

    internal WatchStream(WatchHub hub, WatchHubOptions options, QueueBudget budget)
    {
        _hub = hub;
        _requests = new SemaphoreSlim(options.RequestsMax);
        Queue = new DeliveryQueue(options, budget);
    }

    /// <summary>Gets the reason why the stream ended.</summary>
    public WatchStreamEnd End => Queue.End;

    /// <summary>Gets or sets the action that stops a blocked reader when the stream is dropped. It must not block.</summary>
    public Action? Dropped { get; set; }

    internal DeliveryQueue Queue { get; }

    internal WatcherSet Watchers { get; } = new();

    /// <summary>
    /// Requests a watcher. <see cref="TakeAsync"/> returns the response before the watcher's events. Waits while too many responses are
    /// pending.
    /// </summary>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    public ValueTask CreateAsync(WatchCreation creation, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(creation);
        return RequestAsync(new HubInput(HubInputKind.Create, this, creation), cancellation);
    }

    /// <summary>Cancels a watcher. The response is its last delivery.</summary>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    public ValueTask CancelAsync(long watchId, CancellationToken cancellation) =>
        RequestAsync(new HubInput(HubInputKind.Cancel, this, Number: watchId), cancellation);

    /// <summary>
    /// Requests the revision up to which all watchers of the stream have received their events. The response follows when all are up to
    /// date, and can cover several requests. A stream without watchers gets no response.
    /// </summary>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    public ValueTask RequestProgressAsync(CancellationToken cancellation) =>
        RequestAsync(new HubInput(HubInputKind.Progress, this), cancellation);

    /// <summary>
    /// Takes the queued deliveries in order, and waits if there are none. Returns nothing when the stream has ended. The deliveries are
    /// valid, and count against the stream's limit, until the next call. Not thread-safe.
    /// </summary>
    public ValueTask<ReadOnlyMemory<WatchDelivery>> TakeAsync()
    {
        var drained = Queue.Release(out var answers);
        if (answers > 0)
        {
            _requests.Release(answers);
        }

        if (drained)
        {
            _hub.Post(new HubInput(HubInputKind.Wake));
        }

        return Queue.TakeAsync();
    }

    /// <summary>Ends the stream and its watchers. Thread-safe and idempotent.</summary>
    public void Dispose()
    {
        if (Queue.End != WatchStreamEnd.Closed)
        {
            Queue.EndWith(WatchStreamEnd.Closed);
            _hub.Post(new HubInput(HubInputKind.Close, this));
        }
    }

    /// <summary>For the hub: adds the response to a request.</summary>
    internal void Answer(long watchId, WatchNotice notice) => Queue.AddAnswer(new WatchDelivery(watchId, notice));

    /// <summary>For the hub: completes a request that needs no response.</summary>
    internal void Done() => _requests.Release();

    /// <summary>For the hub: starts progress notifications.</summary>
    internal void StartNotifying(TimeProvider time, TimeSpan interval) =>
        _notifyTimer ??= time.CreateTimer(static stream => ((WatchStream)stream!).NotifyDue(), this, interval, interval);

    /// <summary>For the hub: marks the due notification as processed.</summary>
    internal void Notified() => Volatile.Write(ref _isNotifyPosted, 0);

    /// <summary>For the hub: stops progress notifications after the stream has ended.</summary>
    internal void StopNotifying() => _notifyTimer?.Dispose();

    private void NotifyDue()
    {
        if (Interlocked.Exchange(ref _isNotifyPosted, 1) == 0)
        {
            _hub.Post(new HubInput(HubInputKind.NotifyDue, this));
        }
    }

    private async ValueTask RequestAsync(HubInput request, CancellationToken cancellation)
    {
        await _requests.WaitAsync(cancellation).ConfigureAwait(false);
        _hub.Post(request);
    }
}
