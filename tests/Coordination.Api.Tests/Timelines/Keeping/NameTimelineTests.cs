using Coordination.Api.Timelines;
using Coordination.Api.Timelines.Keeping;
using static Coordination.Api.Tests.Timelines.Samples;

namespace Coordination.Api.Tests.Timelines.Keeping;

public sealed class NameTimelineTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_earliest_times_and_the_best_known_ending_win_in_any_order(bool isReversed)
    {
        TimelineRecord[] views =
        [
            Hold(5, 0, ending: Ending.Open), Hold(5, 900, ending: Ending.Unobserved), Hold(5, 100, ending: Ending.LeaseEnded),
            Hold(5, 60_000, ending: Ending.Failed) with { Detail = "no space" },
        ];

        var merged = Assert.Single(Merge(isReversed ? views.Reverse() : views).Records);

        Assert.Equal((Midnight, Midnight + 105, Ending.Failed, "no space"), (merged.Start, merged.End, merged.Ending, merged.Detail));
    }

    [Fact]
    public void A_summary_leaves_out_long_holds_and_abnormal_endings()
    {
        var timeline = Merge(Enumerable.Range(1024, 100).Select(static token => token switch
        {
            1050 => Hold(token, token, ending: Ending.Expired),
            1060 => Hold(token, token) with { End = Midnight + Hour },
            _ => Hold(token, token),
        }));

        timeline.Summarize(0, long.MaxValue, window: 10_000);

        Assert.Equal(
            [(1050, 1), (1060, 1), (1123, 98)], timeline.Records.Select(static record => ((int)record.Revision, (int)record.Count)));
        Assert.Equal(timeline.NameBytes + timeline.Records.Sum(static record => record.SizeBytes), timeline.SizeBytes);
    }

    [Fact]
    public void Members_that_summarize_differently_count_each_hold_once()
    {
        for (var seed = 0; seed < 50; seed++)
        {
            var random = new Random(seed);
            var token = random.NextInt64(1, 1L << 40);
            TimelineRecord[] holds =
                [.. Enumerable.Range(0, 500).Select(i => Hold(token += random.Next(1, 9), i * 10, $"p{random.Next(3)}"))];
            var members = Enumerable.Range(0, 3).Select(_ => Merge(holds)).ToList();
            members[1].Summarize(holds[random.Next(holds.Length)].Revision, long.MaxValue, random.Next(100, 5000));
            members[2].Summarize(0, long.MaxValue, random.Next(100, 5000));
            var all = members.SelectMany(static member => member.Records).ToArray();
            random.Shuffle(all);

            var merged = Merge(all);

            Assert.True(members[2].Records.Count < holds.Length, $"Seed {seed} has no summary.");
            Assert.Equal(Count(holds), Count(merged.Records));
            Assert.Equal(merged.Records.OrderBy(static record => record.Revision), merged.Records);
            Assert.DoesNotContain(true, all.Select(merged.Merge).ToList());
        }

        static IEnumerable<KeyValuePair<string, long>> Count(IEnumerable<TimelineRecord> records) =>
            records.AggregateBy(static record => record.Holder.Name, 0L, static (sum, record) => sum + record.Count)
                .OrderBy(static holder => holder.Key, StringComparer.Ordinal);
    }

    private static NameTimeline Merge(IEnumerable<TimelineRecord> records)
    {
        var timeline = new NameTimeline("locks/a");
        foreach (var record in records)
        {
            timeline.Merge(record);
        }

        return timeline;
    }
}
