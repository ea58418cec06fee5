using Coordination.Replication.Health;
using Coordination.Replication.Planning;
using static Coordination.Replication.Tests.Planning.Views;

namespace Coordination.Replication.Tests.Planning;

public sealed class FollowerChoiceTests
{
    [Fact]
    public void A_member_beyond_a_cut_link_takes_over_only_through_a_faster_member_that_reaches_it()
    {
        var waited = TimeSpan.FromSeconds(3);

        Assert.True(TakesOver(Healthy));
        Assert.False(TakesOver(Healthy, witnesses: 3));
        Assert.False(TakesOver(Healthy with { Peers = [1] }));
        Assert.False(TakesOver(Healthy with { DiskLatency = waited }));

        bool TakesOver(HealthReport bridge, params ulong[] witnesses) => FollowerChoice.HasLeaderBeyondCut(
            new(ViewOf(Healthy, bridge) with { Disconnected = [3], Waited = waited }, Three with { Witnesses = witnesses }));
    }

    [Fact]
    public void A_witness_leaves_the_site_with_a_full_disk_only_if_the_other_can_commit()
    {
        var (all, east, west) = (Healthy with { Peers = [1, 2, 3, 4, 5] }, Healthy, Healthy with { Peers = [1, 4, 5] });
        var cut = ViewOf(all, east, east, west, west);

        Assert.Equal([2UL, 3], FindStranded(cut, 2));
        Assert.Empty(FindStranded(cut));
        Assert.Empty(FindStranded(cut, 1));
        Assert.Empty(FindStranded(cut, 2, 4));
        Assert.Empty(FindStranded(ViewOf(all, east, east, west, Stalled with { Peers = west.Peers }), 2));
        Assert.Empty(FindStranded(ViewOf(all, all, all, all, all), 2));

        static ulong[] FindStranded(ClusterView view, params ulong[] full) =>
            FollowerChoice.FindStranded(new(view with { Full = full }, GroupOf([1, 2, 3, 4, 5], []) with { Witnesses = [1] }));
    }

    [Fact]
    public void A_partition_leaves_detached_members_only_if_the_others_are_a_working_majority()
    {
        var detached = Healthy with { HasLeader = false };

        Assert.Equal([3UL], FindDetached(Healthy));
        Assert.Equal([3UL], FindDetached(Healthy with { WasBypassed = true }));
        Assert.Empty(FindDetached(detached));
        Assert.Empty(FindDetached(Stalled));

        IReadOnlyList<ulong> FindDetached(HealthReport second) =>
            FollowerChoice.FindDetached(new(ViewOf(Healthy, second, detached) with { Detached = [3] }, Three));
    }
}
