using System.Diagnostics.CodeAnalysis;

namespace Coordination.Client;

/// <summary>Waits for asynchronous calls in the synchronous methods that some interfaces of .NET demand.</summary>
internal static class Blocking
{
    private const string Reason =
        "The call runs on the thread pool, without the caller's synchronization context, so it cannot wait for the caller.";

    [SuppressMessage("Usage", "VSTHRD002:Avoid problematic synchronous waits", Justification = Reason)]
    public static T Wait<T>(Func<Task<T>> call)
    {
        // Many synchronous callers can occupy the threads that their calls need.
        using var watchdog = new ThreadPoolWatchdog(ThreadPoolWatchdog.ClientTolerance);
        return Task.Run(call).GetAwaiter().GetResult();
    }

    [SuppressMessage("Usage", "VSTHRD002:Avoid problematic synchronous waits", Justification = Reason)]
    public static void Wait(Func<Task> call)
    {
        using var watchdog = new ThreadPoolWatchdog(ThreadPoolWatchdog.ClientTolerance);
        Task.Run(call).GetAwaiter().GetResult();
    }
}
