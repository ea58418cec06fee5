using Coordination.Api.Timelines;
using Coordination.Replication.Observing;
using Coordination.Replication.Planning;

namespace Coordination.Api.Tests.Timelines.Recording;

public sealed class TimelineRecorderTests
{
    private const string Name = "locks/a";

    [Fact]
    public void A_full_inbox_leaves_a_gap_and_the_holder_is_found_in_the_next_view()
    {
        var replica = new RecordedReplica();
        var first = replica.Enter(Name, 1);
        replica.Record();

        replica.Put("services/large/a", new string(' ', (int)Samples.Small.InboxBytes - 600));
        replica.Release(Name, 1, first);
        replica.Enter(Name, 2);
        replica.Time.Advance(TimeSpan.FromSeconds(1));

        var gap = Assert.Single(replica.Read(Name).Gaps);
        Assert.Equal(["p1 7 on web: unknown: no member recorded its end", "p2 7 on web: still held"], replica.Describe(Name));
        Assert.Equal(("2026-01-31T00:00:04.000Z", "2026-01-31T00:00:06.000Z"), (gap.Start, gap.End));
        Assert.Contains(Samples.Midnight + 4000, replica.Missed);
    }

    [Fact]
    public void An_exception_leaves_a_gap_and_recording_continues_after_a_minute()
    {
        var replica = new RecordedReplica();
        replica.Enter(Name, 1, FakeHost.BrokenUser);
        Assert.Empty(replica.Describe(Name));

        replica.Time.Advance(TimeSpan.FromMinutes(1));
        replica.Record();
        replica.Put("other", "value");

        Assert.Equal(["p1 7 on web: still held"], replica.Describe(Name));
        Assert.Single(replica.Read(Name).Gaps);
    }

    [Fact]
    public void A_hold_keeps_its_start_and_its_user_across_a_restart()
    {
        var before = new RecordedReplica();
        var token = before.Enter(Name, 1, "shop.1");
        var start = before.Read(Name).Entries.Single().Start;
        before.Store.EndLoading(before.Store.Now);
        before.Store.Tick(before.Store.Now + Samples.Hour);

        var after = new RecordedReplica(before: before);
        Assert.Equal(["p1 7 on web: still held"], after.Describe(Name));
        after.Release(Name, 1, token, "shop.1");

        var entry = Assert.Single(after.Read(Name).Entries);
        Assert.Equal((start, "shop.1", "released"), (entry.Start, entry.User, entry.Reason));
        Assert.Single(after.Read(Name).Gaps);
    }

    [Fact]
    public void An_application_with_too_many_open_keys_has_a_gap_and_others_have_none()
    {
        var options = Samples.Small with { Bytes = 64 << 10 };
        var replica = new RecordedReplica(options);
        for (var i = 0; i < options.OpenKeysMax; i++)
        {
            replica.Enter($"locks/flood{i}", 1, "flood.1");
            replica.Record();
        }

        replica.Enter(Name, 2, "shop.1");

        Assert.Equal((1, 0), (replica.Read(Name).Entries.Count, replica.Read(Name).Gaps.Count));
        Assert.InRange(replica.Store.Names.Count, 2, options.OpenKeysMax);
        Assert.NotEmpty(replica.Read($"locks/flood{options.OpenKeysMax - 1}").Gaps);
    }

    [Fact]
    public void The_clusters_leaders_have_their_terms_and_the_time_without_one()
    {
        var replica = new RecordedReplica();
        replica.Feed.OnLeaderFound(2, 1, LeaderEnd.Unknown, null);
        replica.Time.Advance(TimeSpan.FromSeconds(10));
        replica.Feed.OnLeaderLost();
        replica.Time.Advance(TimeSpan.FromSeconds(5));
        replica.Feed.OnLeaderFound(3, 2, LeaderEnd.Gone, null);
        replica.Feed.OnLeaderLost();
        replica.Feed.OnLeaderFound(3, 2, LeaderEnd.Unknown, null);
        replica.Feed.OnLeaderFound(4, 1, LeaderEnd.Transferred, Reason.FullDisk);

        var entries = replica.Read(".cluster").Entries;

        Assert.Equal(
            ["m1: crashed: its process ended", "m2: handed over: this member has a full disk", "m1: still leads"],
            replica.Describe(".cluster"));
        Assert.Equal(("2026-01-31T00:00:10.000Z", "2026-01-31T00:00:15.000Z"), (entries[2].End, entries[1].Start));
    }
}
