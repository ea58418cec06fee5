using Microsoft.Extensions.Logging;

namespace Coordination.Orleans.Tests.Embedded;

/// <summary>Runs an action for each message with a certain beginning, on the thread that logs it.</summary>
internal sealed class LogListener(string beginning, Action act) : ILoggerProvider, ILogger
{
    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (formatter(state, exception).StartsWith(beginning, StringComparison.Ordinal))
        {
            act();
        }
    }

    public void Dispose()
    {
    }
}
