using Coordination.Replication.Members;
using Coordination.Replication.Planning;
using static Coordination.Replication.Tests.Planning.Views;

namespace Coordination.Replication.Tests.Planning;

public sealed class LeaderChoiceTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public void Slow_disks_take_over_only_from_a_much_slower_one()
    {
        var view = ViewOf(Healthy, Healthy, Healthy with { DiskLatency = TimeSpan.FromSeconds(2) });

        Assert.Null(Decide(view with { Waited = TimeSpan.FromSeconds(5) }));
        Assert.Equal(new(2, Reason.StalledDisk), Decide(view with { Waited = TimeSpan.FromSeconds(6) }));
    }

    [Fact]
    public void Members_that_do_not_report_or_cannot_reach_each_other_do_not_take_over()
    {
        var cutOff = Healthy with { Peers = [1] };

        Assert.Null(Decide(ViewOf(Healthy, Healthy) with { Waited = Hour }));
        Assert.Null(Decide(ViewOf(Healthy, cutOff, cutOff) with { Waited = Hour }));
        Assert.Null(Decide(ViewOf(Healthy) with { Disconnected = [3] }));
    }

    [Fact]
    public void A_member_of_a_release_without_reports_takes_over_from_a_full_disk() =>
        Assert.Equal(new(2, Reason.FullDisk), Decide(ViewOf(Healthy with { Peers = [] }) with { Full = [1] }));

    [Fact]
    public void Leadership_does_not_return_to_a_member_with_a_problem() => Assert.All(
        [Healthy, Healthy with { WasBypassed = true }, Healthy with { HasLeader = false }, Healthy with { Peers = [1] }],
        static report => Assert.Equal(
            report == Healthy ? new(2, Reason.NotPreferred) : null,
            new LeaderChoice(new(ViewOf(Healthy, report, Healthy), Three)) { Preferred = [2] }.Decide()));

    [Fact]
    public void A_leader_whose_majority_needs_a_full_disk_yields_to_any_member_that_can_commit()
    {
        var (five, bridge) = (GroupOf([1, 2, 3, 4, 5], []), Healthy with { Peers = [1, 4, 5] });
        var view = ViewOf(Healthy with { Peers = [2, 3] }, bridge, bridge with { WasBypassed = true }) with { Disconnected = [4, 5] };

        Assert.Equal(new(3, Reason.NoMajority), Decide(view with { Full = [2] }, five));
        Assert.Null(Decide(view with { Full = [4] }, five));
    }

    [Fact]
    public void A_leader_that_receives_slowly_hands_over_unless_the_sender_is_the_cause()
    {
        var view = ViewOf(Healthy, Healthy, Healthy) with { SlowSenders = [2] };

        Assert.Equal(new(3, Reason.SlowLink), Decide(view));
        Assert.Equal(new(2, Reason.SlowLink), Decide(view with { SlowSenders = [2, 3] }));
        Assert.Null(Decide(view, Three with { Witnesses = [3] }));
        Assert.Null(Decide(ViewOf(Healthy, Healthy, Healthy with { HasSlowSenders = true }) with { SlowSenders = [2] }));
        Assert.Null(Decide(ViewOf(Healthy, Healthy, Healthy with { WasBypassed = true }) with { SlowSenders = [2] }));
        Assert.Null(Decide(ViewOf(Healthy, Healthy) with { SlowSenders = [3] }));
    }

    [Fact]
    public void A_member_that_is_silent_or_behind_or_has_failed_to_take_over_is_passed_over()
    {
        var full = ViewOf() with { Full = [1] };

        Assert.Equal(3UL, Decide(full, GroupOf([1, 2, 3], [], down: 2))?.Successor);
        Assert.Equal(3UL, Decide(full, GroupOf([1, 2, 3], [], behind: 2))?.Successor);
        Assert.Equal(3UL, new LeaderChoice(new(full, Three)) { FailedTarget = 2 }.Decide()?.Successor);
    }

    [Theory]
    [InlineData(Reason.StalledDisk, new[] { 0, 20, 40, 60 })]
    [InlineData(Reason.CutLink, new[] { 10, 60 })]
    public void Only_a_disk_moves_the_leadership_at_once_and_attempts_have_pauses(Reason reason, int[] ticks)
    {
        var pace = new TransferPace();

        Assert.Equal(ticks, Enumerable.Range(0, 70).Where(tick => pace.TryStart(new(2, reason), term: 1, tick, periodTicks: 10)).ToList());
    }

    private static LeaderMove? Decide(ClusterView view, ReplicaMembers? group = null) =>
        new LeaderChoice(new(view, group ?? Three)).Decide();
}
