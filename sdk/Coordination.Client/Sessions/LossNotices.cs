using System.Collections.Concurrent;

namespace Coordination.Client;

/// <summary>
/// Notifies the application of a lost lease or lock. Its callbacks can block, so they must not run on a thread of a session. They
/// run on the thread pool, or on a new thread if the pool has not taken them within a tick. Thread-safe.
/// </summary>
internal static class LossNotices
{
    private static readonly ConcurrentQueue<Action> Notices = new();

    [ThreadStatic]
    private static bool _replacesPool;

    /// <summary>Whether notices were waiting at the last tick. Only the clock uses the field.</summary>
    private static bool _wereWaiting;

    public static bool IsEmpty => Notices.IsEmpty;

    public static void Post(Action notice)
    {
        Notices.Enqueue(notice);
        ThreadPool.UnsafeQueueUserWorkItem(static _ => TryRunNext(), null);
    }

    /// <summary>Called by the clock. If a callback blocks the new thread, the next call starts a thread for the rest.</summary>
    public static void Supervise()
    {
        (var isPoolLate, _wereWaiting) = (_wereWaiting && !IsEmpty, !IsEmpty);
        if (isPoolLate)
        {
            new Thread(RunAll) { IsBackground = true, Name = "loss notices" }.UnsafeStart();
        }
    }

    /// <summary>Cancels a source and runs its callbacks, if the calling thread replaces the pool.</summary>
    public static bool TryCancel(CancellationTokenSource source)
    {
        if (_replacesPool)
        {
            Run(source.Cancel);
        }

        return _replacesPool;
    }

    private static void RunAll()
    {
        _replacesPool = true;
        while (TryRunNext())
        {
        }
    }

    private static bool TryRunNext()
    {
        if (Notices.TryDequeue(out var notice))
        {
            Run(notice);
        }

        return notice is not null;
    }

    private static void Run(Action action)
    {
        try
        {
            action();
        }
        catch (Exception)
        {
            // A failed callback or logger must not crash the process. The other callbacks of its token have run.
        }
    }
}
