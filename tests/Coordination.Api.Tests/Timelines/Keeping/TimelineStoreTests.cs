using Coordination.Api.Timelines;
using Coordination.Api.Timelines.Keeping;
using static Coordination.Api.Tests.Timelines.Samples;

namespace Coordination.Api.Tests.Timelines.Keeping;

public sealed class TimelineStoreTests
{
    private readonly TimelineStore _store = NewStore();

    [Fact]
    public void A_busy_lock_keeps_its_count_in_few_records()
    {
        for (var token = 1; token <= 60_000; token++)
        {
            _store.Add("locks/hot", Hold(token, token, $"p{token % 2}"));
            TickEachSecond(token);
        }

        var records = _store.Find("locks/hot")!.Records;
        Assert.Equal(60_000, records.Sum(static record => record.Count));
        Assert.InRange(records.Count, 2, 60);
        Assert.All(records, static record => Assert.InRange(record.End - record.Start, 0, 40_000));
    }

    [Fact]
    public void Members_that_extend_their_summaries_differently_count_each_hold_once()
    {
        for (var seed = 0; seed < 20; seed++)
        {
            var random = new Random(seed);
            TimelineStore[] members = [NewStore(), NewStore()];
            var saved = NewStore();
            var (token, holder) = (random.NextInt64(1, 1L << 40), "a");
            for (var count = 1; count <= 3000; count++)
            {
                holder = random.Next(200) == 0 ? $"p{random.Next(3)}" : holder;
                var hold = Hold(token += random.Next(1, 9), count * 10, holder);
                foreach (var member in members)
                {
                    if (random.Next(100) == 0)
                    {
                        member.Add("locks/a", hold with { Ending = Ending.Open, End = hold.Start });
                        member.Tick(hold.Start);
                        (member == members[0] ? member.TakeUnsaved() : []).ForEach(change => saved.Merge(change.Name, change.Record));
                    }

                    member.Add("locks/a", hold);
                }

                if (random.Next(300) == 0)
                {
                    members[0].Find("locks/a")!.Records.ToList().ForEach(record => members[1].Merge("locks/a", record));
                }
            }

            members[0].TakeUnsaved().ForEach(change => saved.Merge(change.Name, change.Record));
            Assert.All([.. members, saved], static store =>
            {
                var timeline = store.Find("locks/a")!;
                Assert.Equal(3000, timeline.Records.Sum(static record => record.Count));
                Assert.Equal(timeline.NameBytes + timeline.Records.Sum(static record => record.SizeBytes), store.SizeBytes);
            });
        }
    }

    [Fact]
    public void A_busy_holder_extends_its_summary_until_it_pauses()
    {
        for (var token = 1024; token < 1124; token++)
        {
            _store.Add("locks/a", Hold(token, token));
        }

        _store.Add("locks/a", Hold(1124, 3000));

        Assert.Equal([100, 1], _store.Find("locks/a")!.Records.Select(static record => record.Count));
    }

    [Theory]
    [InlineData(100, false)]
    [InlineData(5000, true)]
    public void A_backlog_is_summarized_only_if_its_name_was_busy_on_average(int holds, bool isBusy)
    {
        _store.ExpectBacklog(Midnight - 100_000, Midnight);

        for (var token = 1; token <= holds; token++)
        {
            _store.Add("locks/a", Hold(token, token, $"p{token % 2}"));
            TickEachSecond(token);
        }

        _store.Tick(Midnight + 6000);
        _store.Tick(Midnight + 60_000);
        _store.Tick(Midnight + 61_000);

        Assert.Equal(isBusy, _store.Find("locks/a")!.Records.Any(static record => record.IsSummary));
    }

    [Fact]
    public void A_short_pause_of_the_member_does_not_make_a_name_busy()
    {
        for (var (token, time) = (1, 500); time <= 60_000; token++, time += 500)
        {
            var isPaused = time is > 41_000 and < 45_000;
            _store.Add("locks/a", Hold(token, isPaused ? 45_000 : time, $"p{token % 3}"));
            TickEachSecond(isPaused ? 1 : time);
        }

        Assert.Equal(120, _store.Find("locks/a")!.Records.Count);
    }

    [Fact]
    public void A_flood_pushes_out_neither_another_application_nor_its_own_abnormal_endings()
    {
        _store.Add("locks/quiet", Hold(1, 0, application: "quiet"));
        _store.Add("locks/shared", Hold(2, 0, application: "quiet"));
        _store.Add("locks/crash", Hold(3, 0, ending: Ending.Crashed, application: "flood"));

        for (var token = 10; token < 20_000; token++)
        {
            var name = token % 2 == 0 ? $"locks/order/{token}" : "locks/shared";
            _store.Add(name, Hold(token, token * 10, $"p{token}", application: "flood"));
            TickEachSecond(token * 10);
            Assert.InRange(_store.SizeBytes, 0, Small.Bytes);
        }

        Assert.NotNull(_store.Find("locks/quiet"));
        Assert.NotNull(_store.Find("locks/crash"));
        Assert.Equal(2, _store.Find("locks/shared")!.Records[0].Revision);
        Assert.Null(_store.Find("locks/order/10"));
        Assert.NotNull(_store.Find("locks/order/19998"));
        Assert.Equal("flood", Assert.Single(Losses()).Owner);
    }

    [Fact]
    public void A_week_of_steady_holds_is_summarized_before_any_is_dropped()
    {
        const int Holds = 7 * 24 * 60 * 2;
        for (var token = 1; token < Holds; token++)
        {
            _store.Tick(Midnight + (token * 30_000L));
            _store.Add("locks/steady", Hold(token, token * 30_000L));
        }

        var records = _store.Find("locks/steady")!.Records;
        Assert.Equal((Holds - 1, 1), (records.Sum(static record => record.Count), records[^1].Count));
        Assert.Empty(Losses());
    }

    [Fact]
    public void Too_many_new_names_in_a_second_leave_a_gap_but_keep_abnormal_endings()
    {
        for (var token = 1; token <= 2 * TimelineStore.NewNamesMax; token++)
        {
            _store.Add($"locks/order/{token}", Hold(token, 0));
        }

        _store.Add("locks/order/last", Hold(1000, 0, ending: Ending.Expired));

        Assert.Equal(TimelineStore.NewNamesMax + 1, _store.Names.Count);
        Assert.Equal([Midnight, Midnight + 1005], Assert.Single(Losses()).Periods);
    }

    [Fact]
    public void Records_leave_after_the_retention_unless_they_still_last()
    {
        _store.Add("locks/old", Hold(1, 0));
        _store.Add("elections/long", Hold(2, 0, ending: Ending.Open));

        _store.Tick(Midnight + (7 * 24 * Hour));
        Assert.Equal(2, _store.Names.Count);
        _store.Tick(Midnight + (7 * 24 * Hour) + Hour);

        Assert.Equal(("elections/long", _store.SizeBytes), _store.Names.Select(static name => (name.Name, name.SizeBytes)).Single());
    }

    private void TickEachSecond(long time)
    {
        if (time % 1000 == 0)
        {
            _store.Tick(Midnight + time);
        }
    }

    private List<OwnerLosses> Losses()
    {
        var part = new TimelinePart();
        _store.Coverage.WriteAll(part);
        return [.. part.Losses];
    }
}
