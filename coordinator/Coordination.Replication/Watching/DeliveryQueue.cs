using System.Threading.Tasks.Sources;

namespace Coordination.Replication.Watching;

/// <summary>
/// The queue of unsent deliveries of one stream, limited in bytes. The hub's turn builds a batch and passes it on as a whole, and one
/// reader takes everything that is queued. So the lock is taken once for many deliveries.
/// </summary>
internal sealed class DeliveryQueue : IValueTaskSource<ReadOnlyMemory<WatchDelivery>>
{
    private readonly Lock _gate = new();
    private readonly WatchHubOptions _options;
    private readonly QueueBudget _budget;
    private ManualResetValueTaskSourceCore<ReadOnlyMemory<WatchDelivery>> _waiting = new() { RunContinuationsAsynchronously = true };
    private DeliveryBatch _building = new();
    private DeliveryBatch _ready = new();
    private DeliveryBatch _taken = new();
    private long _bytes;
    private int _historyStart;
    private int _waits;
    private bool _isWaiting;
    private volatile bool _wantsDrain;
    private volatile WatchStreamEnd _end;

    public DeliveryQueue(WatchHubOptions options, QueueBudget budget)
    {
        _options = options;
        _budget = budget;
    }

    /// <summary>Gets the reason why the stream ended.</summary>
    public WatchStreamEnd End => _end;

    /// <summary>For the hub: gets or sets a value that indicates whether there are deliveries to pass on.</summary>
    public bool IsDirty { get; set; }

    /// <summary>For the hub: gets a value that indicates whether the queue is full.</summary>
    public bool IsFull => Bytes >= (_budget.IsSpent ? _options.StreamBytesLow : _options.StreamBytesMax) || _end == WatchStreamEnd.Dropped;

    /// <summary>For the hub: gets the size of the unsent deliveries.</summary>
    public long Bytes => Volatile.Read(ref _bytes) + _building.Bytes;

    private bool IsDrained => Bytes < _options.StreamBytesLow && _end != WatchStreamEnd.Dropped;

    /// <summary>For the hub: returns the number of calls of this method since the reader last took deliveries.</summary>
    public int CountWait() => Interlocked.Increment(ref _waits);

    /// <summary>For the hub: returns the memory of the deliveries without known notices, and adds the others to both collections.</summary>
    public long Measure(HashSet<WatchNotice> known, List<WatchNotice> added)
    {
        lock (_gate)
        {
            return _building.Measure(known, added) + _ready.Measure(known, added) + _taken.Measure(known, added);
        }
    }

    /// <summary>For the hub: ends the stream of a slow reader.</summary>
    public void Drop()
    {
        EndWith(WatchStreamEnd.Dropped);
        _building.Clear();
        _historyStart = 0;
    }

    /// <summary>For the hub: returns whether the queue has room again. If not, the reader wakes the hub when it has.</summary>
    public bool TryResume()
    {
        if (IsDrained)
        {
            return true;
        }

        if (_wantsDrain || _end != WatchStreamEnd.None)
        {
            return false;
        }

        lock (_gate)
        {
            _wantsDrain = !IsDrained;
            return !_wantsDrain;
        }
    }

    /// <summary>For the hub: marks the start of events from history.</summary>
    public void BeginHistory() => _historyStart = _building.Count;

    /// <summary>For the hub: groups the events from history by watcher. Does nothing when it is called again.</summary>
    public void EndHistory()
    {
        _building.GroupByWatcher(_historyStart);
        _historyStart = _building.Count;
    }

    /// <summary>For the hub: adds a delivery, even if the queue is full.</summary>
    public void Add(WatchDelivery delivery) => _building.Add(delivery);

    /// <summary>For the hub: adds the response to a request.</summary>
    public void AddAnswer(WatchDelivery delivery) => _building.AddAnswer(delivery);

    /// <summary>For the hub: passes the added deliveries to the reader.</summary>
    public void Flush()
    {
        IsDirty = false;
        var wake = false;
        ReadOnlyMemory<WatchDelivery> batch = default;
        lock (_gate)
        {
            if (_end == WatchStreamEnd.None)
            {
                Interlocked.Add(ref _bytes, _building.Bytes);
                _budget.Add(_building.Bytes);
                if (_ready.Count == 0)
                {
                    (_ready, _building) = (_building, _ready);
                }
                else
                {
                    _ready.Append(_building);
                }

                wake = _isWaiting && _ready.Count > 0;
                if (wake)
                {
                    batch = TakeLocked();
                }
            }
        }

        _building.Clear();
        if (wake)
        {
            _waiting.SetResult(batch);
        }
    }

    /// <summary>For the reader: releases the deliveries that it took the last time.</summary>
    /// <param name="answers">The number of responses among them.</param>
    /// <returns>True if the hub must be woken, because the queue has room again.</returns>
    public bool Release(out int answers)
    {
        answers = _taken.Answers;
        if (_taken.Count == 0)
        {
            return false;
        }

        lock (_gate)
        {
            if (_end == WatchStreamEnd.None)
            {
                Interlocked.Add(ref _bytes, -_taken.Bytes);
                _budget.Add(-_taken.Bytes);
            }

            _taken.Clear();
            var wasWanted = _wantsDrain && Volatile.Read(ref _bytes) < _options.StreamBytesLow;
            if (wasWanted)
            {
                _wantsDrain = false;
            }

            return wasWanted;
        }
    }

    /// <summary>
    /// For the reader: takes all queued deliveries, and waits if there are none. Returns nothing when the stream has ended.
    /// </summary>
    public ValueTask<ReadOnlyMemory<WatchDelivery>> TakeAsync()
    {
        lock (_gate)
        {
            if (_end != WatchStreamEnd.None)
            {
                return default;
            }

            if (_ready.Count > 0)
            {
                return new(TakeLocked());
            }

            _isWaiting = true;
            _waiting.Reset();
            return new(this, _waiting.Version);
        }
    }

    /// <summary>Ends the stream if it has not ended yet, and discards queued deliveries. Thread-safe.</summary>
    public void EndWith(WatchStreamEnd end)
    {
        bool wake;
        lock (_gate)
        {
            if (_end != WatchStreamEnd.None)
            {
                return;
            }

            _end = end;
            _budget.Add(-Interlocked.Exchange(ref _bytes, 0));
            _ready.Clear();
            wake = _isWaiting;
            _isWaiting = false;
        }

        if (wake)
        {
            _waiting.SetResult(default);
        }
    }

    ReadOnlyMemory<WatchDelivery> IValueTaskSource<ReadOnlyMemory<WatchDelivery>>.GetResult(short token) => _waiting.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<ReadOnlyMemory<WatchDelivery>>.GetStatus(short token) => _waiting.GetStatus(token);

    void IValueTaskSource<ReadOnlyMemory<WatchDelivery>>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _waiting.OnCompleted(continuation, state, token, flags);

    private ReadOnlyMemory<WatchDelivery> TakeLocked()
    {
        _isWaiting = false;
        _waits = 0;
        (_taken, _ready) = (_ready, _taken);
        return _taken.Items;
    }
}
