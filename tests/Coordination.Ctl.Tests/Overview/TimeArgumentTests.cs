using Coordination.Ctl.Overview;

namespace Coordination.Ctl.Tests.Overview;

public sealed class TimeArgumentTests
{
    private static readonly TimeZoneInfo Zone = TimeZoneInfo.CreateCustomTimeZone("east", TimeSpan.FromHours(2), "east", "east");
    private static readonly DateTimeOffset Now = new(2026, 1, 31, 9, 30, 0, TimeSpan.FromHours(2));

    [Theory]
    [InlineData("03:00", "31 01:00:00", 59_999)]
    [InlineData("3:00:15", "31 01:00:15", 999)]
    [InlineData("23:00", "30 21:00:00", 59_999)]
    [InlineData("2026-01-29 03:00", "29 01:00:00", 59_999)]
    [InlineData("2026-01-29T03:00:15Z", "29 03:00:15", 999)]
    [InlineData("2026-01-29T03:00:15.250-01:00", "29 04:00:15", 0)]
    [InlineData("90m", "31 06:00:00", 0)]
    public void A_time_is_the_last_such_minute_or_second_in_the_users_zone(string text, string utc, int milliseconds)
    {
        var (start, end) = TimeArgument.Find(text, Now, Zone)!.Value;

        Assert.Equal((utc, milliseconds), ($"{start.UtcDateTime:dd HH:mm:ss}", (int)(end - start).TotalMilliseconds));
    }

    [Theory]
    [InlineData("02:30", 60)]
    [InlineData("2026-10-25 02:30", 60)]
    [InlineData("2026-10-25 02:30+02:00", 0)]
    public void A_time_in_the_repeated_hour_spans_both_occurrences(string text, int minutes)
    {
        static TimeZoneInfo.TransitionTime Change(int month, int hour) =>
            TimeZoneInfo.TransitionTime.CreateFixedDateRule(DateTime.MinValue.AddHours(hour), month, day: 25);
        var summer = TimeZoneInfo.AdjustmentRule.CreateAdjustmentRule(
            DateTime.MinValue, DateTime.MaxValue.Date, TimeSpan.FromHours(1), Change(3, 2), Change(10, 3));
        var zone = TimeZoneInfo.CreateCustomTimeZone("middle", TimeSpan.FromHours(1), "middle", "winter", "summer", [summer]);

        var (start, end) = TimeArgument.Find(text, new DateTimeOffset(2026, 10, 25, 9, 0, 0, TimeSpan.Zero), zone)!.Value;

        Assert.Equal(("25 00:30", minutes), ($"{start.UtcDateTime:dd HH:mm}", (int)(end - start).TotalMinutes));
    }

    [Theory]
    [InlineData("")]
    [InlineData("3")]
    [InlineData("25:00")]
    [InlineData("-5m")]
    [InlineData("0001-01-01 00:00")]
    public void Other_texts_are_no_time(string text) => Assert.Null(TimeArgument.Find(text, Now, Zone));
}
