namespace Coordination.Client;

/// <summary>
/// The thread that lets time pass for all sessions of the process. .NET's timers need the thread pool, which the application can block. The
/// thread runs while a session has work. Thread-safe.
/// </summary>
internal static class SessionClock
{
    private static readonly Lock Gate = new();
    private static readonly HashSet<ClientSession> Sessions = [];
    private static bool _isRunning;

    public static void Add(ClientSession session)
    {
        lock (Gate)
        {
            if (!_isRunning)
            {
                new Thread(Run) { IsBackground = true, Name = "session clock" }.UnsafeStart();
                _isRunning = true;
            }

            Sessions.Add(session);
        }
    }

    public static void Remove(ClientSession session)
    {
        lock (Gate)
        {
            Sessions.Remove(session);
        }
    }

    private static void Run()
    {
        List<ClientSession> sessions = [];
        while (true)
        {
            Thread.Sleep(SessionMachine.TickTime);
            try
            {
                if (!TryCopy(sessions))
                {
                    return;
                }

                sessions.ForEach(static session => session.Tick());
                LossNotices.Supervise();
            }
            catch (OutOfMemoryException)
            {
                // Also thrown when a thread cannot start. Leases keep their deadlines, and the next tick tries again.
            }
        }
    }

    private static bool TryCopy(List<ClientSession> sessions)
    {
        lock (Gate)
        {
            sessions.Clear();
            sessions.AddRange(Sessions);
            return _isRunning = sessions.Count > 0 || !LossNotices.IsEmpty;
        }
    }
}
