namespace Coordination.Replication;

/// <summary>
/// Runs the work of replicas: on threads of the process, or on the single thread of a simulation. Continuations run on the completing
/// thread.
/// </summary>
internal interface IReplicaScheduler
{
    /// <summary>Gets the options of the tasks that renewals await. A simulation has no thread pool for their continuations.</summary>
    TaskCreationOptions Continuations => TaskCreationOptions.RunContinuationsAsynchronously;

    /// <summary>Returns the task for one of several callers to await. .NET would continue all but the first on the thread pool.</summary>
    Task<T> ShareAsync<T>(Task<T> shared) => shared;

    /// <summary>Cancels a token, and does not wait for its callbacks.</summary>
    void Cancel(CancellationTokenSource source) => _ = source.CancelAsync();

    /// <summary>Queues an item, which runs once for each call. Allocates nothing.</summary>
    /// <param name="item">The item.</param>
    /// <param name="canRunHere">Whether the calling thread can run the item before this method returns. It must not hold a lock.</param>
    void Schedule(IThreadPoolWorkItem item, bool canRunHere = false);

    /// <summary>Runs blocking work.</summary>
    Task<T> RunAsync<T>(Func<T> work);

    /// <summary>Runs the blocking copy of a store. Copies wait for each other, and must not delay other work.</summary>
    Task<T> RunCopyAsync<T>(Func<T> work) => RunAsync(work);
}
