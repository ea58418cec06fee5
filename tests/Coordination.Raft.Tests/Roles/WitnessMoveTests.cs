using Coordination.Raft.Identity;
using Coordination.Raft.Members;
using Coordination.Raft.Roles;
using Coordination.Raft.Tests.InMemory;

namespace Coordination.Raft.Tests.Roles;

/// <summary>Tests a joint membership in which the learner 4 replaces the full voter 1 or 2, while the witness 3 needs a snapshot.</summary>
public sealed class WitnessMoveTests
{
    private readonly Cluster _cluster = Cluster.WithWitness();

    public WitnessMoveTests()
    {
        _cluster.Elect(1);
        _cluster.Add(Cluster.DefaultOptions(Given.Id(4)), RestoredState.Joining());
        Change(new MemberChange(MemberChangeKind.AddLearner, Given.Id(4)));
        _cluster.Crash(Given.Id(3));
    }

    [Theory]
    [InlineData(1UL)]
    [InlineData(2UL)]
    public void Group_continues_although_an_old_voter_is_lost(ulong leaving)
    {
        var skipped = WriteAndCompact(1, 2, 4);
        _cluster.Crash(Given.Id(2));

        ReplaceAndRestartWitness(leaving);

        AssertContinues(skipped);
    }

    /// <summary>4 and the witness are a majority of the new voters, and neither would have the skipped entries.</summary>
    [Fact]
    public void Witness_gets_no_snapshot_until_the_new_voter_has_its_entries()
    {
        _cluster.Crash(Given.Id(4));
        var skipped = WriteAndCompact(1, 2);

        ReplaceAndRestartWitness(leaving: 2);
        Assert.True(_cluster[3].Node.GetStatus().SnapshotIndex < skipped);

        _cluster.Restart(Given.Id(4));
        _cluster.Elapse(100);
        AssertContinues(skipped);
    }

    private LogIndex WriteAndCompact(params ulong[] members)
    {
        var written = _cluster.Propose(1, "not on the witness");
        _cluster.Elapse(5);
        Array.ForEach(members, id => _cluster[id].Compact(written.Index));
        return written.Index;
    }

    /// <summary>The witness returns after the leader has stepped down. The next one does not know the logs of absent members.</summary>
    private void ReplaceAndRestartWitness(ulong leaving)
    {
        Change(new MemberChange(MemberChangeKind.AddVoter, Given.Id(4)), new MemberChange(MemberChangeKind.Remove, Given.Id(leaving)));
        _cluster.Elapse(50);
        Assert.NotEqual(ReplicaRole.Leader, _cluster[1].Node.Role);
        _cluster.Restart(Given.Id(3));
        _cluster.Elapse(100);
    }

    private void AssertContinues(LogIndex skipped)
    {
        var leader = Assert.Single<ulong>([1, 4], id => _cluster[id].Node.Role == ReplicaRole.Leader);
        var next = _cluster.Propose(leader, "next");
        _cluster.Elapse(2);

        Assert.Equal(next.Index, _cluster[4].Applied);
        Assert.False(_cluster[4].Node.Membership.IsJoint);
        Assert.True(_cluster[3].Node.GetStatus().SnapshotIndex >= skipped);
    }

    private void Change(params MemberChange[] steps)
    {
        Assert.Equal(ProposalStatus.Accepted, _cluster[1].Node.ProposeMembership(new MembershipChange(steps)).Status);
        _cluster.Elapse(2);
    }
}
