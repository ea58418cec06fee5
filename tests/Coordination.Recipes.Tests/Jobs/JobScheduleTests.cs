using System.Globalization;
using Coordination.Formats;

namespace Coordination.Recipes.Tests.Jobs;

public sealed class JobScheduleTests
{
    [Theory]
    [InlineData("0 2 1 * MON", true)]
    [InlineData("0 0 2 1-7 * MON", true)]
    [InlineData("0 2 * * MON", false)]
    [InlineData("0 2 1 * ?", false)]
    [InlineData("@daily", false)]
    [InlineData("00:15:00", false)]
    public void Two_kinds_of_days_are_noticed(string text, bool expected) =>
        Assert.Equal(expected, JobSchedule.Read(text, "UTC").Schedule!.NeedsBothDays);

    [Theory]
    [InlineData("0 2 * * *", "UTC", "2026-01-01T02:00:00Z", "2026-01-02T02:00:00Z", "2026-01-03T02:00:00Z")]
    [InlineData("00:15:00", "UTC", "2026-01-01T11:45:00Z", "2026-01-01T12:00:00Z", "2026-01-01T12:15:00Z")]
    [InlineData("24:00:00", "UTC", "2026-01-01T00:00:00Z", "2026-01-02T00:00:00Z", "2026-01-03T00:00:00Z")]
    [InlineData("1.00:00:00", "UTC", "2026-01-01T00:00:00Z", "2026-01-02T00:00:00Z", "2026-01-03T00:00:00Z")]
    [InlineData("*/20 0 12 * * *", "UTC", "2026-01-01T12:00:20Z", "2026-01-01T12:00:40Z", "2026-01-02T12:00:00Z")]

    // Clocks go from 2:00 to 3:00, so 2:30 does not exist.
    [InlineData("30 2 * * *", "Europe/Berlin", "2026-03-28T01:30:00Z", "2026-03-29T01:00:00Z", "2026-03-30T00:30:00Z")]

    // Clocks go from 3:00 to 2:00, so 2:30 occurs twice.
    [InlineData("30 2 * * *", "Europe/Berlin", "2026-10-24T00:30:00Z", "2026-10-25T00:30:00Z", "2026-10-26T01:30:00Z")]
    public void Times_follow_each_other(string text, string zone, params string[] expected)
    {
        var (schedule, error) = JobSchedule.Read(text, zone);
        Assert.Null(error);
        var times = expected.Select(time => DateTimeOffset.Parse(time, CultureInfo.InvariantCulture)).ToList();

        for (var number = 1; number < times.Count; number++)
        {
            Assert.Equal(times[number].UtcDateTime, schedule!.FindNext(times[number - 1])!.Value.UtcDateTime);
            Assert.Equal(times[number - 1].UtcDateTime, schedule.FindLatest(times[number - 1])!.Value.UtcDateTime);
            Assert.Equal(times[number - 1].UtcDateTime, schedule.FindLatest(times[number].AddSeconds(-1))!.Value.UtcDateTime);
        }
    }

    [Theory]
    [InlineData("0 2 * *", "UTC", "Schedule is '0 2 * *'; write a cron expression such as \"0 2 * * *\", or an interval such as")]
    [InlineData("", "UTC", "Schedule is ''; write a cron expression")]
    [InlineData("00:00:00.5", "UTC", "Schedule is '00:00:00.5'; an interval must be whole seconds")]
    [InlineData("0 2 * * *", "Europe/Bremen", "TimeZone is 'Europe/Bremen', which this machine does not know.")]
    public void An_invalid_schedule_is_rejected_with_the_reason(string text, string zone, string reason)
    {
        var (schedule, error) = JobSchedule.Read(text, zone);

        Assert.Null(schedule);
        Assert.StartsWith(reason, error, StringComparison.Ordinal);
    }
}
