using Coordination.Replication.Members;

namespace Coordination.Replication.Tests.Members;

/// <summary>Tests the steps from the members of a group to the wanted ones.</summary>
public sealed class WantedMembersTests
{
    [Fact]
    public void New_member_is_a_learner_first()
    {
        var step = new WantedMembers([1, 2], []).FindStep(Group([1], []))!;

        Assert.Equal([2UL], step.AddLearners);
        Assert.Empty(step.Promote);
    }

    [Fact]
    public void Learner_gets_its_vote_when_it_has_caught_up()
    {
        var wanted = new WantedMembers([1, 2], []);

        Assert.Null(wanted.FindStep(Group([1], [2], match: 10, commit: 5_000)));
        Assert.Equal([2UL], wanted.FindStep(Group([1], [2], match: 4_900, commit: 5_000))!.Promote);
    }

    [Fact]
    public void Learner_stays_one_until_it_is_promoted() =>
        Assert.Null(new WantedMembers([1], [2]).FindStep(Group([1], [2], match: 5_000, commit: 5_000)));

    [Fact]
    public void Replaced_member_leaves_after_the_new_one_was_added()
    {
        var wanted = new WantedMembers([1, 2, 4], []);

        Assert.Equal([4UL], wanted.FindStep(Group([1, 2, 3], []))!.AddLearners);
        Assert.Equal([3UL], wanted.FindStep(Group([1, 2, 3], [4]))!.Remove);
        Assert.Equal([3UL], wanted.FindStep(Group([1, 2, 3, 4], []))!.Remove);
    }

    [Fact]
    public void Voter_that_is_down_leaves_in_the_step_in_which_its_successor_gets_the_vote()
    {
        var group = Group([1, 2, 3], [4], match: 10, commit: 10);
        var wanted = new WantedMembers([1, 2, 4], []);

        var step = wanted.FindStep(group with { Progress = [.. group.Progress, new(3, 0, IsRecentlyActive: false, IsLearner: false)] })!;

        Assert.Equal([4UL], step.Promote);
        Assert.Equal([3UL], step.Remove);
        Assert.Empty(wanted.FindStep(group)!.Remove);
    }

    [Fact]
    public void Nothing_changes_while_a_change_is_pending()
    {
        var group = Group([1, 2, 3], []) with { IsCommitted = false };
        var wanted = new WantedMembers([1, 2], []);

        Assert.Null(wanted.FindStep(group));
        Assert.False(new WantedMembers([1, 2, 3], []).AreReached(group));
        Assert.Null(wanted.FindStep(Group([1, 2, 3], []) with { OutgoingVoters = [1, 2] }));
    }

    [Fact]
    public void Witness_joins_as_one_also_if_the_group_has_it_as_a_learner_with_data()
    {
        var wanted = new WantedMembers([1, 2, 3], []) { Witnesses = [3] };

        Assert.Equal([3UL], wanted.FindStep(Group([1, 2], [3], match: 5_000, commit: 5_000))!.Remove);
        Assert.Equal([3UL], wanted.FindStep(Group([1, 2], []))!.Witnesses);
        Assert.Equal([3UL], wanted.FindStep(Group([1, 2], [3], match: 5_000, commit: 5_000) with { Witnesses = [3] })!.Promote);
        Assert.False(wanted.AreReached(Group([1, 2, 3], [])));
    }

    [Fact]
    public void Group_with_a_witness_and_four_other_voters_exchanges_one_in_one_step()
    {
        var group = Group([1, 2, 3, 5, 9], [4], match: 10, commit: 10) with { Witnesses = [9] };

        var step = new WantedMembers([1, 2, 4, 5, 9], []) { Witnesses = [9] }.FindStep(group)!;

        Assert.Equal([4UL], step.Promote);
        Assert.Equal([3UL], step.Remove);
    }

    [Fact]
    public void Group_with_a_witness_removes_a_member_that_is_down_first()
    {
        var group = Group([1, 2, 3, 9], []) with { Witnesses = [9], Progress = [new(3, 0, IsRecentlyActive: false, IsLearner: false)] };

        Assert.Equal([3UL], new WantedMembers([1, 9], []) { Witnesses = [9] }.FindStep(group)!.Remove);
    }

    [Fact]
    public void Voter_becomes_a_learner_after_its_successor_has_a_vote()
    {
        var wanted = new WantedMembers([1, 2, 4], [3]);

        Assert.Null(wanted.FindStep(Running([1, 2, 3], [4], down: 4)));
        Assert.Equal([4UL], wanted.FindStep(Running([1, 2, 3], [4], down: 3))!.Promote);
        Assert.Equal([3UL], wanted.FindStep(Running([1, 2, 3, 4], [], down: 3))!.Demote);
    }

    [Fact]
    public void Voters_that_are_down_are_demoted_first_and_the_leader_last_and_none_that_the_majority_needs()
    {
        var wanted = new WantedMembers([4, 5], [1, 2, 3]) { Leader = 1 };

        Assert.Equal([3UL], wanted.FindStep(Running([1, 2, 3, 4, 5], [], down: 3))!.Demote);
        Assert.Equal([2UL], wanted.FindStep(Running([1, 2, 4, 5], [3]))!.Demote);
        Assert.Null(wanted.FindStep(Running([1, 4, 5], [2, 3], down: 5)));
    }

    private static ReplicaMembers Running(ulong[] voters, ulong[] learners, ulong down = 0) => Group(voters, learners) with
    {
        Progress = [.. voters.Concat(learners).Select(id => new MemberProgress(id, 10, id != down, learners.Contains(id)))],
    };

    private static ReplicaMembers Group(ulong[] voters, ulong[] learners, ulong match = 0, ulong commit = 0) => new()
    {
        Voters = voters,
        OutgoingVoters = [],
        Learners = learners,
        IsCommitted = true,
        CommitIndex = commit,
        Progress = [.. learners.Select(id => new MemberProgress(id, match, IsRecentlyActive: true, IsLearner: true))],
    };
}
