namespace Coordination.Consul;

/// <summary>
/// Wakes the subscribers of changed keys, and remembers deletions, because the index of a range must also grow when a key disappears. One
/// loop reports the changes, and any thread can read and subscribe.
/// </summary>
internal sealed class ChangeTracker
{
    /// <summary>Beyond this number, all deletions are forgotten, and the indexes of all ranges grow once.</summary>
    private const int DeletionsMax = 10_000;

    /// <summary>The maximum total length of the deleted keys that are remembered.</summary>
    private const int DeletedBytesMax = 2 << 20;

    private static readonly TimeSpan LagMax = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly HashSet<Subscription> _subscriptions = [];
    private readonly SortedSet<Key> _deleted = [];
    private readonly Dictionary<Key, long> _deletions = [];
    private long _deletedBytes;

    /// <summary>Any key can have been deleted up to this revision.</summary>
    private long _floor;

    /// <summary>The revision of the last change; 0 while the store is not followed.</summary>
    private long _revision;

    public static ConsulException NotFollowing() => ConsulException.Failed(
        "No cluster leader, or this agent may not follow the store. Retry; the log of the agent has the reason.");

    /// <summary>Starts again without a history, and wakes all subscribers.</summary>
    /// <param name="revision">The revision from which on all changes are reported; 0 if none will be.</param>
    public void Reset(long revision)
    {
        lock (_lock)
        {
            ForgetLocked(revision);
            _revision = revision;
            foreach (var subscription in _subscriptions)
            {
                subscription.Wake();
            }
        }
    }

    public void AddDeletions(IEnumerable<Key> keys, long revision)
    {
        lock (_lock)
        {
            foreach (var key in keys)
            {
                _deletedBytes += _deleted.Add(key) ? key.Bytes.Length : 0;
                _deletions[key] = revision;
                if (_deletions.Count > DeletionsMax || _deletedBytes > DeletedBytesMax)
                {
                    ForgetLocked(revision);
                    return;
                }
            }
        }
    }

    /// <summary>Wakes the subscribers of a key that has not changed itself.</summary>
    public void Wake(Key key)
    {
        lock (_lock)
        {
            Publish([key], _revision);
        }
    }

    /// <summary>Wakes the subscribers of keys. Their deletions must have been added before.</summary>
    public void Publish(IReadOnlyList<Key> keys, long revision)
    {
        Subscription[] subscriptions;
        lock (_lock)
        {
            _revision = revision;
            subscriptions = [.. _subscriptions];
        }

        // A large deletion can take seconds here, and each request needs the lock.
        foreach (var subscription in subscriptions)
        {
            for (var i = 0; i < keys.Count && !subscription.Changed.IsCompleted; i++)
            {
                if (subscription.Concerns(keys[i]))
                {
                    subscription.Wake();
                }
            }
        }
    }

    /// <summary>Returns a revision after which no key of a range is known to have been deleted.</summary>
    public long GetLastDeletion(KeyRange range)
    {
        lock (_lock)
        {
            return _deleted.Count == 0 || _deleted.Max < range.Start
                ? _floor
                : _deleted.GetViewBetween(range.Start, _deleted.Max).TakeWhile(range.Contains).Select(key => _deletions[key])
                    .Append(_floor).Max();
        }
    }

    public Subscription Subscribe(Predicate<Key> concerns)
    {
        var subscription = new Subscription(this, concerns);
        lock (_lock)
        {
            _subscriptions.Add(subscription);
        }

        return subscription;
    }

    /// <summary>Waits some seconds at most until the changes up to a revision were reported. Returns whether they were.</summary>
    public async Task<bool> TryReachAsync(long revision, CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _revision) >= revision)
        {
            return true;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(LagMax);
        while (!limit.IsCancellationRequested)
        {
            using var subscription = Subscribe(static _ => true);
            if (Volatile.Read(ref _revision) >= revision)
            {
                return true;
            }

            await subscription.Changed.WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return Volatile.Read(ref _revision) >= revision;
    }

    private void ForgetLocked(long revision)
    {
        _deleted.Clear();
        _deletions.Clear();
        (_floor, _deletedBytes) = (revision, 0);
    }

    /// <summary>Waits for the first change of some keys.</summary>
    internal sealed class Subscription(ChangeTracker tracker, Predicate<Key> concerns) : IDisposable
    {
        private readonly TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Predicate<Key> Concerns => concerns;

        public Task Changed => _changed.Task;

        public void Wake() => _changed.TrySetResult();

        /// <inheritdoc/>
        public void Dispose()
        {
            lock (tracker._lock)
            {
                tracker._subscriptions.Remove(this);
            }
        }
    }
}
