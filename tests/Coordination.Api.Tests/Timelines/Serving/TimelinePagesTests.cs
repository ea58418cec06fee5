using Coordination.Api.Timelines;
using Coordination.Api.Timelines.Keeping;
using Coordination.Api.Timelines.Serving;
using Coordination.Protocol.V1;
using static Coordination.Api.Tests.Timelines.Samples;
using Kind = Coordination.Api.Timelines.TimelineQuestion.Types.Kind;

namespace Coordination.Api.Tests.Timelines.Serving;

public sealed class TimelinePagesTests
{
    private const string Name = "locks/a";

    private readonly TimelineStore[] _members = [NewStore(), NewStore(), NewStore()];

    [Fact]
    public void Pages_have_each_entry_of_any_member_once()
    {
        var random = new Random(1);
        for (var token = 1; token <= 200; token++)
        {
            random.GetItems(_members, 2).ToList().ForEach(member => member.Merge(Name, Hold(token, token)));
        }

        List<long> tokens = [];
        for (var before = long.MaxValue; before != 0;)
        {
            var page = Read(before: before, limit: 7);
            Assert.InRange(page.Entries.Count, 1, 7);
            tokens.AddRange(page.Entries.Select(static entry => entry.FencingToken));
            before = page.Next;
        }

        Assert.Equal(Enumerable.Range(1, 200).Reverse().Select(static token => (long)token), tokens);
    }

    [Theory, InlineData(1), InlineData(2), InlineData(5), InlineData(100)]
    public void Pages_count_each_hold_once_if_the_members_have_summarized_differently(int limit)
    {
        foreach (var (member, summarized) in _members.Zip([45, 43, 24]))
        {
            member.Merge(Name, Hold(summarized, summarized) with { FirstRevision = 1, Count = summarized, Start = Midnight });
            Enumerable.Range(summarized + 1, 60 - summarized).ToList().ForEach(token => member.Merge(Name, Hold(token, token)));
        }

        var count = 0L;
        for (var before = long.MaxValue; before != 0;)
        {
            var page = Read(before: before, limit: limit);
            (count, before) = (count + page.Entries.Sum(static entry => entry.Count), page.Next);
        }

        Assert.Equal(60, count);
    }

    [Fact]
    public void A_member_that_lags_does_not_put_an_ended_hold_at_a_later_time()
    {
        _members[0].Merge(Name, Hold(1, 0, "old", Ending.Open));
        _members[1].Merge(Name, Hold(1, 0, "old", Ending.Expired));
        _members[1].Merge(Name, Hold(2, 1000, "new", Ending.Open));
        _members[1].Merge(Name, Hold(3, 4 * Hour, "later"));

        Assert.Equal("new", Read(from: Midnight + (3 * Hour), to: Midnight + (3 * Hour)).Entries.Single().Holder);
    }

    [Fact]
    public void Only_a_time_that_no_member_has_recorded_is_a_gap()
    {
        foreach (var (member, down, up) in new[] { (0, 1, 3), (1, 2, 4) })
        {
            _members[member].Coverage.Begin(0, Midnight);
            _members[member].Coverage.End(0, Midnight + (down * Hour));
            _members[member].Coverage.Begin(0, Midnight + (up * Hour));
        }

        var response = Read();

        Assert.Equal("2026-01-31T00:00:00.000Z", response.RecordedSince);
        Assert.Equal(
            ("2026-01-31T02:00:00.000Z", "2026-01-31T03:00:00.000Z"), response.Gaps.Select(static gap => (gap.Start, gap.End)).Single());
        Assert.Single(Read(from: Midnight + (2 * Hour) + 1, to: Midnight + (2 * Hour) + 1).Gaps);
        Assert.Empty(Read(from: Midnight + Hour + 1, to: Midnight + Hour + 1).Gaps);
    }

    [Fact]
    public void Names_are_paged_counted_and_hidden_from_other_readers()
    {
        Array.ForEach(["elections/a", "elections/c", "elections/secret", "locks/a"], name => _members[0].Merge(name, Hold(1, 0)));
        _members[1].Merge("elections/b", Hold(1, 0));
        _members[1].Merge("elections/c", Hold(2, 10, ending: Ending.Expired));
        _members[1].Merge("elections/c", Hold(3, 20, ending: Ending.Failed) with { Detail = "no space" });

        var (first, second) = (List(string.Empty), List("elections/b"));

        Assert.Equal(["elections/a", "elections/b"], first.Names.Select(static name => name.Name));
        Assert.Equal(("elections/b", string.Empty), (first.Next, second.Next));
        Assert.Equal(
            (2, 1, "failed: no space"), second.Names.Select(static name => (name.Abnormal, name.Failed, name.LastAbnormal)).Single());

        ListTimelinesResponse List(string after)
        {
            var question = new TimelineQuestion { Kind = Kind.Counts, Name = "elections/", Limit = 2, AfterName = after };
            return TimelinePages.CombineCounts(question, Ask(question));
        }
    }

    [Theory]
    [InlineData(new long[] { 0, 20, 9_000 }, 1)]
    [InlineData(new long[] { 0, 6_000, 12_000, 18_000, 24_000 }, 3)]
    public void Candidates_that_end_in_one_outage_count_once(long[] times, int expected)
    {
        for (var i = 0; i < times.Length; i++)
        {
            _members[0].Merge(Name, Hold(i + 1, times[i], ending: i == 1 ? Ending.Crashed : Ending.Expired));
        }

        var question = new TimelineQuestion { Kind = Kind.Counts, Name = Name, Limit = 1 };

        Assert.Equal(expected, TimelinePages.CombineCounts(question, Ask(question)).Names.Single().Abnormal);
    }

    [Fact]
    public void A_copy_takes_all_pages_but_no_open_record_that_nothing_would_end()
    {
        var (source, target) = (_members[0], _members[1]);
        Enumerable.Range(1, 2500).ToList().ForEach(token => source.Merge($"locks/{token % 3}", Hold(token, token)));
        source.Merge("elections/elsewhere", Hold(1, 0, ending: Ending.Open));
        source.Merge("elections/here", Hold(1, 0, ending: Ending.Open));
        target.Merge("elections/here", Hold(1, Hour, ending: Ending.Open));

        var (question, pages) = (new TimelineQuestion { Kind = Kind.Copy }, 1);
        for (; TimelineCopies.Import(target, Ask(question)[0]) is { More: true } page; pages++)
        {
            (question.AfterName, question.AfterRevision) = (page.Names[^1].Name, page.Names[^1].Records[^1].Revision);
        }

        Assert.Equal((2, 2501), (pages, target.Names.Sum(static name => name.Records.Count)));
        Assert.Equal(
            (Midnight, Ending.Open), target.Find("elections/here")!.Records.Select(static one => (one.Start, one.Ending)).Single());
    }

    private GetTimelineResponse Read(long from = 0, long to = long.MaxValue, long before = long.MaxValue, int limit = 100)
    {
        var question = new TimelineQuestion { Name = Name, From = from, To = to, Before = before, Limit = limit };
        return TimelinePages.CombineRecords(question, Ask(question));
    }

    private List<TimelinePart> Ask(TimelineQuestion question) =>
        [.. _members.Select(store => new TimelineAnswers(store, new FakeHost(), Midnight + (9 * Hour)).Answer(question))];
}
