using Coordination.Recipes;

namespace Coordination.Client;

/// <summary>
/// Cluster-wide locks, which waiters acquire in FIFO order. The lock <c>report</c> is the same in the HTTP API, and is
/// <c>locks/report</c> for <c>etcdctl</c>, <c>coordctl</c> and <see cref="DistributedMutex"/>. Thread-safe.
/// </summary>
public interface ICoordinationLocks
{
    /// <summary>Waits until the lock is acquired. The wait survives broken connections and failures of servers.</summary>
    /// <param name="name">The name of the lock, without <c>locks/</c>. It can contain slashes.</param>
    /// <param name="options">The options; null for the default.</param>
    /// <param name="cancellationToken">Cancels the wait and leaves the queue.</param>
    /// <returns>The lock. Dispose it to release it.</returns>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    Task<ILockHandle> AcquireAsync(string name, LockOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Acquires the lock if it becomes available in time.</summary>
    /// <param name="name">The name of the lock, without <c>locks/</c>. It can contain slashes.</param>
    /// <param name="timeout">The longest wait for other holders; zero to return immediately if the lock is held.</param>
    /// <param name="options">The options; null for the default.</param>
    /// <param name="cancellationToken">Cancels the wait and leaves the queue.</param>
    /// <returns>The lock, or null if another holder has it when the time is up.</returns>
    /// <exception cref="UnavailableException">No server responded, so it is unknown whether the lock is available.</exception>
    Task<ILockHandle?> TryAcquireAsync(
        string name, TimeSpan timeout = default, LockOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Returns the holder of a lock; null if there is none. The lock can have another holder when the call returns.</summary>
    /// <param name="name">The name of the lock, without <c>locks/</c>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    /// <exception cref="NotSupportedException">An implementation outside of this package lacks the method.</exception>
    Task<LockHolderInfo?> FindHolderAsync(string name, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType()} does not implement {nameof(FindHolderAsync)}.");
}
