using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Raft.Messages;

namespace Coordination.Raft.Roles;

/// <summary>Processes appends and snapshots of the leader for a follower. Stateless.</summary>
internal sealed class FollowerReplication(RaftCore core)
{
    private int _ignoredAppends;

    private RaftLog Log => core.Log;

    /// <summary>Appends the entries of a request, or reports where the logs differ (Raft paper, figure 2, AppendEntries).</summary>
    public void Append(AppendRequest request)
    {
        if (request.PreviousIndex < Log.BaseIndex || request.LastIndex <= Log.Committed)
        {
            // All committed entries agree with every later leader, so the entries of an old request need no comparison.
            Accept(request.From, Log.Committed);
            return;
        }

        if (!Log.Matches(request.PreviousIndex, request.PreviousTerm))
        {
            Reject(request);
            return;
        }

        CheckContiguous(request);
        var effect = Log.AppendFromLeader(request.Entries.Span);
        if ((effect & AppendEffect.Truncated) != 0)
        {
            core.Report(RaftEventKind.LogTruncated, request.PreviousIndex.Next());
        }

        if ((effect & AppendEffect.MembershipChanged) != 0)
        {
            core.MembershipChanged();
        }

        Log.CommitTo(LogIndex.Max(Log.Committed, LogIndex.Min(request.Commit, request.LastIndex)));
        Accept(request.From, request.LastIndex);
    }

    /// <summary>Replaces the log with a snapshot, unless the log already contains it.</summary>
    public void Install(InstallSnapshot install)
    {
        var snapshot = install.Snapshot;
        if (snapshot.Index <= Log.Committed)
        {
            Accept(install.From, Log.Committed);
            return;
        }

        if (Log.Matches(snapshot.Index, snapshot.Term))
        {
            // The log has every entry of the snapshot, which proves that they are committed. Keep the log.
            Log.CommitTo(snapshot.Index);
            Accept(install.From, snapshot.Index);
            return;
        }

        Log.Restore(snapshot);
        core.Report(RaftEventKind.SnapshotAccepted, snapshot.Index);
        core.MembershipChanged();
        Accept(install.From, snapshot.Index);
    }

    /// <summary>Returns whether a snapshot has committed entries that the log lacks.</summary>
    public bool WouldReplaceLog(SnapshotMetadata snapshot) => snapshot.Index > Log.Committed && !Log.Matches(snapshot.Index, snapshot.Term);

    /// <summary>
    /// Answers an append as if the log were empty, so that the leader sends a snapshot. A leader that still has its first entry sends one
    /// when that entry is rejected. Rejections of matching appends are throttled, because the leader may retry immediately.
    /// They are still needed if the leader's last snapshot was too old to install.
    /// </summary>
    public void DemandSnapshot(AppendRequest request)
    {
        if (request.PreviousIndex == LogIndex.None || ++_ignoredAppends > core.Options.ElectionTimeoutTicks
            || (request.PreviousIndex > Log.BaseIndex && !Log.Matches(request.PreviousIndex, request.PreviousTerm)))
        {
            _ignoredAppends = 0;
            core.Send(new AppendRejected(core.Id, request.From, core.Term, request.PreviousIndex, LogIndex.None, Term.None));
        }
    }

    private static void CheckContiguous(AppendRequest request)
    {
        var index = request.PreviousIndex;
        var term = request.PreviousTerm;
        foreach (var entry in request.Entries.Span)
        {
            Invariant.Check(
                entry.Index == index.Next() && entry.Term >= term && entry.Term <= request.Term,
                $"The leader {request.From} of term {request.Term} sent entry {entry} after {index}@{term}.");
            index = entry.Index;
            term = entry.Term;
        }
    }

    private void Accept(ReplicaId leader, LogIndex match) =>
        core.SendWhenDurable(new AppendAccepted(core.Id, leader, core.Term, match));

    private void Reject(AppendRequest request)
    {
        var hint = Log.FindAgreement(request.PreviousIndex, request.PreviousTerm);
        core.Send(new AppendRejected(core.Id, request.From, core.Term, request.PreviousIndex, hint, Log.FindTerm(hint) ?? Term.None));
    }
}
