using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Raft.Messages;
using Coordination.Raft.Progress;

namespace Coordination.Raft.Roles;

/// <summary>
/// Replicates entries to the members and evaluates their responses. A probed member has one pending append, a member whose log is known to
/// agree has a window of them, and a member that waits for a snapshot has none.
/// </summary>
internal sealed class Replicator(RaftCore core, ProgressTracker tracker, WitnessDuties witnesses)
{
    /// <summary>Gets a value that indicates whether <see cref="SendAppends"/> has anything to send.</summary>
    public bool HasWork
    {
        get
        {
            foreach (var member in tracker.Members)
            {
                if (NeedsAppend(member))
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>Sends every member the entries that it can get now.</summary>
    public void SendAppends()
    {
        foreach (var member in tracker.Members)
        {
            while (NeedsAppend(member))
            {
                if (member.Next <= core.Log.BaseIndex)
                {
                    member.BecomeSnapshot();
                    core.RequestSnapshot(member.Id);
                }
                else if (member.State == ProgressState.Replicate && member.Match == core.Log.LastIndex)
                {
                    SendCommitIndex(member);
                }
                else
                {
                    SendAppend(member);
                }
            }
        }
    }

    /// <summary>Called when a member has accepted entries. Returns whether the commit index may change.</summary>
    public bool Accepted(PeerProgress member, AppendAccepted accepted)
    {
        Invariant.Check(
            accepted.MatchIndex <= core.Log.LastIndex,
            $"Member {member.Id} says that it agrees up to {accepted.MatchIndex}, but the leader's log ends at {core.Log.LastIndex}.");
        var lacksProbe = member.RepeatsLargeProbe && accepted.MatchIndex == member.Next.Previous();
        var isNews = member.Accept(accepted.MatchIndex);
        if (lacksProbe)
        {
            // Only the empty repetition has arrived. A member with a full disk drops all entries, so it gets one append at a time.
            member.BecomeProbe(member.Next);
            return isNews;
        }

        var isAgreed = member.State == ProgressState.Probe && member.Match == accepted.MatchIndex;
        var isPastSnapshot = member.State == ProgressState.Snapshot
            && (member.Match >= core.Log.BaseIndex || member.Match >= member.Snapshot?.Index);
        if (isAgreed || isPastSnapshot)
        {
            member.BecomeReplicate();
        }

        return isNews;
    }

    /// <summary>Called when the logs differ at the tried index. Continues at an earlier one and skips a whole term at a time.</summary>
    public void Rejected(PeerProgress member, AppendRejected rejected)
    {
        var agreement = core.Log.FindAgreement(rejected.HintIndex, rejected.HintTerm);
        if (member.Reject(rejected.PreviousIndex, agreement) && rejected.PreviousIndex == LogIndex.None
            && witnesses.CanSendSnapshot(member.Id))
        {
            // All logs agree at index 0, so this member has discarded its state. Without it, this log may never be committed and cut.
            member.BecomeSnapshot();
            core.RequestSnapshot(member.Id);
        }
    }

    /// <summary>
    /// Called when a member answered a heartbeat. If all entries were sent but not all are acknowledged, the last append may be lost. An
    /// empty append after the last entry detects this.
    /// </summary>
    public void AnsweredHeartbeat(PeerProgress member, ulong round)
    {
        member.AnsweredHeartbeat(round);
        var allSent = member.State == ProgressState.Replicate && member.Next > core.Log.LastIndex;
        if (allSent && member.Match < core.Log.LastIndex && member.CanSend)
        {
            SendAppend(member);
        }
    }

    /// <summary>Called when the owner has a snapshot for the member.</summary>
    public void SendSnapshot(ReplicaId peer, SnapshotMetadata snapshot)
    {
        if (tracker.Find(peer) is not { State: ProgressState.Snapshot } member)
        {
            return;
        }

        Invariant.Check(
            snapshot.Index <= core.Log.Committed, $"A snapshot at {snapshot.Index} is ahead of what is committed, {core.Log.Committed}.");
        if (!witnesses.CanSkip(peer, snapshot.Index))
        {
            member.BecomeProbe(member.Match.Next());
            return;
        }

        witnesses.Skipped(peer, snapshot.Index);
        member.SnapshotSent(snapshot);
        core.Send(new InstallSnapshot(core.Id, peer, core.Term, snapshot));
    }

    /// <summary>
    /// Called when the snapshot was delivered. The member may have crashed before it was durable. The response to the next append shows
    /// whether the member has it.
    /// </summary>
    public void SnapshotDelivered(ReplicaId peer, LogIndex index)
    {
        if (tracker.Find(peer) is { State: ProgressState.Snapshot, Snapshot: { } snapshot } member && snapshot.Index == index)
        {
            member.BecomeProbe(index.Next());
        }
    }

    /// <summary>Called when the snapshot was not delivered.</summary>
    public void SnapshotFailed(ReplicaId peer)
    {
        if (tracker.Find(peer) is { State: ProgressState.Snapshot } member)
        {
            member.BecomeProbe(member.Match.Next());
        }
    }

    /// <summary>Called when messages to the member were lost.</summary>
    public void Unreachable(ReplicaId peer)
    {
        if (peer != core.Id && tracker.Find(peer) is { State: ProgressState.Replicate } member)
        {
            member.BecomeProbe(member.Match.Next());
        }
    }

    private bool NeedsAppend(PeerProgress member) =>
        member.Id != core.Id
        && member.CanSend
        && (member.State == ProgressState.Probe
            || member.Next <= core.Log.LastIndex
            || member.CommitSent < core.Log.Committed)
        && (member.Next > core.Log.BaseIndex || witnesses.CanSendSnapshot(member.Id));

    /// <summary>Announces the commit index to a member that has acknowledged all entries, and so has nothing to answer.</summary>
    private void SendCommitIndex(PeerProgress member)
    {
        member.CommitSent = core.Log.Committed;
        core.Send(new HeartbeatRequest(core.Id, member.Id, core.Term, core.Log.Committed, Round: 0));
    }

    private void SendAppend(PeerProgress member)
    {
        var previous = member.Next.Previous();
        var last = member.RepeatsLargeProbe ? previous : core.Log.LastIndex;
        var entries = core.Log.Slice(member.Next, last, core.Options.MaxAppendBytes, int.MaxValue);
        long bytes = 0;
        foreach (var entry in entries.Span)
        {
            bytes += entry.SizeBytes;
        }

        var request = new AppendRequest(
            core.Id, member.Id, core.Term, previous, core.Log.TermAt(previous), entries, core.Log.Committed);
        member.CommitSent = core.Log.Committed;
        member.Sent(request.LastIndex, bytes);
        core.Send(request);
    }
}
