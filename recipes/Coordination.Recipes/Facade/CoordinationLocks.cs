namespace Coordination.Recipes;

/// <summary>The locks of a namespace. The methods are not async, so that <see cref="SelfWaitCheck"/> sees the caller's flow.</summary>
internal sealed class CoordinationLocks(CoordinationNamespace store) : ICoordinationLocks
{
    public Task<ILockHandle> AcquireAsync(string name, LockOptions? options = null, CancellationToken cancellationToken = default) =>
        AsInterfaceAsync(MutexOf(name, options).AcquireAsync(cancellationToken)!)!;

    public Task<ILockHandle?> TryAcquireAsync(
        string name, TimeSpan timeout = default, LockOptions? options = null, CancellationToken cancellationToken = default) =>
        AsInterfaceAsync(MutexOf(name, options).TryAcquireAsync(timeout, cancellationToken));

    public Task<LockHolderInfo?> FindHolderAsync(string name, CancellationToken cancellationToken = default) =>
        MutexOf(name, options: null).FindHolderAsync(cancellationToken);

    private static async Task<ILockHandle?> AsInterfaceAsync(Task<LockHandle?> acquired) => await acquired.ConfigureAwait(false);

    private DistributedMutex MutexOf(string name, LockOptions? options) => new(store, ShortNames.Expand(ShortNames.Locks, name), options);
}
