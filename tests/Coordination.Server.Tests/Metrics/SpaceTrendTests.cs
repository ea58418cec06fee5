using Coordination.Server.Metrics;

namespace Coordination.Server.Tests.Metrics;

public sealed class SpaceTrendTests
{
    [Fact]
    public void Space_that_shrinks_steadily_is_used_up_at_that_rate() =>
        Assert.Equal(500 * 60, Observe(SpaceTrend.HoursMin, static minute => 10_000 - minute).FindSecondsUntilFull(500));

    [Fact]
    public void The_first_hours_give_no_prediction() =>
        Assert.Null(Observe(SpaceTrend.HoursMin - 1, static minute => 10_000 - minute).FindSecondsUntilFull(500));

    [Fact]
    public void Space_that_compactions_return_is_not_used_up() =>
        Assert.Null(Observe(hours: 10, static minute => 10_000 - (minute % 50 * 100)).FindSecondsUntilFull(500));

    [Fact]
    public void Growth_before_the_last_day_is_forgotten() =>
        Assert.Null(Observe(hours: 30, static minute => Math.Max(9_800, 10_000 - minute)).FindSecondsUntilFull(500));

    private static SpaceTrend Observe(int hours, Func<int, long> leftAt)
    {
        var trend = new SpaceTrend();
        for (var minute = 0; minute < hours * 60; minute++)
        {
            trend.Add(leftAt(minute));
        }

        return trend;
    }
}
