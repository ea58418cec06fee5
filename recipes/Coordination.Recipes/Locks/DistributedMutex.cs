namespace Coordination.Recipes;

/// <summary>
/// A cluster-wide mutual-exclusion lock. Waiters acquire it in FIFO order. See <see cref="LockHandle"/> for the guarantees when processes
/// pause, connections break and leases end. The keys are those of etcd's concurrency package (<c>NAME/LEASE</c>, with the lease in
/// hexadecimal digits), so <c>etcdctl lock NAME</c>, etcd's Lock service and Go programs can share the lock. Thread-safe: every call
/// acquires the lock for a new holder.
/// </summary>
/// <example><code>
/// var mutex = new DistributedMutex(client.Root, "locks/report");
/// await using LockHandle handle = await mutex.AcquireAsync();
/// await handle.PutAsync("report/state", "running");
/// </code></example>
public sealed class DistributedMutex
{
    private readonly CoordinationNamespace _store;
    private readonly SelfWaitCheck _selfWait;
    private readonly TimeProvider _time;
    private volatile LeaseLock _lock;

    /// <summary>Initializes a lock. Sends no request.</summary>
    /// <param name="store">The namespace of the lock.</param>
    /// <param name="name">The name of the lock. It is independent of longer names that begin with it.</param>
    /// <param name="options">The options; null for the default.</param>
    /// <exception cref="ArgumentException">The name is empty, or an option is invalid.</exception>
    public DistributedMutex(CoordinationNamespace store, Key name, LockOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(store);
        options = (options ?? LockOptions.Default).Check();
        (_store, _time) = (store, options.TimeProvider);
        _selfWait = new SelfWaitCheck(store, name);
        var prefix = RecipeName.Prefix(name);
        var delayMarker = name.Append(WaiterKeys.DelaySuffix);
        _lock = new LeaseLock(
            store,
            prefix,
            new WaiterQueue(store, KeyRange.Prefix(prefix), delayMarker: delayMarker) { CountsAllKeys = options.CountsAllKeys },
            options,
            new LockDelay(store, delayMarker, options.LockDelay));
    }

    /// <summary>
    /// Waits in the queue until the lock is acquired. The wait survives broken connections and failures of servers. If its lease is lost,
    /// it starts again at the end of the queue.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait and leaves the queue.</param>
    /// <exception cref="RequestRefusedException">
    /// The server rejected the lease or the keys, because the store is full or the user has no permission.
    /// </exception>
    /// <exception cref="UnavailableException">No server responded in time. The caller is not in the queue.</exception>
    public Task<LockHandle> AcquireAsync(CancellationToken cancellationToken = default) =>
        TryAcquireAsync(Timeout.InfiniteTimeSpan, cancellationToken)!;

    /// <summary>Acquires the lock if it becomes available in time.</summary>
    /// <param name="timeout">
    /// The longest wait for other holders; zero to return immediately if the lock is held. Requests to the servers are limited by
    /// <see cref="CoordinationClientOptions.RequestTimeout"/> instead.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait and leaves the queue.</param>
    /// <returns>The lock, or null if another holder has it when the time is up.</returns>
    /// <exception cref="UnavailableException">No server answered, so it is unknown whether the lock is available.</exception>
    public Task<LockHandle?> TryAcquireAsync(TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        _selfWait.TrackAsync(
            AcquireAsPermittedAsync(static (one, timeout, token) => one.TryAcquireAsync(timeout, token), timeout, cancellationToken),
            canWait: timeout != TimeSpan.Zero);

    /// <summary>
    /// Waits for the lock and acquires it with an existing session. That saves renewals if many locks are held, but all locks of the
    /// session are lost together. Disposing the handle releases the lock and keeps the session.
    /// </summary>
    /// <param name="session">The session. It can hold each lock only once.</param>
    /// <param name="cancellationToken">Cancels the wait and leaves the queue, as soon as a server responds.</param>
    /// <exception cref="LockLostException">The session was lost during the wait.</exception>
    /// <exception cref="InvalidOperationException">The session already holds this lock or waits for it.</exception>
    public Task<LockHandle> AcquireInSessionAsync(LeaseSession session, CancellationToken cancellationToken = default) =>
        _selfWait.TrackAsync(AcquireAsPermittedAsync(
            (one, own, token) => one.AcquireInSessionAsync(own, DescribeAttemptInSession(), token),
            session, cancellationToken));

    /// <summary>
    /// Waits for the lock and acquires it for a lease that another process renews. Servers use this for their clients. A repeated call with
    /// the same lease keeps the position in the queue. The lock delay does not apply. To release the lock, delete the key or revoke the
    /// lease.
    /// </summary>
    /// <param name="lease">The lease.</param>
    /// <param name="cancellationToken">Cancels the wait and leaves the queue, as soon as a server responds.</param>
    /// <returns>The holder's key and fencing token.</returns>
    /// <exception cref="LeaseNotFoundException">The lease does not exist.</exception>
    /// <exception cref="LockLostException">The lease ended during the wait.</exception>
    public async Task<(Key Key, FencingToken Token)> AcquireForLeaseAsync(LeaseId lease, CancellationToken cancellationToken = default)
    {
        var (holder, _) = await AcquireKeyForLeaseAsync(lease, cancellationToken).ConfigureAwait(false);
        return (holder.Key, new FencingToken(holder.Revision));
    }

    /// <summary>Returns the holder; null if there is none. During a lock delay, that is the waiter whose turn it is.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<LockHolderInfo?> FindHolderAsync(CancellationToken cancellationToken = default) =>
        await LockHolderInfo.ReadAsync(_store, _lock.Name, static _ => 1, cancellationToken).ConfigureAwait(false) is [var holder]
            ? holder
            : null;

    /// <summary>Like <see cref="AcquireForLeaseAsync"/>; also returns the revision at which the lock became available.</summary>
    internal async Task<(OwnedKey Holder, long Revision)> AcquireKeyForLeaseAsync(LeaseId lease, CancellationToken cancellationToken)
    {
        var (holder, _, revision) = await _lock.AcquireForLeaseAsync(lease, default, cancellationToken).ConfigureAwait(false);
        return (holder, revision);
    }

    private byte[] DescribeAttemptInSession()
    {
        var description = HolderDocument.OfThisProcess(_time.GetUtcNow(), attempt: $"{Guid.NewGuid():n}");
        return (description with { Holds = SelfWaitCheck.FindHolds() }).Write();
    }

    /// <summary>Acquires the lock without the delay marker if the user may use only the queue, which is enough in etcd.</summary>
    private async Task<T> AcquireAsPermittedAsync<TArgument, T>(
        Func<LeaseLock, TArgument, CancellationToken, Task<T>> acquire, TArgument argument, CancellationToken cancellationToken)
    {
        var current = _lock;
        try
        {
            return await acquire(current, argument, cancellationToken).ConfigureAwait(false);
        }
        catch (RequestRefusedException refusal) when (
            refusal.Error == CoordinationError.PermissionDenied && current.TryWithoutDelay() is { } plain)
        {
            var result = await acquire(plain, argument, cancellationToken).ConfigureAwait(false);
            _lock = plain;
            return result;
        }
    }
}
