using System.Globalization;
using Microsoft.Extensions.Logging;

namespace Coordination.Client;

/// <summary>
/// Parses durations in settings. <see cref="TimeSpan"/> would parse <c>24:00:00</c> as 24 days, and <c>60</c> as 60 days.
/// </summary>
internal static partial class WrittenDurations
{
    /// <summary>Reads a duration with colons, which can have more than 23 hours; null for any other text.</summary>
    public static TimeSpan? Find(string text)
    {
        var parts = text.Split(':');
        var days = 0;
        if (parts is [var first, var minutes, var seconds] && ushort.TryParse(first, CultureInfo.InvariantCulture, out var hours))
        {
            (days, text) = (hours / 24, $"{hours % 24}:{minutes}:{seconds}");
        }

        return parts.Length > 1 && TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var rest)
            ? TimeSpan.FromDays(days) + rest
            : null;
    }

    /// <summary>Corrects a setting for which days are valid, after .NET has bound it. A plain number stays, with a warning.</summary>
    /// <param name="name">The name of the setting.</param>
    /// <param name="bound">Its value.</param>
    /// <param name="configuration">The keys and texts of the host's configuration; null if it has none.</param>
    /// <param name="loggers">The host's loggers; null if it has none.</param>
    public static TimeSpan Correct(
        string name, TimeSpan bound, IEnumerable<KeyValuePair<string, string?>>? configuration, ILoggerFactory? loggers)
    {
        foreach (var (key, text) in bound.Days > 0 ? configuration ?? [] : [])
        {
            if (key.Split(':')[^1].Equals(name, StringComparison.OrdinalIgnoreCase)
                && TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var read) && read == bound)
            {
                if (Find(text) is { } meant)
                {
                    return meant;
                }

                if (loggers?.CreateLogger(typeof(WrittenDurations).Namespace!) is { } logger)
                {
                    LogDays(logger, key, bound.Days, TimeSpan.FromSeconds(bound.Days), bound);
                }
            }
        }

        return bound;
    }

    [LoggerMessage(
        EventId = 7410, Level = LogLevel.Warning,
        Message = "{Setting} is a plain number, which .NET reads as {Days} days. Write \"{AsSeconds}\" for seconds, or \"{AsDays}\".")]
    private static partial void LogDays(ILogger logger, string setting, int days, TimeSpan asSeconds, TimeSpan asDays);
}
