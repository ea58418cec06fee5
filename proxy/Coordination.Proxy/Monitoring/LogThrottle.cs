namespace Coordination.Proxy;

/// <summary>
/// Limits the log lines of one kind that untrusted clients can cause. After the maximum for the current minute, one line says that the rest
/// is left out. Any thread.
/// </summary>
internal sealed partial class LogThrottle(ILogger logger, TimeProvider time)
{
    public const int LinesMax = 20;

    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private long _begin = time.GetTimestamp();
    private int _lines;

    /// <summary>Returns whether another line may be written.</summary>
    public bool Allows()
    {
        int lines;
        lock (_lock)
        {
            if (time.GetElapsedTime(_begin) >= Interval)
            {
                (_begin, _lines) = (time.GetTimestamp(), 0);
            }

            lines = ++_lines;
        }

        if (lines == LinesMax + 1)
        {
            Log.LeftOut(logger, LinesMax);
        }

        return lines <= LinesMax;
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7080, Level = LogLevel.Warning,
            Message = "more than {Lines} log lines of this kind; omitting further ones for up to a minute")]
        public static partial void LeftOut(ILogger logger, int lines);
    }
}
