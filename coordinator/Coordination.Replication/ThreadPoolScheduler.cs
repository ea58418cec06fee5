using Coordination.Storage.Committing;

namespace Coordination.Replication;

/// <summary>
/// Runs the work of replicas on the thread pool. Threads that only deliver input, such as messages or a request, can run small amounts of
/// work themselves. Under a light load, waking a thread of the pool takes longer than the work.
/// </summary>
internal sealed class ThreadPoolScheduler : IReplicaScheduler
{
    /// <summary>The only instance.</summary>
    public static readonly ThreadPoolScheduler Instance = new();

    /// <summary>The number of items that a delivering thread runs, such as a replica's pass, its watches and its lock streams.</summary>
    private const int ItemsHereMax = 8;

    /// <summary>The number of threads for blocking work. Further work waits.</summary>
    private const int BlockingThreadsMax = 32;

    private static readonly SemaphoreSlim BlockingThreads = new(BlockingThreadsMax);
    private static readonly SemaphoreSlim CopyThreads = new(BlockingThreadsMax);

    [ThreadStatic]
    private static Queue<IThreadPoolWorkItem>? _here;

    [ThreadStatic]
    private static bool _isDelivering;

    /// <summary>The committer whose request this thread writes at the end of <see cref="EndInput"/>.</summary>
    [ThreadStatic]
    private static GroupCommitter? _committer;

    private ThreadPoolScheduler()
    {
    }

    /// <summary>Called before a thread delivers input. Items that it schedules wait until <see cref="EndInput"/>.</summary>
    public static void BeginInput()
    {
        _here ??= new Queue<IThreadPoolWorkItem>();
        _isDelivering = true;
    }

    /// <summary>Runs code between <see cref="BeginInput"/> and <see cref="EndInput"/>, unless this thread is already there.</summary>
    public static void RunAsInput<T>(Action<T> run, T state)
    {
        var isOutermost = !_isDelivering;
        BeginInput();
        try
        {
            run(state);
        }
        finally
        {
            if (isOutermost)
            {
                EndInput();
            }
        }
    }

    /// <summary>
    /// Returns whether this thread will call <see cref="GroupCommitter.WriteHere"/>: if it delivers input, and is not from the thread pool,
    /// whose threads must not wait for the disk.
    /// </summary>
    public static bool WillWriteHere(GroupCommitter committer)
    {
        if (!_isDelivering || Thread.CurrentThread.IsThreadPoolThread)
        {
            return false;
        }

        _committer ??= committer;
        return _committer == committer;
    }

    /// <summary>
    /// Runs the first items that this thread has scheduled, and queues the rest to the thread pool. Then writes to the log if <see
    /// cref="WillWriteHere"/> has returned true.
    /// </summary>
    public static void EndInput()
    {
        try
        {
            for (var items = 0; _here!.TryDequeue(out var item); items++)
            {
                if (items < ItemsHereMax && ThreadPool.PendingWorkItemCount == 0)
                {
                    item.Execute();
                }
                else
                {
                    ThreadPool.UnsafeQueueUserWorkItem(item, preferLocal: false);
                }
            }
        }
        catch (Exception failure)
        {
            // On the thread pool, the exception of an item ends the process. Here the caller would catch it and continue, while the
            // replicas of this and the following items wait forever.
            Environment.FailFast("A replica failed.", failure);
        }
        finally
        {
            _isDelivering = false;
            var committer = _committer;
            _committer = null;
            committer?.WriteHere();
        }
    }

    /// <inheritdoc/>
    public void Schedule(IThreadPoolWorkItem item, bool canRunHere = false)
    {
        if (_isDelivering)
        {
            _here!.Enqueue(item);
        }
        else if (canRunHere && SynchronizationContext.Current is null)
        {
            // A pass can block on a hung disk, so it stays off threads with a context, such as the turn of a keeper.
            // Without memory for the item, the thread must not stay in the state of a delivery.
            _here ??= new Queue<IThreadPoolWorkItem>();
            _here.Enqueue(item);
            _isDelivering = true;
            EndInput();
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(item, preferLocal: false);
        }
    }

    /// <summary>Runs blocking work on a dedicated thread, so that passes of replicas do not wait behind it.</summary>
    public Task<T> RunAsync<T>(Func<T> work) => RunOnThreadAsync(work, BlockingThreads);

    /// <inheritdoc/>
    public Task<T> RunCopyAsync<T>(Func<T> work) => RunOnThreadAsync(work, CopyThreads);

    /// <inheritdoc cref="RunAsync{T}"/>
    public Task RunAsync(Action work) => RunAsync(() =>
    {
        work();
        return true;
    });

    private static async Task<T> RunOnThreadAsync<T>(Func<T> work, SemaphoreSlim threads)
    {
        await threads.WaitAsync().ConfigureAwait(false);
        try
        {
            return await Task.Factory.StartNew(
                work,
                CancellationToken.None,
                TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
                TaskScheduler.Default).ConfigureAwait(false);
        }
        finally
        {
            threads.Release();
        }
    }
}
