namespace Coordination.Client;

/// <summary>Reads the states of the pool's threads from the system.</summary>
internal static class PoolThreads
{
    /// <summary>The name that .NET gives the threads, and the state of a thread that runs or waits for a processor (proc(5)).</summary>
    private const string Runnable = "(.NET TP Worker) R ";

    /// <summary>Returns the number of threads that are not blocked or idle; 0 if the system does not report it.</summary>
    public static int CountRunnable()
    {
        try
        {
            return OperatingSystem.IsLinux() ? Directory.EnumerateDirectories("/proc/self/task").Count(IsRunnable) : 0;
        }
        catch (Exception hidden) when (hidden is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    private static bool IsRunnable(string thread)
    {
        try
        {
            return File.ReadAllText(Path.Combine(thread, "stat")).Contains(Runnable, StringComparison.Ordinal);
        }
        catch (IOException)
        {
            // The thread has just ended.
            return false;
        }
    }
}
