using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Coordination.Site.Tests;

/// <summary>Records the steps, the clients' logs and the broken promises of a site in one file. All threads write to it.</summary>
internal sealed class Journal(string file) : ILoggerProvider, ILogger
{
    private readonly Lock _gate = new();
    private readonly ConcurrentQueue<string> _violations = new();

    /// <summary>Gets the broken promises.</summary>
    public IReadOnlyCollection<string> Violations => _violations;

    public void Note(string text)
    {
        lock (_gate)
        {
            File.AppendAllText(file, $"{DateTime.UtcNow:HH:mm:ss.fff} {text}\n");
        }
    }

    public void Violated(string text)
    {
        Note($"VIOLATION: {text}");
        _violations.Enqueue($"{DateTime.UtcNow:HH:mm:ss.fff} {text}");
    }

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        Note($"client: {formatter(state, exception)}");

    public void Dispose()
    {
    }
}
