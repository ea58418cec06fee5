namespace Coordination.Recipes;

/// <summary>
/// A cluster-wide semaphore: a limited number of holders have a permit at the same time. Waiters acquire permits in FIFO order. See
/// <see cref="LockHandle"/> for the guarantees when processes pause, connections break and leases end. The keys are <c>NAME/LEASE</c>; with
/// one permit it is a <see cref="DistributedMutex"/> without lock delay. All processes must use the same number of permits, since each
/// enforces only its own number. A fencing token cannot identify a stale holder here, because several holders are valid. Thread-safe.
/// </summary>
public sealed class DistributedSemaphore
{
    private readonly CoordinationNamespace _store;
    private readonly int _permits;
    private readonly LeaseLock _lock;
    private readonly SelfWaitCheck _selfWait;

    /// <summary>Initializes a semaphore. Sends no request.</summary>
    /// <param name="store">The namespace of the keys.</param>
    /// <param name="name">The name of the semaphore. It is independent of longer names that begin with it.</param>
    /// <param name="permits">The number of concurrent holders; above 0.</param>
    /// <param name="options">The options; null for the default. A semaphore has no lock delay.</param>
    /// <exception cref="ArgumentException">The name is empty, the number of permits is not above 0, or an option is invalid.</exception>
    public DistributedSemaphore(CoordinationNamespace store, Key name, int permits, LockOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(permits);
        var prefix = RecipeName.Prefix(name);
        (_store, _permits) = (store, permits);
        _selfWait = new SelfWaitCheck(store, name, permits);
        _lock = new LeaseLock(
            store, prefix, new WaiterQueue(store, KeyRange.Prefix(prefix), permits), (options ?? LockOptions.Default).Check());
    }

    /// <summary>Waits in the queue until a permit is acquired.</summary>
    /// <param name="cancellationToken">Cancels the wait and leaves the queue.</param>
    /// <exception cref="UnavailableException">No server responded in time. The caller is not in the queue.</exception>
    public Task<LockHandle> AcquireAsync(CancellationToken cancellationToken = default) =>
        _selfWait.TrackAsync(_lock.AcquireAsync(cancellationToken));

    /// <summary>Acquires a permit if one becomes available in time.</summary>
    /// <param name="timeout">
    /// The longest wait for other holders; zero to return immediately if no permit is available. Requests to the servers are limited by
    /// <see cref="CoordinationClientOptions.RequestTimeout"/> instead.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait and leaves the queue.</param>
    /// <returns>The permit, or null if other holders have all permits when the time is up.</returns>
    /// <exception cref="UnavailableException">No server answered, so it is unknown whether a permit is available.</exception>
    public Task<LockHandle?> TryAcquireAsync(TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        _selfWait.TrackAsync(_lock.TryAcquireAsync(timeout, cancellationToken), canWait: timeout != TimeSpan.Zero);

    /// <summary>Returns the holders of permits, the oldest first.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public Task<IReadOnlyList<LockHolderInfo>> GetHoldersAsync(CancellationToken cancellationToken = default) =>
        LockHolderInfo.ReadAsync(_store, _lock.Name, _ => _permits, cancellationToken);
}
