using System.Text;

namespace Coordination.Server.Logging;

/// <summary>Writes what the node logs to its outputs, in its format. Owns the outputs.</summary>
internal sealed class NodeLoggerProvider : ILoggerProvider
{
    private readonly LogOutput _output;
    private readonly LogFormat _format;
    private readonly TimeProvider _time;
    private readonly LogQueue _queue;

    public NodeLoggerProvider(LogOutput output, LogFormat format, TimeProvider time)
    {
        _output = output;
        _format = format;
        _time = time;
        _queue = new LogQueue(line => output.Write(line), DescribeLoss);
    }

    private DateTimeOffset Now => _time.GetUtcNow();

    /// <inheritdoc/>
    public ILogger CreateLogger(string categoryName) => new NodeLogger(this, categoryName);

    /// <inheritdoc/>
    public void Dispose()
    {
        _queue.Dispose();
        _output.Dispose();
    }

    private void Write(LogLine line) => _queue.Write(Encode(line));

    private byte[] DescribeLoss(long lines) => Encode(new LogLine(
        Now, LogLevel.Warning, "Coordination.Server", 0, $"dropped {lines} log lines, because an output of the log was blocked", [], null));

    private byte[] Encode(LogLine line) => Encoding.UTF8.GetBytes(line.ToText(_format));

    private sealed class NodeLogger(NodeLoggerProvider provider, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
            {
                var values = state as IReadOnlyList<KeyValuePair<string, object?>> ?? [];
                provider.Write(new LogLine(
                    provider.Now, logLevel, category, eventId.Id, formatter(state, exception), values, exception));
            }
        }
    }
}
