using Coordination.Raft.Messages;
using Coordination.Raft.Roles;
using Coordination.Raft.Tests.InMemory;
using Coordination.Raft.Tests.Messages;

namespace Coordination.Raft.Tests.Roles;

/// <summary>Tests a follower that pauses applying, or discards its state machine for a snapshot.</summary>
public sealed class ShortOfSpaceTests
{
    private static readonly InstallSnapshot Offer = From.Snapshot(2, term: 2, Given.Snapshot(9, 2, Given.Voters(1, 2, 3)));

    [Fact]
    public void Entries_that_were_not_applied_are_returned_again_after_a_pause()
    {
        var node = new RaftNode(Given.Options(), Given.Restored(Given.Commands(1, 1, 1), term: 1, commit: 3));
        Assert.Equal(3, node.TakeReady().Committed.Length);

        node.Applied(Given.At(1));
        node.PauseApply();

        Assert.False(node.HasReady);
        Assert.True(node.TakeReady().Committed.IsEmpty);
        node.ResumeApply();
        Assert.Equal([Given.At(2), Given.At(3)], node.TakeReady().Committed.ToArray().Select(static entry => entry.Index));
    }

    [Fact]
    public void A_snapshot_ends_a_pause()
    {
        var replica = Following();
        replica.Node.PauseApply();
        replica.Step(Offer);
        Assert.False(replica.Node.IsApplyPaused);
    }

    [Fact]
    public void An_offer_of_an_earlier_term_or_of_known_entries_would_not_be_installed()
    {
        var node = Following().Node;
        var voters = Given.Voters(1, 2, 3);

        Assert.False(node.WouldInstall(From.Snapshot(2, term: 1, Given.Snapshot(9, 1, voters))));
        Assert.False(node.WouldInstall(From.Snapshot(2, term: 2, Given.Snapshot(2, 1, voters))));
        Assert.False(node.WouldInstall(From.Snapshot(2, term: 2, Given.Snapshot(3, 1, voters))));
        Assert.True(node.WouldInstall(Offer));
        Assert.True(node.WouldInstall(From.Snapshot(3, term: 3, Offer.Snapshot)));
    }

    [Fact]
    public void Only_the_current_leaders_offer_of_missing_entries_allows_discarding_the_state()
    {
        var node = Following().Node;
        var voters = Given.Voters(1, 2, 3);

        Assert.False(node.TryDiscardState(From.Snapshot(2, term: 1, Given.Snapshot(9, 1, voters))));
        Assert.False(node.TryDiscardState(From.Snapshot(3, term: 2, Offer.Snapshot)));
        Assert.False(node.TryDiscardState(From.Snapshot(2, term: 2, Given.Snapshot(3, 1, voters))));
        Assert.False(node.TryDiscardState(From.Snapshot(2, term: 2, Given.Snapshot(9, 2, voters.WithWitnesses(Given.Ids(3))))));
        Assert.False(node.NeedsSnapshot);
        Assert.True(node.TryDiscardState(Offer));
    }

    [Fact]
    public void Without_its_state_a_replica_votes_by_its_log_and_starts_no_election()
    {
        var replica = new LoneReplica(Given.Restored(Given.Commands(1, 1, 1), term: 2, commit: 2, vote: 2) with { NeedsSnapshot = true });

        replica.Tick(100);
        Assert.Equal((ReplicaRole.Follower, Given.At(0)), (replica.Node.Role, replica.Node.GetStatus().Applied));
        replica.Forget();

        replica.Step(From.VoteRequest(3, term: 2, lastIndex: 9, lastTerm: 2));
        replica.Step(From.VoteRequest(3, term: 3, lastIndex: 2, lastTerm: 1));
        replica.Step(From.VoteRequest(3, term: 4, lastIndex: 9, lastTerm: 2));
        Assert.Equal([false, false, true], replica.TakeAll<VoteResponse>().Select(static vote => vote.Granted));
    }

    [Fact]
    public void Without_its_state_a_replica_acknowledges_only_a_snapshot_that_replaces_its_log()
    {
        var replica = Following();
        Assert.True(replica.Node.TryDiscardState(Offer));

        replica.Step(From.Append(3, term: 3, previousIndex: 3, previousTerm: 1, entries: [Given.Command(4, 2)]));
        replica.Step(From.Snapshot(3, term: 3, Given.Snapshot(3, 1, Given.Voters(1, 2, 3))));
        Assert.Empty(replica.TakeSent());
        replica.Step(From.Append(3, term: 3, previousIndex: 9, previousTerm: 2));
        Assert.Equal(Given.At(0), replica.TakeOnly<AppendRejected>().HintIndex);
        Assert.Equal(Given.At(3), replica.Node.GetStatus().LastIndex);

        replica.Step(From.Snapshot(3, term: 3, Offer.Snapshot));
        Assert.Equal(Given.At(9), replica.TakeOnly<AppendAccepted>().MatchIndex);
        Assert.False(replica.Node.NeedsSnapshot);
    }

    [Fact]
    public void A_leader_that_has_never_cut_its_log_sends_a_snapshot_to_a_replica_without_its_state()
    {
        var follower = Following();
        Assert.True(follower.Node.TryDiscardState(Offer));
        follower.Step(From.Append(3, term: 3, previousIndex: 0, previousTerm: 0, entries: [Given.Command(1, 1)]));
        var demand = follower.TakeOnly<AppendRejected>();
        var leader = LoneReplica.New().Lead().Commit();

        leader.Step(demand with { From = Given.Id(3), To = Given.Id(1), Term = Given.In(1) });

        Assert.Equal(Given.Ids(3), leader.SnapshotsWanted);
    }

    private static LoneReplica Following()
    {
        var replica = LoneReplica.With(term: 2, terms: [1, 1, 1], commit: 2);
        replica.Step(From.Heartbeat(2, term: 2, commit: 2));
        replica.Forget();
        return replica;
    }
}
