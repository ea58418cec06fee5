namespace Coordination.Fixtures;

/// <summary>Blocks the thread pool of the process, so no other test may run at the same time.</summary>
public static class BlockedPool
{
    /// <summary>The limit for waits. .NET alone needs minutes to start hundreds of threads.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(40);

    /// <summary>Runs code on a dedicated thread. Its work items are queued behind those that block.</summary>
    public static Task<T> RunAsync<T>(int blockers, Func<T> work) =>
        Task.Factory.StartNew(() => Run(blockers, work), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Waits for a task without using the pool.</summary>
    public static bool Succeeds(Task task) => ((IAsyncResult)task).AsyncWaitHandle.WaitOne(Patience) && task.IsCompletedSuccessfully;

    private static T Run<T>(int blockers, Func<T> work)
    {
        // The pool adds a thread for one that waits for a task, but not for one that waits for a lock.
        var gate = new object();
        lock (gate)
        {
            for (var i = 0; i < blockers; i++)
            {
                ThreadPool.UnsafeQueueUserWorkItem(Pass, gate, preferLocal: false);
            }

            return work();
        }
    }

    private static void Pass(object gate)
    {
        Monitor.Enter(gate);
        Monitor.Exit(gate);
    }
}
