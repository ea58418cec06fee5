using Coordination.Api.Administration;

namespace Coordination.Api.Tests.Administration;

public sealed class RevisionTimelineTests
{
    private static readonly DateTime Start = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    [Fact]
    [Trait("Tier", "System")]
    public void Month_with_a_change_in_every_second_fits_and_keeps_its_precision()
    {
        const int Seconds = 30 * 86_400;
        var timeline = new RevisionTimeline();
        for (var second = 0; second <= Seconds; second++)
        {
            timeline.Add(Start.AddSeconds(second), second + 1);
        }

        Assert.InRange(timeline.Count, 1, RevisionTimeline.SamplesMax);
        foreach (var age in (int[])[1, 100, 3_600, 86_400, Seconds - 10])
        {
            var (second, error) = (Seconds - age, 1 + (age / RevisionTimeline.Precision));
            Assert.InRange(timeline.FindRevision(Start.AddSeconds(second))!.Value, second + 1 - error, second + 1);
            Assert.InRange(timeline.FindTime(second + 1)!.Value, Start.AddSeconds(second), Start.AddSeconds(second + error));
        }
    }

    [Fact]
    public void Nothing_is_known_before_the_first_sample_and_times_never_go_back()
    {
        var timeline = new RevisionTimeline();
        timeline.Add(Start, 10);
        timeline.Add(Start.AddHours(2), 12);
        timeline.Add(Start.AddHours(1), 13);

        Assert.Null(timeline.FindRevision(Start.AddSeconds(-1)));
        Assert.Null(timeline.FindTime(10));
        Assert.Equal(10, timeline.FindRevision(Start.AddMinutes(90)));
        Assert.Equal([Start.AddHours(2), Start.AddHours(2), null], new long[] { 11, 13, 14 }.Select(timeline.FindTime));
    }
}
