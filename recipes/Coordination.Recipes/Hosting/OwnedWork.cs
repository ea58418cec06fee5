using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>
/// Runs work that may only run while this process owns something: a leadership, the run of a job, or a message. The caller cancels the work
/// to stop it, and releases what it owns only when the work has ended. A thread cannot be killed, so work that does not end is reported.
/// </summary>
internal static partial class OwnedWork
{
    /// <summary>The time for work to end after its cancellation. Programs of <c>coordctl</c> have the same.</summary>
    public static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns when the work has ended. Never throws.</summary>
    /// <param name="name">The name of the election, job or queue, for the log.</param>
    /// <param name="work">The work. It does not start if the token is cancelled.</param>
    /// <param name="logger">The logger.</param>
    /// <param name="time">The clock of <see cref="StopTimeout"/>.</param>
    /// <param name="cancellationToken">Stops the work.</param>
    public static async Task<WorkResult> RunAsync(
        string name, Func<CancellationToken, Task> work, ILogger logger, TimeProvider time, CancellationToken cancellationToken)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var registration = cancellationToken.Register(() => _ = ReportIfOverdueAsync(name, ended.Task, logger, time));
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            await work(cancellationToken).ConfigureAwait(false);
            return new WorkResult(cancellationToken.IsCancellationRequested, Failure: null);
        }
        catch (Exception failure)
        {
            // The caller reports it. Cancelled work ends with exceptions of any type, such as those of database drivers.
            var isInterrupted = cancellationToken.IsCancellationRequested;
            return new WorkResult(isInterrupted, isInterrupted && failure is OperationCanceledException ? null : failure);
        }
        finally
        {
            ended.SetResult();
        }
    }

    /// <summary>Cancels the work when its lease has less time left than a margin. Each renewal postpones that.</summary>
    public static async Task CancelBeforeLossAsync(Func<TimeSpan> remaining, TimeSpan margin, CancellationTokenSource end)
    {
        while (remaining() - margin is var left && left > TimeSpan.Zero)
        {
            // The lease also expires while the machine is suspended, so this clock includes that time.
            await Task.Delay(Durations.TimerDue(left), SuspendAwareTime.For(TimeProvider.System), end.Token).ConfigureAwait(false);
        }

        await end.CancelAsync().ConfigureAwait(false);
    }

    private static async Task ReportIfOverdueAsync(string name, Task ended, ILogger logger, TimeProvider time)
    {
        await ended.WaitAsync(StopTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!ended.IsCompleted)
        {
            LogOverdue(logger, name, StopTimeout.TotalSeconds);
        }
    }

    [LoggerMessage(
        7661, LogLevel.Error,
        "The work of {Name} is still running {Seconds} s after it was cancelled. Other processes wait for it, or overlap with it if its "
        + "lease is lost. Pass the cancellation token to everything that the work waits for.")]
    private static partial void LogOverdue(ILogger logger, string name, double seconds);
}
