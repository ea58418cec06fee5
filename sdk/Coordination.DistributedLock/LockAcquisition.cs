using Medallion.Threading;

namespace Coordination.DistributedLock;

/// <summary>
/// Adapts the calls of Medallion.Threading to a lock. The lock is called outside of an async method, so that it sees the caller's execution
/// context and can warn about self-deadlocks. Thread-safe.
/// </summary>
/// <param name="name">The name of the lock, for messages.</param>
/// <param name="acquire">Waits until the lock is acquired.</param>
/// <param name="tryAcquire">Waits for a limited time; null if the lock is still held by others.</param>
internal sealed class LockAcquisition(
    string name, Func<CancellationToken, Task<LockHandle>> acquire, Func<TimeSpan, CancellationToken, Task<LockHandle?>> tryAcquire)
{
    public ValueTask<IDistributedSynchronizationHandle?> TryAcquireAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        WrapAsync(BeginAsync(timeout, cancellationToken), isRequired: false);

    /// <exception cref="TimeoutException">Others have held the lock for all the time.</exception>
    public ValueTask<IDistributedSynchronizationHandle> AcquireAsync(TimeSpan? timeout, CancellationToken cancellationToken) =>
        WrapAsync(BeginAsync(timeout ?? Timeout.InfiniteTimeSpan, cancellationToken), isRequired: true)!;

    public IDistributedSynchronizationHandle? TryAcquire(TimeSpan timeout, CancellationToken cancellationToken) =>
        Wait(() => TryAcquireAsync(timeout, cancellationToken).AsTask());

    public IDistributedSynchronizationHandle Acquire(TimeSpan? timeout, CancellationToken cancellationToken) =>
        Wait(() => AcquireAsync(timeout, cancellationToken).AsTask());

    private Task<LockHandle?> BeginAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        timeout == Timeout.InfiniteTimeSpan ? (Task<LockHandle?>)acquire(cancellationToken)! : tryAcquire(timeout, cancellationToken);

    private async ValueTask<IDistributedSynchronizationHandle?> WrapAsync(Task<LockHandle?> acquired, bool isRequired) =>
        await acquired.ConfigureAwait(false) is { } handle ? new CoordinationSynchronizationHandle(handle)
        : isRequired ? throw new TimeoutException($"Timeout exceeded when trying to acquire '{name}'.")
        : null;

    /// <summary>Runs an acquisition on another thread, and copies the resulting execution context back to the caller.</summary>
    private static T Wait<T>(Func<Task<T>> start)
    {
        ExecutionContext? flow = null;
        var handle = Blocking.Wait(() =>
        {
            var acquired = start();
            flow = ExecutionContext.Capture();
            return acquired;
        });
        if (flow is not null && !ExecutionContext.IsFlowSuppressed())
        {
            ExecutionContext.Restore(flow);
        }

        return handle;
    }
}
