using System.Globalization;
using Cronos;

namespace Coordination.Formats;

/// <summary>The times at which a job runs: a cron expression in a time zone, or an interval. Immutable.</summary>
internal sealed class JobSchedule
{
    private static readonly TimeSpan IntervalMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IntervalMax = TimeSpan.FromDays(366);

    private readonly CronExpression? _cron;
    private readonly TimeSpan _interval;
    private readonly TimeZoneInfo _zone;

    private JobSchedule(CronExpression? cron, TimeSpan interval, TimeZoneInfo zone)
    {
        _cron = cron;
        _interval = interval;
        _zone = zone;
    }

    /// <summary>Gets a value that indicates whether the days of the month and of the week must both match, unlike in crontab.</summary>
    public bool NeedsBothDays { get; private init; }

    /// <summary>Reads a schedule. Returns a message if it is invalid.</summary>
    /// <param name="text">A cron expression with 5 fields, or with 6 if the first one has the seconds; or an interval.</param>
    /// <param name="zone">The name of the time zone.</param>
    public static (JobSchedule? Schedule, string? Error) Read(string text, string zone)
    {
        if (!TimeZoneInfo.TryFindSystemTimeZoneById(zone, out var found))
        {
            return (null, $"TimeZone is '{zone}', which this machine does not know. Use a name such as Europe/Berlin; Linux has them in "
                + "the package tzdata.");
        }

        if (FindInterval(text) is { } interval)
        {
            return interval >= IntervalMin && interval <= IntervalMax && interval.Ticks % TimeSpan.TicksPerSecond == 0
                ? (new JobSchedule(null, interval, found), null)
                : (null, $"Schedule is '{text}'; an interval must be whole seconds, and at most 366 days.");
        }

        var fields = text.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        try
        {
            var cron = CronExpression.Parse(text, fields.Length == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard);
            var needsBothDays = fields is [.., [not ('*' or '?'), ..], _, [not ('*' or '?'), ..]];
            return (new JobSchedule(cron, default, found) { NeedsBothDays = needsBothDays }, null);
        }
        catch (CronFormatException invalid)
        {
            return (null, $"Schedule is '{text}'; write a cron expression such as \"0 2 * * *\", or an interval such as \"00:15:00\". "
                + invalid.Message);
        }
    }

    /// <summary>Reads the value of a job's key <c>schedule</c>: the schedule and the time zone in two lines. Null if invalid.</summary>
    public static JobSchedule? FindStored(string? value) => value?.Split('\n') is [var text, var zone] ? Read(text, zone).Schedule : null;

    /// <summary>Returns the latest scheduled time that is not after now; null if there is none.</summary>
    public DateTimeOffset? FindLatest(DateTimeOffset now)
    {
        if (_cron is null)
        {
            return Floor(now);
        }

        // Before a gap of daylight saving time, the library's previous time is a second before the time that it returns as the next one.
        var latest = _cron.GetPreviousOccurrence(now, _zone, inclusive: true);
        while (latest is { } before)
        {
            if (_cron.GetNextOccurrence(before, _zone, inclusive: true) is { } exact && exact <= now)
            {
                return exact;
            }

            latest = _cron.GetPreviousOccurrence(before, _zone);
        }

        return null;
    }

    /// <summary>Returns the next time after now; null if there is none.</summary>
    public DateTimeOffset? FindNext(DateTimeOffset now) => _cron is null ? Floor(now) + _interval : _cron.GetNextOccurrence(now, _zone);

    /// <summary>Lists the times after now, in the time zone of the schedule.</summary>
    public IEnumerable<DateTimeOffset> ListNext(DateTimeOffset now)
    {
        for (var next = FindNext(now); next is { } time; next = FindNext(time))
        {
            yield return TimeZoneInfo.ConvertTime(time, _zone);
        }
    }

    /// <summary>The hours are read separately, because <see cref="TimeSpan"/> would parse <c>24:00:00</c> as 24 days.</summary>
    private static TimeSpan? FindInterval(string text)
    {
        var parts = text.Split(':');
        var (hours, rest) =
            parts is [var first, var minutes, var seconds] && ushort.TryParse(first, CultureInfo.InvariantCulture, out var n)
                ? (n, $"0:{minutes}:{seconds}")
                : (0, text);
        return parts.Length > 1 && TimeSpan.TryParse(rest, CultureInfo.InvariantCulture, out var time)
            ? TimeSpan.FromHours(hours) + time
            : null;
    }

    /// <summary>All processes count intervals from the same moment, so they agree on the times.</summary>
    private DateTimeOffset Floor(DateTimeOffset time) =>
        time - TimeSpan.FromTicks((time - DateTimeOffset.UnixEpoch).Ticks % _interval.Ticks);
}
