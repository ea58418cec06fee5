using System.Globalization;

namespace Coordination.Ctl.Overview;

/// <summary>Reads the times that people type after an incident: <c>03:00</c>, <c>2026-01-31 03:00:15</c>, or <c>10m</c> ago.</summary>
internal static class TimeArgument
{
    private static readonly string[] Dates = ["yyyy-MM-dd ", "yyyy-MM-dd'T'"];

    /// <summary>Returns the minute or second that a text names; null if it is no time.</summary>
    /// <remarks>When clocks go back, a time occurs twice. The result then spans both.</remarks>
    /// <param name="text">The text. Without a date, it is the last such time; without an offset, it is in <paramref name="zone"/>.</param>
    /// <param name="now">The current time.</param>
    /// <param name="zone">The user's time zone.</param>
    public static (DateTimeOffset Start, DateTimeOffset End)? Find(string text, DateTimeOffset now, TimeZoneInfo zone)
    {
        if (GoDuration.TryParse(text, out var ago) && ago >= TimeSpan.Zero)
        {
            return (now - ago, now - ago);
        }

        foreach (var (clock, milliseconds) in new[] { ("H:mm", 60_000), ("H:mm:ss", 1000), ("H:mm:ss.FFFFFFF", 1) })
        {
            if ((FindToday(text, clock, now, zone) ?? FindDated(text, clock)) is { } time)
            {
                var moments = ListMoments(time, zone);
                return (moments.Min(), moments.Max().AddMilliseconds(milliseconds - 1));
            }
        }

        return null;
    }

    private static DateTime? FindToday(string text, string clock, DateTimeOffset now, TimeZoneInfo zone)
    {
        if (!TimeOnly.TryParseExact(text, clock, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time))
        {
            return null;
        }

        var today = TimeZoneInfo.ConvertTime(now, zone).Date + time.ToTimeSpan();
        return ListMoments(today, zone).Min() > now ? today.AddDays(-1) : today;
    }

    private static DateTime? FindDated(string text, string clock) => DateTime.TryParseExact(
        text, [.. Dates.Select(date => $"{date}{clock}K")], CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out var time)
        && time.Year is > 1 and < 9999
            ? time
            : null;

    private static DateTimeOffset[] ListMoments(DateTime time, TimeZoneInfo zone) => time.Kind == DateTimeKind.Utc ? [new(time)]
        : zone.IsAmbiguousTime(time) ? Array.ConvertAll(zone.GetAmbiguousTimeOffsets(time), offset => new DateTimeOffset(time, offset))
        : [new(time, zone.GetUtcOffset(time))];
}
