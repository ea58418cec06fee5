using System.Globalization;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace Coordination.Proxy;

/// <summary>
/// Writes each log entry as one line. Names and paths can come from untrusted clients, so control characters are replaced: they could start
/// new lines or control a terminal. Any thread.
/// </summary>
internal sealed class LineFormatter() : ConsoleFormatter(FormatterName)
{
    public const string FormatterName = "lines";

    private const int LengthMax = 16 * 1024;

    /// <inheritdoc/>
    public override void Write<TState>(in LogEntry<TState> logEntry, IExternalScopeProvider? scopeProvider, TextWriter textWriter)
    {
        var time = DateTime.UtcNow.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
        textWriter.Write($"{time} {NameOf(logEntry.LogLevel)}: {logEntry.Category}[{logEntry.EventId.Id}] ");
        WriteClean(textWriter, logEntry.Formatter(logEntry.State, logEntry.Exception));
        if (logEntry.Exception is { } exception)
        {
            textWriter.Write(' ');
            WriteClean(textWriter, exception.ToString());
        }

        textWriter.WriteLine();
    }

    private static void WriteClean(TextWriter writer, string text)
    {
        foreach (var character in text.AsSpan(0, Math.Min(text.Length, LengthMax)))
        {
            writer.Write(char.IsControl(character) || character is '\u2028' or '\u2029' ? ' ' : character);
        }
    }

    /// <summary>Returns the level as ASP.NET Core's console logger writes it.</summary>
    private static string NameOf(LogLevel level) => level switch
    {
        LogLevel.Trace => "trce",
        LogLevel.Debug => "dbug",
        LogLevel.Information => "info",
        LogLevel.Warning => "warn",
        LogLevel.Error => "fail",
        _ => "crit",
    };
}
