using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Recipes.Tests;

/// <summary>Records the log messages of one category.</summary>
internal sealed class CategoryLog<TCategory> : ILoggerFactory, ILogger
{
    public Channel<string> Messages { get; } = Channel.CreateUnbounded<string>();

    public ILogger CreateLogger(string categoryName) => categoryName == typeof(TCategory).FullName ? this : NullLogger.Instance;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        Messages.Writer.TryWrite(formatter(state, exception));

    public void Dispose()
    {
        // Nothing to dispose.
    }
}
