using Coordination.Client;
using Microsoft.Extensions.Logging;

namespace Coordination.Ctl.Running;

/// <summary>Logs the actions of coordctl and the warnings of its client to standard error, which the program also uses.</summary>
internal sealed class RunLog(SystemdNotifier? systemd = null) : ILoggerFactory, ILogger
{
    /// <summary>Writes a line, which is also the status in systemd.</summary>
    public void Write(string text)
    {
        systemd?.Status(text);
        try
        {
            Console.Error.WriteLine($"coordctl: {text}");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // A full disk must not end the supervision of the program.
        }
    }

    /// <summary>Repeats a call until the store accepts it, and writes each kind of failure once.</summary>
    public Task<T> RetryAsync<T>(string purpose, Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        CoordinationError? logged = null;
        return new Backoff(TimeSpan.FromSeconds(1), TimeProvider.System).RetryAsync(call, Retries, cancellationToken);

        bool Retries(Exception failure)
        {
            if (failure is CoordinationException { Error: var error } && error != logged)
            {
                Write($"cannot {purpose}; retrying. {failure.Message}");
                logged = error;
            }

            return failure is CoordinationException;
        }
    }

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel))
        {
            Write(formatter(state, exception));
        }
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
    }
}
