namespace Coordination.Recipes;

/// <summary>
/// A cluster-wide lock for many readers or one writer. Waiters acquire it in FIFO order: a reader waits for all earlier writers, a writer
/// for all earlier readers and writers, so neither can starve. See <see cref="LockHandle"/> for the guarantees when processes pause,
/// connections break and leases end. The keys are <c>NAME/read/LEASE</c> and <c>NAME/write/LEASE</c>, as in etcd's RWMutex recipe. Only the
/// fencing tokens of writers can identify a stale holder, and only among writers, since many readers hold the lock at the same time.
/// Thread-safe.
/// </summary>
public sealed class DistributedReaderWriterLock
{
    private readonly CoordinationNamespace _store;
    private readonly Key _name;
    private readonly LeaseLock _readers;
    private readonly LeaseLock _writers;
    private readonly SelfWaitCheck _selfWait;

    /// <summary>Initializes a lock. Sends no request.</summary>
    /// <param name="store">The namespace of the lock.</param>
    /// <param name="name">The name of the lock. It is independent of longer names that begin with it.</param>
    /// <param name="options">The options; null for the default. This lock has no lock delay.</param>
    /// <exception cref="ArgumentException">The name is empty, or an option is invalid.</exception>
    public DistributedReaderWriterLock(CoordinationNamespace store, Key name, LockOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(store);
        options = (options ?? LockOptions.Default).Check();
        var prefix = RecipeName.Prefix(name);
        var write = prefix.Append("write/");
        (_store, _name) = (store, name);
        _selfWait = new SelfWaitCheck(store, name);
        _readers = new LeaseLock(store, prefix.Append("read/"), new WaiterQueue(store, KeyRange.Prefix(write)), options);
        _writers = new LeaseLock(store, write, new WaiterQueue(store, KeyRange.Prefix(prefix)), options);
    }

    /// <summary>Acquires the lock for reading, after all earlier writers.</summary>
    /// <param name="cancellationToken">Cancels the wait and leaves the queue.</param>
    /// <exception cref="UnavailableException">No server responded in time. The caller is not in the queue.</exception>
    public Task<LockHandle> AcquireReadAsync(CancellationToken cancellationToken = default) =>
        _selfWait.TrackAsync(_readers.AcquireAsync(cancellationToken), isReader: true);

    /// <summary>Acquires the lock for writing, after all earlier readers and writers.</summary>
    /// <param name="cancellationToken">Cancels the wait and leaves the queue.</param>
    /// <exception cref="UnavailableException">No server responded in time. The caller is not in the queue.</exception>
    public Task<LockHandle> AcquireWriteAsync(CancellationToken cancellationToken = default) =>
        _selfWait.TrackAsync(_writers.AcquireAsync(cancellationToken));

    /// <summary>Acquires the lock for reading if it becomes available in time.</summary>
    /// <param name="timeout">
    /// The longest wait for other holders; zero to return immediately if the lock is not available. Requests to the servers are limited by
    /// <see cref="CoordinationClientOptions.RequestTimeout"/> instead.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait and leaves the queue.</param>
    /// <returns>The lock, or null if a writer has it or waits for it when the time is up.</returns>
    /// <exception cref="UnavailableException">No server answered, so it is unknown whether the lock is available.</exception>
    public Task<LockHandle?> TryAcquireReadAsync(TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        _selfWait.TrackAsync(_readers.TryAcquireAsync(timeout, cancellationToken), canWait: timeout != TimeSpan.Zero, isReader: true);

    /// <summary>Acquires the lock for writing if it becomes available in time.</summary>
    /// <param name="timeout">
    /// The longest wait for other holders; zero to return immediately if the lock is held. Requests to the servers are limited by
    /// <see cref="CoordinationClientOptions.RequestTimeout"/> instead.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait and leaves the queue.</param>
    /// <returns>The lock, or null if other holders have it when the time is up.</returns>
    /// <exception cref="UnavailableException">No server answered, so it is unknown whether the lock is available.</exception>
    public Task<LockHandle?> TryAcquireWriteAsync(TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        _selfWait.TrackAsync(_writers.TryAcquireAsync(timeout, cancellationToken), canWait: timeout != TimeSpan.Zero);

    /// <summary>Returns the writer that holds the lock, or its readers, the oldest first.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public Task<IReadOnlyList<LockHolderInfo>> GetHoldersAsync(CancellationToken cancellationToken = default) =>
        LockHolderInfo.ReadAsync(_store, _name, queue => Math.Max(1, queue.TakeWhile(IsReader).Count()), cancellationToken);

    private bool IsReader(KeyValue waiter) => waiter.Key == _readers.KeyOf(waiter.Lease);
}
