using Coordination.Raft;
using Coordination.Replication.Planning;

namespace Coordination.Replication.Observing;

/// <summary>Reports the changes of leaders and their causes from the events of a replica's core. Only the replica's loop uses it.</summary>
internal sealed class LeaderReports(IReplicaObserver observer, ulong self)
{
    private LeaderEnd _end;
    private Reason? _cause;
    private bool _hasPreVoted;

    /// <summary>Called when the planner has started a transfer.</summary>
    public void Explain(Reason cause) => _cause = cause;

    public void Add(RaftEvent happened)
    {
        switch (happened.Kind)
        {
            case RaftEventKind.TransferStarted:
            case RaftEventKind.BecameCandidate when !_hasPreVoted:
                // Only the target of a transfer skips the pre-vote.
                _end = LeaderEnd.Transferred;
                break;
            case RaftEventKind.TransferAborted:
                (_end, _cause) = (LeaderEnd.Unknown, null);
                break;
            case RaftEventKind.LeaderGone or RaftEventKind.QuorumLost:
                _end = happened.Kind == RaftEventKind.LeaderGone ? LeaderEnd.Gone : LeaderEnd.TimedOut;
                observer.OnLeaderLost();
                break;
            case RaftEventKind.BecamePreCandidate:
                _hasPreVoted = true;
                observer.OnLeaderLost();
                break;
            case RaftEventKind.BecameLeader:
                // A replica that is cut off times out, too. Only the winner knows that a majority has missed the leader.
                Report(happened, self, _end == LeaderEnd.Unknown ? LeaderEnd.TimedOut : _end);
                break;
            case RaftEventKind.LeaderKnown:
                Report(happened, happened.Peer.Value, _end);
                break;
            default:
                break;
        }
    }

    private void Report(RaftEvent happened, ulong leader, LeaderEnd previous)
    {
        observer.OnLeaderFound(happened.Term.Value, leader, previous, previous == LeaderEnd.Transferred ? _cause : null);
        (_end, _cause, _hasPreVoted) = (LeaderEnd.Unknown, null, false);
    }
}
