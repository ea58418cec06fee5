using Coordination.Replication.Health;
using Coordination.Replication.Members;

namespace Coordination.Replication.Tests.Health;

public sealed class HealthViewTests
{
    private static readonly HealthReport Healthy = new(HasProblem: false, HasLeader: true, WasBypassed: false, TimeSpan.Zero, [1, 2, 3]);

    private static readonly ReplicaMembers Group =
        new() { Voters = [1, 2, 3], OutgoingVoters = [], Learners = [], IsCommitted = true, CommitIndex = 0, Progress = [] };

    [Fact]
    public void Slow_disks_take_over_only_from_a_much_slower_one()
    {
        var view = ViewOf(Healthy, Healthy, Healthy with { DiskLatency = TimeSpan.FromSeconds(2) });

        Assert.Empty(view.FindFasterLeaders(Group, TimeSpan.FromSeconds(5)));
        Assert.Equal([2UL, 3], view.FindFasterLeaders(Group, TimeSpan.FromSeconds(6)));
    }

    [Fact]
    public void Members_that_do_not_report_or_cannot_reach_each_other_do_not_take_over()
    {
        var cutOff = Healthy with { Peers = [1] };

        Assert.Empty(ViewOf(Healthy, Healthy).FindFasterLeaders(Group, TimeSpan.FromHours(1)));
        Assert.Empty(ViewOf(Healthy, cutOff, cutOff).FindFasterLeaders(Group, TimeSpan.FromHours(1)));
    }

    [Fact]
    public void A_member_beyond_a_cut_link_takes_over_only_through_a_faster_member_that_reaches_it()
    {
        var waited = TimeSpan.FromSeconds(3);

        Assert.True(WithBridge(Healthy).HasLeaderBeyondCut(Group, waited));
        Assert.False(WithBridge(Healthy).HasLeaderBeyondCut(Group with { Witnesses = [3] }, waited));
        Assert.False(WithBridge(Healthy with { Peers = [1] }).HasLeaderBeyondCut(Group, waited));
        Assert.False(WithBridge(Healthy with { DiskLatency = waited }).HasLeaderBeyondCut(Group, waited));

        static HealthView WithBridge(HealthReport bridge) => ViewOf(Healthy, bridge) with { Disconnected = [3] };
    }

    [Fact]
    public void Leadership_does_not_return_to_a_member_with_a_problem() => Assert.All(
        [Healthy, Healthy with { WasBypassed = true }, Healthy with { HasLeader = false }, Healthy with { Peers = [1] }],
        static report => Assert.Equal(report == Healthy, ViewOf(Healthy, report, Healthy).IsFitToLead(Group, 2)));

    [Fact]
    public void A_leader_whose_majority_needs_a_full_disk_yields_to_any_member_that_can_commit()
    {
        var five = Group with { Voters = [1, 2, 3, 4, 5] };
        var bridge = Healthy with { Peers = [1, 4, 5] };
        var view = ViewOf(Healthy with { Peers = [2, 3] }, bridge, bridge with { WasBypassed = true });

        Assert.Equal([3UL], view.FindLeadersWithSpace(five, static member => member != 2));
        Assert.Empty(view.FindLeadersWithSpace(five, static member => member != 4));
    }

    [Fact]
    public void A_witness_leaves_the_site_with_a_full_disk_only_if_the_other_can_commit()
    {
        var sites = Group with { Voters = [1, 2, 3, 4, 5], Witnesses = [1] };
        var (all, east, west) = (Healthy with { Peers = [1, 2, 3, 4, 5] }, Healthy, Healthy with { Peers = [1, 4, 5] });
        var stalled = west with { WasBypassed = true, DiskLatency = TimeSpan.FromSeconds(9) };
        var cut = ViewOf(all, east, east, west, west);

        Assert.Equal([2UL, 3], cut.FindStranded(sites, static member => member != 2));
        Assert.Empty(cut.FindStranded(sites, static _ => true));
        Assert.Empty(cut.FindStranded(sites, static member => member != 1));
        Assert.Empty(cut.FindStranded(sites, static member => member is not (2 or 4)));
        Assert.Empty(ViewOf(all, east, east, west, stalled).FindStranded(sites, static member => member != 2));
        Assert.Empty(ViewOf(all, all, all, all, all).FindStranded(sites, static member => member != 2));
    }

    [Fact]
    public void Partition_whose_majority_is_detached_stays_there()
    {
        var detached = Healthy with { HasLeader = false };

        Assert.True(ViewOf(Healthy, Healthy, detached).CanDoWithoutDetached(Group));
        Assert.False(ViewOf(Healthy, detached, detached).CanDoWithoutDetached(Group));
    }

    [Fact]
    public void A_member_counts_for_a_side_again_when_its_stall_has_ended()
    {
        var (recovered, detached) = (Healthy with { WasBypassed = true }, Healthy with { HasLeader = false });

        Assert.True(ViewOf(Healthy, recovered, detached).CanDoWithoutDetached(Group));
        Assert.False(ViewOf(Healthy, recovered with { DiskLatency = TimeSpan.FromSeconds(2) }, detached).CanDoWithoutDetached(Group));
    }

    [Fact]
    public void A_leader_that_receives_slowly_hands_over_unless_the_sender_is_the_cause()
    {
        var (view, limit) = (ViewOf(Healthy, Healthy, Healthy), TimeSpan.FromSeconds(1));

        Assert.Equal([3UL], view.FindFasterReceivers(Group, [2], limit));
        Assert.Equal([2UL, 3], view.FindFasterReceivers(Group, [2, 3], limit));
        Assert.Empty(view.FindFasterReceivers(Group with { Witnesses = [3] }, [2], limit));
        Assert.Empty(ViewOf(Healthy, Healthy, Healthy with { HasSlowSenders = true }).FindFasterReceivers(Group, [2], limit));
        Assert.Empty(ViewOf(Healthy, Healthy, Healthy with { WasBypassed = true }).FindFasterReceivers(Group, [2], limit));
        Assert.Empty(ViewOf(Healthy, Healthy).FindFasterReceivers(Group, [3], limit));
    }

    [Fact]
    public void Members_at_the_ends_of_a_cut_link_are_no_majority_without_the_third()
    {
        var view = ViewOf(Healthy, Healthy with { Peers = [1] }, Healthy with { Peers = [1] });

        Assert.Equal([1UL, 2, 3], view.FindMostConnected([1, 2, 3]));
        Assert.Single(view.FindMostConnected([2, 3]));
        Assert.Equal([2UL, 3], HealthView.Empty.FindMostConnected([2, 3]));
    }

    [Fact]
    public void Report_keeps_its_format()
    {
        var bytes = Convert.FromHexString("05" + "E8030000" + "0100" + "0700000000000000");

        Assert.Equal(bytes, new HealthReport(true, false, true, TimeSpan.FromSeconds(1), [7]).Encode());
        Assert.Equal(bytes, HealthReport.Decode([.. bytes, 0])?.Encode());
        Assert.All(Enumerable.Range(0, bytes.Length), length => Assert.Null(HealthReport.Decode(bytes.AsSpan(0, length))));
    }

    private static HealthView ViewOf(params HealthReport[] reports) =>
        new(1, reports.Index().ToDictionary(static each => (ulong)each.Index + 1, static each => each.Item), [], []);
}
