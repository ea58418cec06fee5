namespace Coordination.Formats;

/// <summary>Writes a duration in its two largest units, such as <c>2d4h</c>.</summary>
internal static class ShortDuration
{
    public static string Write(TimeSpan time) => time switch
    {
        { TotalDays: >= 1 } => $"{(int)time.TotalDays}d{time.Hours}h",
        { TotalHours: >= 1 } => $"{time.Hours}h{time.Minutes}m",
        { TotalMinutes: >= 1 } => $"{time.Minutes}m{time.Seconds}s",
        _ => $"{Math.Max(0, time.Seconds)}s",
    };
}
