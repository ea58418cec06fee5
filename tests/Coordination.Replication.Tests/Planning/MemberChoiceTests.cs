using Coordination.Replication.Members;
using Coordination.Replication.Planning;
using static Coordination.Replication.Tests.Planning.Views;

namespace Coordination.Replication.Tests.Planning;

/// <summary>Tests the steps from the members of a group to the wanted ones.</summary>
public sealed class MemberChoiceTests
{
    [Fact]
    public void A_new_member_is_a_learner_until_it_has_caught_up_and_should_vote()
    {
        var wanted = new WantedMembers([1, 2], []);

        Assert.Equal("add 2", Decide(wanted, GroupOf([1], [])));
        Assert.Equal("wait 2 Behind", Decide(wanted, GroupOf([1], [2], behind: 2)));
        Assert.Equal("promote 2", Decide(wanted, GroupOf([1], [2])));
        Assert.Empty(Decide(new([1], [2]), GroupOf([1], [2])));
    }

    [Fact]
    public void A_replaced_member_leaves_after_the_new_one_was_added_and_at_once_with_its_promotion_if_it_is_down()
    {
        var wanted = new WantedMembers([1, 2, 4], []);

        Assert.Equal("add 4", Decide(wanted, Three));
        Assert.Equal("remove 3", Decide(wanted, GroupOf([1, 2, 3], [4], behind: 4)));
        Assert.Equal("promote 4", Decide(wanted, GroupOf([1, 2, 3], [4])));
        Assert.Equal("remove 3", Decide(wanted, GroupOf([1, 2, 3, 4], [])));
        Assert.Equal("promote 4, remove 3", Decide(wanted, GroupOf([1, 2, 3], [4], down: 3)));
    }

    [Fact]
    public void A_move_exchanges_the_voters_in_one_step_when_the_new_one_has_the_required_entry()
    {
        var wanted = new WantedMembers([1, 2, 4], []) { IsMove = true };

        Assert.Equal("wait 4 Behind", Decide(wanted with { RequiredIndex = 5_000 }, GroupOf([1, 2, 3], [4])));
        Assert.Equal("promote 4, remove 3", Decide(wanted, GroupOf([1, 2, 3], [4])));
    }

    [Fact]
    public void Nothing_changes_while_a_change_is_pending()
    {
        Assert.Empty(Decide(new([1, 2], []), Three with { IsCommitted = false }));
        Assert.Empty(Decide(new([1, 2], []), Three with { OutgoingVoters = [1, 2] }));
        Assert.False(new WantedMembers([1, 2, 3], []).AreReached(Three with { IsCommitted = false }));
    }

    [Fact]
    public void A_witness_joins_as_one_also_if_the_group_has_it_as_a_learner_with_data()
    {
        var wanted = new WantedMembers([1, 2, 3], []) { Witnesses = [3] };

        Assert.Equal("remove 3", Decide(wanted, GroupOf([1, 2], [3])));
        Assert.Equal("add 3, witness 3", Decide(wanted, GroupOf([1, 2], [])));
        Assert.Equal("promote 3", Decide(wanted, GroupOf([1, 2], [3]) with { Witnesses = [3] }));
        Assert.False(wanted.AreReached(Three));
    }

    [Fact]
    public void A_group_with_a_witness_and_four_other_voters_exchanges_one_in_one_step() => Assert.Equal(
        "promote 4, remove 3", Decide(new([1, 2, 4, 5, 9], []), GroupOf([1, 2, 3, 5, 9], [4]) with { Witnesses = [9] }));

    [Fact]
    public void A_member_that_is_down_is_removed_first() =>
        Assert.Equal("remove 3", Decide(new([1, 9], []), GroupOf([1, 2, 3, 9], [], down: 3) with { Witnesses = [9] }));

    [Fact]
    public void A_voter_becomes_a_learner_after_its_successor_has_a_vote()
    {
        var wanted = new WantedMembers([1, 2, 4], [3]);

        Assert.Equal("wait 4 Unreachable", Decide(wanted, GroupOf([1, 2, 3], [4], down: 4)));
        Assert.Equal("promote 4", Decide(wanted, GroupOf([1, 2, 3], [4], down: 3)));
        Assert.Equal("demote 3", Decide(wanted, GroupOf([1, 2, 3, 4], [], down: 3)));
    }

    [Fact]
    public void Voters_that_are_down_are_demoted_first_and_the_leader_last_and_none_that_the_majority_needs()
    {
        var wanted = new WantedMembers([4, 5], [1, 2, 3]);

        Assert.Equal("demote 3", Decide(wanted, GroupOf([1, 2, 3, 4, 5], [], down: 3)));
        Assert.Equal("demote 2", Decide(wanted, GroupOf([1, 2, 4, 5], [3])));
        Assert.Equal("wait 5 Unreachable", Decide(wanted, GroupOf([1, 4, 5], [2, 3], down: 5)));
    }

    [Fact]
    public void Members_at_the_ends_of_a_cut_link_are_no_majority_without_the_third()
    {
        var cut = ViewOf(Healthy, Healthy with { Peers = [1] }, Healthy with { Peers = [1] });

        Assert.Equal("wait 2 CutLink", Decide(new([2, 3], []), Three, cut));
        Assert.Equal([1UL, 2, 3], new GroupView(cut, Three).FindWorking([1, 2, 3]));
        Assert.Single(new GroupView(cut, Three).FindWorking([2, 3]));
        Assert.Equal([2UL, 3], new GroupView(ViewOf(), Three).FindWorking([2, 3]));
    }

    [Fact]
    public void A_bad_disk_is_named_unless_the_majority_is_full_and_has_to_be_replaced()
    {
        Assert.Equal("wait 2 StalledDisk", Decide(new([1, 2], []), Three, ViewOf(Healthy, Stalled, Healthy)));
        Assert.Equal("wait 2 FullDisk", Decide(new([1, 2], []), Three, ViewOf() with { Full = [2] }));
        Assert.Equal("remove 3", Decide(new([1, 2], []), Three, ViewOf() with { Full = [1, 2, 3] }));
    }

    private static string Decide(WantedMembers wanted, ReplicaMembers group, ClusterView? view = null)
    {
        var (step, obstacle) = new MemberChoice(new(view ?? ViewOf(), group), wanted).Decide();
        (string Verb, IReadOnlyList<ulong> Ids)[] parts = step is null ? [] :
        [
            ("add", step.AddLearners), ("witness", step.Witnesses), ("promote", step.Promote), ("demote", step.Demote),
            ("remove", step.Remove),
        ];
        return obstacle is null
            ? string.Join(", ", parts.SelectMany(static part => part.Ids.Select(id => $"{part.Verb} {id}")))
            : $"wait {obstacle.Member} {obstacle.Reason}";
    }
}
