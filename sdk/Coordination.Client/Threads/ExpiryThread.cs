namespace Coordination.Client;

/// <summary>Ends sessions and holds, and runs the callbacks of their tokens, while the thread pool is delayed.</summary>
internal static class ExpiryThread
{
    [ThreadStatic]
    private static bool _isCurrent;

    /// <summary>Starts a thread if a session has expired. If a callback blocks it, the next call takes over the other sessions.</summary>
    public static void StartFor(IEnumerable<LeaseSession> sessions)
    {
        List<LeaseSession> expired = [.. sessions.Where(static session => session.IsEndOverdue)];
        if (expired.Count > 0)
        {
            Start(() => expired.ForEach(static session => IgnoreFailure(session.CheckExpiry)));
        }
    }

    /// <summary>Starts a thread for an action that cancels tokens.</summary>
    public static void Start(Action end)
    {
        new Thread(Run) { IsBackground = true, Name = "lease expiry" }.UnsafeStart();

        void Run()
        {
            _isCurrent = true;
            IgnoreFailure(end);
        }
    }

    /// <summary>Cancels a source and runs its callbacks, if the caller is such a thread.</summary>
    public static bool TryCancel(CancellationTokenSource source)
    {
        if (_isCurrent)
        {
            IgnoreFailure(source.Cancel);
        }

        return _isCurrent;
    }

    private static void IgnoreFailure(Action action)
    {
        try
        {
            action();
        }
        catch (Exception failure) when (failure is AggregateException or ObjectDisposedException)
        {
            // A failed callback or logger must not crash the process. The other callbacks have run.
        }
    }
}
