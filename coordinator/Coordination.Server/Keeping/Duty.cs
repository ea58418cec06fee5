using Coordination.Partitioning.Requests;

namespace Coordination.Server.Keeping;

/// <summary>
/// One kind of work for a replica, which runs at most once at a time. The turns of a <see cref="ReplicaKeeper"/> start and continue it
/// (<see cref="DutyContext"/>), so it must hand blocking I/O to another thread.
/// </summary>
/// <param name="name">The work, for the log.</param>
/// <param name="partition">The partition, for the log.</param>
/// <param name="ended">Called after each run.</param>
/// <param name="node">The node's services.</param>
internal sealed partial class Duty(string name, uint partition, Action ended, KeeperServices node)
{
    private volatile bool _isRunning;
    private long? _endedAt;
    private long _cause;

    public bool IsRunning => _isRunning;

    /// <summary>Gets the last run, which never fails.</summary>
    public Task Last { get; private set; } = Task.CompletedTask;

    /// <summary>Returns the remaining pause after the last run. A new cause, such as a changed map, ends the pause early.</summary>
    public TimeSpan FindWait(TimeSpan pause, long cause) =>
        _endedAt is { } endedAt && cause == _cause ? pause - node.Time.GetElapsedTime(endedAt) : TimeSpan.Zero;

    /// <summary>Starts a run. The previous run must have ended.</summary>
    public void Start(Func<Task> work, long cause)
    {
        (_isRunning, _cause) = (true, cause);
        try
        {
            Last = RunAsync(work);
        }
        catch
        {
            // Allocating the task has failed. The next turn starts the duty again.
            _isRunning = false;
            throw;
        }
    }

    /// <summary>Logs a failure. Never throws.</summary>
    public static void Report(ILogger logger, uint partition, string name, Exception failure)
    {
        try
        {
            if (failure is RefusedException)
            {
                LogPostponed(logger, partition, name, failure.Message);
            }
            else
            {
                LogFailed(logger, failure, partition, name);
            }
        }
        catch (Exception)
        {
            // The loggers belong to the application. The work must continue although one of them fails.
        }
    }

    private async Task RunAsync(Func<Task> work)
    {
        try
        {
            node.Stopping.ThrowIfCancellationRequested();
            await work();
        }
        catch (Exception failure)
        {
            // The keeper starts the work again if it is still needed.
            if (!node.Stopping.IsCancellationRequested)
            {
                Report(node.Logger, partition, name, failure);
            }
        }

        _endedAt = node.Time.GetTimestamp();
        _isRunning = false;
        ended();
    }

    [LoggerMessage(5205, LogLevel.Debug, "partition {Partition}: {Name} is tried again ({Reason})")]
    private static partial void LogPostponed(ILogger logger, uint partition, string name, string reason);

    [LoggerMessage(5206, LogLevel.Error, "partition {Partition}: {Name} failed, and is tried again")]
    private static partial void LogFailed(ILogger logger, Exception failure, uint partition, string name);
}
