using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Replication.Observing;
using Coordination.Replication.Planning;
using static Coordination.Raft.RaftEventKind;

namespace Coordination.Replication.Tests.Observing;

public sealed class LeaderReportsTests
{
    [Theory]
    [InlineData(LeaderEnd.TimedOut, BecamePreCandidate, BecameCandidate, BecameLeader)]
    [InlineData(LeaderEnd.TimedOut, QuorumLost, LeaderKnown)]
    [InlineData(LeaderEnd.Gone, LeaderGone, BecamePreCandidate, BecameCandidate, BecameLeader)]
    [InlineData(LeaderEnd.Transferred, BecameCandidate, BecameLeader)]
    [InlineData(LeaderEnd.Transferred, TransferStarted, BecameFollower, LeaderKnown)]
    [InlineData(LeaderEnd.Unknown, TransferStarted, TransferAborted, LeaderKnown)]
    [InlineData(LeaderEnd.Unknown, BecamePreCandidate, LeaderKnown)]
    [InlineData(LeaderEnd.Unknown, LeaderGone, LeaderKnown, LeaderKnown)]
    public void A_replica_reports_only_the_cause_that_it_has_seen(LeaderEnd expected, params RaftEventKind[] events)
    {
        var observer = new FakeObserver();
        var reports = new LeaderReports(observer, self: 1);

        Array.ForEach(events, kind => reports.Add(new RaftEvent(kind, new Term(3), default, new ReplicaId(2))));

        Assert.Equal((3UL, events[^1] == BecameLeader ? 1UL : 2UL, expected), observer.Found);
    }

    [Theory]
    [InlineData(Reason.FullDisk, TransferStarted, BecameFollower, LeaderKnown)]
    [InlineData(null, TransferStarted, TransferAborted, TransferStarted, LeaderKnown)]
    [InlineData(null, TransferStarted, QuorumLost, LeaderKnown)]
    [InlineData(null, TransferStarted, LeaderKnown, BecameCandidate, BecameLeader)]
    public void The_reason_of_the_planner_explains_only_its_own_transfer(Reason? expected, params RaftEventKind[] events)
    {
        var observer = new FakeObserver();
        var reports = new LeaderReports(observer, self: 1);

        reports.Explain(Reason.FullDisk);
        Array.ForEach(events, kind => reports.Add(new RaftEvent(kind, new Term(3), default, new ReplicaId(2))));

        Assert.Equal(expected, observer.Cause);
    }
}
