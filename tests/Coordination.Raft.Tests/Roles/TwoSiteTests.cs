using Coordination.Raft.Members;
using Coordination.Raft.Roles;
using Coordination.Raft.Tests.InMemory;

namespace Coordination.Raft.Tests.Roles;

/// <summary>Tests groups with the full voters 1 and 2 in one site, 3 and 4 in another, and the witness 5.</summary>
public sealed class TwoSiteTests
{
    private readonly Cluster _cluster = Cluster.WithWitness(fullVoters: 4);

    public TwoSiteTests()
    {
        _cluster.Elect(1);
        _cluster.Elapse(2);
    }

    [Fact]
    public void Write_of_one_site_and_the_witness_survives_the_loss_of_that_site()
    {
        Crash(3, 4);
        var written = Write();

        Crash(1, 2);
        Restart(3, 4);

        AssertContinues(written, 3, 4);
    }

    /// <summary>Only 3 has the first write, and only the witness has the second one.</summary>
    [Fact]
    public void Site_continues_although_the_witness_has_skipped_entries_that_one_of_its_members_lacks()
    {
        SkipEntriesThatMember4Lacks();
        Crash(3);
        var written = Write();

        Crash(1, 2);
        Restart(3, 4);

        AssertContinues(written, 3, 4);
    }

    [Fact]
    public void Witness_gets_a_snapshot_while_a_change_of_one_voter_needs_its_vote()
    {
        Crash(5);
        Write();
        _cluster[1].Compact(_cluster[1].Applied);
        Crash(3, 4);
        Assert.Equal(ProposalStatus.Accepted, Change(MemberChangeKind.Remove, 4));

        Restart(5);

        AssertContinues(Write(), 1, 2);
    }

    [Fact]
    public void Site_continues_although_it_does_not_know_that_the_witness_has_a_vote()
    {
        Assert.Equal(ProposalStatus.Accepted, Change(MemberChangeKind.AddLearner, 5));
        Crash(3, 4);
        Assert.Equal(ProposalStatus.Accepted, Change(MemberChangeKind.AddVoter, 5));
        var written = Write();

        Crash(1, 2);
        Restart(3, 4);

        AssertContinues(written, 3, 4);
    }

    [Fact]
    public void Members_of_a_lost_site_can_be_removed()
    {
        SkipEntriesThatMember4Lacks();
        Crash(3);

        Assert.Equal(ProposalStatus.Accepted, Change(MemberChangeKind.Remove, 3));
        Assert.Equal(ProposalStatus.Accepted, Change(MemberChangeKind.Remove, 4));

        AssertContinues(Write(), 1, 2);
    }

    /// <summary>4 and the witness would be a majority, and neither has the skipped entries.</summary>
    [Fact]
    public void Group_shrinks_to_two_full_voters_only_when_both_have_the_skipped_entries()
    {
        SkipEntriesThatMember4Lacks();
        Assert.Equal(ProposalStatus.Accepted, Change(MemberChangeKind.Remove, 2));

        Assert.Equal(ProposalStatus.MembershipChangePending, Change(MemberChangeKind.Remove, 3));

        Restart(4);
        _cluster.Elapse(5);
        Assert.Equal(ProposalStatus.Accepted, Change(MemberChangeKind.Remove, 3));
    }

    /// <summary>The witness could win the next election, and would have nothing to send to 4.</summary>
    [Fact]
    public void Group_shrinks_to_one_full_voter_only_when_it_has_the_skipped_entries()
    {
        SkipEntriesThatMember4Lacks();
        ulong[] leaving = [1, 2, 3];
        var shrink = new MembershipChange([.. leaving.Select(id => new MemberChange(MemberChangeKind.Remove, Given.Id(id)))]);

        Assert.Equal(ProposalStatus.MembershipChangePending, _cluster[1].Node.ProposeMembership(shrink).Status);

        Restart(4);
        _cluster.Elapse(5);
        Assert.Equal(ProposalStatus.Accepted, _cluster[1].Node.ProposeMembership(shrink).Status);
    }

    private void SkipEntriesThatMember4Lacks()
    {
        Crash(4, 5);
        var skipped = Write();
        _cluster[1].Compact(skipped.Index);
        Restart(5);
        _cluster.Elapse(5);
        Assert.Equal(skipped.Index, _cluster[5].Node.GetStatus().SnapshotIndex);
    }

    private ProposalResult Write()
    {
        var written = _cluster.Propose(1, "write");
        _cluster.Elapse(5);
        Assert.Equal(written.Index, _cluster[1].Node.Committed);
        return written;
    }

    private void AssertContinues(ProposalResult written, params ulong[] site)
    {
        _cluster.Elapse(100);
        var leader = Assert.Single(site, id => _cluster[id].Node.Role == ReplicaRole.Leader);
        var next = _cluster.Propose(leader, "next");
        _cluster.Elapse(2);

        Assert.All(site, id => Assert.Equal(next.Index, _cluster[id].Applied));
        Assert.Contains(_cluster[leader].AppliedEntries, entry => entry.Index == written.Index && entry.Term == written.Term);
    }

    private ProposalStatus Change(MemberChangeKind kind, ulong id)
    {
        var result = _cluster[1].Node.ProposeMembership(new MembershipChange([new MemberChange(kind, Given.Id(id))]));
        _cluster.Elapse(2);
        return result.Status;
    }

    private void Crash(params ulong[] ids) => Array.ForEach(ids, id => _cluster.Crash(Given.Id(id)));

    private void Restart(params ulong[] ids) => Array.ForEach(ids, id => _cluster.Restart(Given.Id(id)));
}
