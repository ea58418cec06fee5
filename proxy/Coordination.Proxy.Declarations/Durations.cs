namespace Coordination.Proxy;

/// <summary>Parses durations such as <c>250ms</c>, <c>10s</c>, <c>1.5m</c> and <c>1h30m</c>.</summary>
internal static class Durations
{
    public const string Problem = "is not a duration up to a day, such as '250ms', '10s', '2m' or '1h'";

    /// <summary>The maximum for all settings.</summary>
    private static readonly TimeSpan Max = TimeSpan.FromDays(1);

    /// <summary>Returns the duration; null if the text is invalid or the duration too long.</summary>
    public static TimeSpan? Find(string text) =>
        GoDuration.TryParse(text, out var value) && value >= TimeSpan.Zero && value <= Max ? value : null;
}
