using Microsoft.Extensions.Logging;

namespace Coordination.Client;

/// <summary>
/// Watches the thread pool from a dedicated thread, while the process has a node or a synchronous call. Sockets and timers need the
/// pool, so code that blocks it would stop consensus and that call. All instances share the thread. Thread-safe.
/// </summary>
internal sealed partial class ThreadPoolWatchdog : IDisposable
{
    /// <summary>The delay that synchronous calls tolerate.</summary>
    public static readonly TimeSpan ClientTolerance = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);
    private static readonly Lock Gate = new();
    private static readonly HashSet<ThreadPoolWatchdog> Active = [];
    private static readonly ThreadPoolGuard Guard = new();
    private static bool _isRunning;

    private readonly TimeSpan _tolerance;
    private readonly ILogger? _logger;

    /// <summary>Starts to watch.</summary>
    /// <param name="tolerance">The delay of a blocked pool after which threads are added.</param>
    /// <param name="logger">The logger for added threads.</param>
    public ThreadPoolWatchdog(TimeSpan tolerance, ILogger? logger = null)
    {
        (_tolerance, _logger) = (tolerance, logger);
        lock (Gate)
        {
            if (!_isRunning)
            {
                new Thread(Run) { IsBackground = true, Name = "pool watchdog" }.UnsafeStart();
                _isRunning = true;
            }

            Active.Add(this);
        }
    }

    public void Dispose()
    {
        lock (Gate)
        {
            Active.Remove(this);
        }
    }

    private static void Run()
    {
        do
        {
            Thread.Sleep(Interval);
            try
            {
                if (Guard.MeasureDelay() is var delay && delay > TimeSpan.Zero)
                {
                    OnDelay(delay);
                }
            }
            catch (OutOfMemoryException)
            {
                // Also thrown when a thread cannot start. The next check tries again.
            }
        }
        while (!TryStop());
    }

    private static void OnDelay(TimeSpan delay)
    {
        List<ThreadPoolWatchdog> active;
        lock (Gate)
        {
            active = [.. Active];
        }

        active.RemoveAll(one => one._tolerance > delay);
        if (active.Count > 0 && Guard.AddThreads() is { } threads && active.Find(static one => one._logger is not null) is { } logging)
        {
            // A logger can block, and may be the reason for the delay.
            _ = Task.Run(() => LogBlocked(logging._logger!, threads));
        }
    }

    private static bool TryStop()
    {
        lock (Gate)
        {
            if (Active.Count == 0)
            {
                Guard.Restore();
                _isRunning = false;
            }

            return !_isRunning;
        }
    }

    [LoggerMessage(2040, LogLevel.Information, "the threads of the pool are blocked; raised their minimum to {Threads} for a minute")]
    private static partial void LogBlocked(ILogger logger, int threads);
}
