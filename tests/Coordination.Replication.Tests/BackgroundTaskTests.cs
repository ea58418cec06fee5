using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Tests;

public sealed class BackgroundTaskTests
{
    [Fact]
    public async Task Work_continues_after_a_round_and_a_logger_that_fail()
    {
        var repeated = new TaskCompletionSource();
        var rounds = 0;
        await using var task = BackgroundTask.Start(
            "work",
            stopping =>
            {
                if (++rounds == 1)
                {
                    throw new InvalidOperationException("The first round fails.");
                }

                repeated.TrySetResult();
                return new TaskCompletionSource().Task.WaitAsync(stopping);
            },
            TimeProvider.System, new FailingLogger());

        await repeated.Task.WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken);
    }

    private sealed class FailingLogger : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            throw new IOException("The disk of the log is full.");
    }
}
