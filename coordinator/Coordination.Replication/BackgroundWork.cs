namespace Coordination.Replication;

/// <summary>
/// Runs blocking work outside the replica's loop, and tracks it, because the store can only be closed when none is running. Thread-safe.
/// </summary>
internal sealed class BackgroundWork(IReplicaScheduler scheduler)
{
    private readonly Lock _gate = new();
    private readonly HashSet<Task> _running = [];
    private bool _isClosed;

    /// <summary>Runs an action outside the loop.</summary>
    /// <exception cref="InvalidOperationException">The replica has stopped.</exception>
    public Task RunAsync(Action work) => RunAsync(() =>
    {
        work();
        return true;
    });

    /// <summary>Runs a function outside the loop.</summary>
    /// <exception cref="InvalidOperationException">The replica has stopped.</exception>
    public Task<T> RunAsync<T>(Func<T> work, bool isCopy = false)
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                throw new ReplicaStoppedException();
            }

            var task = isCopy ? scheduler.RunCopyAsync(work) : scheduler.RunAsync(work);
            _running.Add(task);
            _ = task.ContinueWith(Ended, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
            return task;
        }
    }

    /// <summary>Rejects new work, and completes when none is running. Failures are reported to the callers.</summary>
    public Task FinishAsync()
    {
        lock (_gate)
        {
            _isClosed = true;
            return Task.WhenAll(_running.Select(static task => task.ContinueWith(
                static _ => { }, CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default)));
        }
    }

    private void Ended(Task task)
    {
        lock (_gate)
        {
            _running.Remove(task);
        }
    }
}
