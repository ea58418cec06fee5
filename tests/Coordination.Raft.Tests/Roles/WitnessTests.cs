using Coordination.Raft.Members;
using Coordination.Raft.Roles;
using Coordination.Raft.Tests.InMemory;

namespace Coordination.Raft.Tests.Roles;

/// <summary>Tests groups of two full voters, 1 and 2, and the witness 3.</summary>
public sealed class WitnessTests
{
    private readonly Cluster _cluster = Cluster.WithWitness();

    [Fact]
    public void Write_of_one_full_voter_and_the_witness_survives_the_loss_of_that_voter()
    {
        _cluster.Elect(1);
        _cluster.Crash(Given.Id(2));
        var written = _cluster.Propose(1, "only on 1 and the witness");
        _cluster.Stabilize();
        Assert.Equal(written.Index, _cluster[1].Node.Committed);

        _cluster.Crash(Given.Id(1));
        _cluster.Restart(Given.Id(2));
        _cluster.Elapse(100);

        Assert.Equal(ReplicaRole.Leader, _cluster[2].Node.Role);
        Assert.Contains(_cluster[2].AppliedEntries, entry => entry.Index == written.Index && entry.Term == written.Term);
        Assert.Equal(ProposalStatus.Accepted, _cluster.Propose(2, "next").Status);
    }

    [Fact]
    public void Witness_does_not_lead_while_a_full_voter_has_all_entries()
    {
        _cluster.Elect(1);
        _cluster.Propose(1, "everywhere");
        _cluster.Stabilize();

        Assert.Equal(ProposalStatus.InvalidTransferTarget, _cluster[1].Node.TransferLeadership(Given.Id(3)));
        _cluster[3].Node.Campaign();
        Assert.Equal(ReplicaRole.Follower, _cluster[3].Node.Role);
        _cluster.Crash(Given.Id(1));
        _cluster.Elapse(50);

        Assert.Equal(ReplicaRole.Leader, _cluster[2].Node.Role);
        Assert.Equal(0, _cluster[3].Node.GetStatus().ElectionsWon);
    }

    [Fact]
    public void Log_is_released_when_both_full_voters_have_it()
    {
        _cluster.Elect(1);
        _cluster.Propose(1, "everywhere");
        _cluster.Elapse(2);
        var all = _cluster[1].Node.Committed;
        Assert.Equal(all, _cluster[3].Node.Released);

        _cluster.Crash(Given.Id(2));
        _cluster.Propose(1, "only on 1 and the witness");
        _cluster.Elapse(5);

        Assert.True(_cluster[3].Node.Committed > all);
        Assert.Equal(all, _cluster[3].Node.Released);
    }

    /// <summary>The removal can be undone. Then the witness must still have what the removed member lacks.</summary>
    [Fact]
    public void Log_is_not_released_while_the_removal_of_a_member_is_not_committed()
    {
        _cluster.Elect(1);
        _cluster.Elapse(2);
        var all = _cluster[3].Node.Released;
        _cluster.Crash(Given.Id(2));
        _cluster.Propose(1, "only on 1 and the witness");
        _cluster.Elapse(2);

        _cluster[3].IsDiskStalled = true;
        Assert.Equal(ProposalStatus.Accepted, Change(MemberChangeKind.Remove, 2));
        Assert.Equal(all, _cluster[3].Node.Released);

        _cluster[3].IsDiskStalled = false;
        _cluster.Elapse(3);
        Assert.Equal(_cluster[1].Node.Committed, _cluster[3].Node.Released);
    }

    [Fact]
    public void Last_full_voter_cannot_be_removed_and_a_full_voter_must_catch_up_first()
    {
        _cluster.Elect(1);
        _cluster.Add(Cluster.DefaultOptions(Given.Id(4)), RestoredState.Joining());

        Assert.Equal(ProposalStatus.MembershipChangePending, Change(MemberChangeKind.AddVoter, 4));
        Assert.Equal(ProposalStatus.Accepted, Change(MemberChangeKind.AddLearner, 4));
        Assert.Equal(ProposalStatus.Accepted, Change(MemberChangeKind.AddVoter, 4));
        Assert.Equal(ProposalStatus.Accepted, Change(MemberChangeKind.Remove, 4));
        Assert.Equal(ProposalStatus.Accepted, Change(MemberChangeKind.Remove, 2));
        Assert.Equal(ProposalStatus.InvalidMembershipChange, Change(MemberChangeKind.Remove, 1));
    }

    /// <summary>Until it has the entry that makes it a witness, it removes entries like a full member.</summary>
    [Fact]
    public void New_witness_must_catch_up_before_it_votes()
    {
        _cluster.Elect(1);
        Assert.Equal(ProposalStatus.Accepted, Change(MemberChangeKind.Remove, 3));
        _cluster.Add(Cluster.DefaultOptions(Given.Id(4)), RestoredState.Joining());

        Assert.Equal(ProposalStatus.MembershipChangePending, Change(MemberChangeKind.AddVoter, 4, isWitness: true));
        Assert.Equal(ProposalStatus.Accepted, Change(MemberChangeKind.AddLearner, 4, isWitness: true));
        Assert.Equal(ProposalStatus.Accepted, Change(MemberChangeKind.AddVoter, 4));
    }

    private ProposalStatus Change(MemberChangeKind kind, ulong id, bool isWitness = false)
    {
        var step = new MemberChange(kind, Given.Id(id)) { IsWitness = isWitness };
        var result = _cluster[1].Node.ProposeMembership(new MembershipChange([step]));
        _cluster.Elapse(2);
        return result.Status;
    }
}
