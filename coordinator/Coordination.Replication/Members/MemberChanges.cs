using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Raft.Members;
using Coordination.Raft.Roles;
using Coordination.Replication.Proposals;

namespace Coordination.Replication.Members;

/// <summary>
/// The pending membership changes of a replica, and its view of the members. Any thread can request a change; the replica's loop does the
/// rest.
/// </summary>
internal sealed class MemberChanges(RaftNode node, PartitionReplicaOptions options)
{
    private readonly List<Change> _waiting = [];
    private readonly List<Promotion> _promotions = [];
    private readonly int _timeoutTicks = (int)Math.Max(1, options.RequestTimeout / options.TickInterval);
    private long _tick;
    private bool _isStopped;

    /// <summary>Runs an action in the loop's next pass.</summary>
    public required Action<Action> Call { get; init; }

    /// <summary>Gets the published members.</summary>
    public MembersView View { get; } = new(node, options.ElectionTimeoutTicks);

    /// <summary>Gets the number of pending changes.</summary>
    public int Waiting => _waiting.Count + _promotions.Count;

    /// <summary>
    /// Proposes a change, if this replica is the leader, and waits until it is committed and a joint membership has ended.
    /// </summary>
    public Task<ProposalEnd> ChangeAsync(MembersChange wanted)
    {
        var end = new TaskCompletionSource<ProposalEnd>(TaskCreationOptions.RunContinuationsAsynchronously);
        Call(() => Propose(wanted, end, node.Committed, _tick + options.ElectionTimeoutTicks));
        return end.Task;
    }

    /// <summary>Called with each tick.</summary>
    public void OnTick(long tick)
    {
        _tick = tick;
        _waiting.RemoveAll(change => change.DeadlineTick <= tick && change.End.TrySetResult(ProposalEnd.TimedOut));
        if (_promotions.Count > 0)
        {
            RetryPromotions();
        }

        View.OnTick(tick);
    }

    /// <summary>Completes the changes that applied entries decide.</summary>
    public void Applied(ReadOnlySpan<Entry> entries)
    {
        if (_waiting.Count == 0)
        {
            return;
        }

        foreach (var entry in entries)
        {
            _waiting.RemoveAll(change => IsDecided(change, entry));
        }
    }

    /// <summary>Completes all changes after a snapshot has replaced the state, since their results are unknown.</summary>
    public void OnSnapshotInstalled() => EndAll(ProposalEnd.TimedOut);

    /// <summary>Completes all changes when the replica stops.</summary>
    public void Stop()
    {
        _isStopped = true;
        EndAll(ProposalEnd.Stopped);
    }

    private void RetryPromotions()
    {
        for (var left = _promotions.Count; left > 0; left--)
        {
            var (wanted, end, required, deadlineTick) = _promotions[0];
            Propose(wanted, end, required, deadlineTick);
            _promotions.RemoveAt(0);
        }
    }

    /// <param name="wanted">The change.</param>
    /// <param name="end">Receives the result.</param>
    /// <param name="required">The commit index at the time of the request. A learner needs this entry to get a vote.</param>
    /// <param name="deadlineTick">The end of the wait for that entry.</param>
    private void Propose(MembersChange wanted, TaskCompletionSource<ProposalEnd> end, LogIndex required, long deadlineTick)
    {
        if (_isStopped)
        {
            end.TrySetResult(ProposalEnd.Stopped);
            return;
        }

        if (node.Role != ReplicaRole.Leader)
        {
            end.TrySetResult(ProposalEnd.NotLeader);
            return;
        }

        if (node.Membership.IsJoint || node.MembershipIndex > node.Committed)
        {
            end.TrySetResult(ProposalEnd.TooManyRequests);
            return;
        }

        if (IsContradictory(wanted))
        {
            end.TrySetResult(ProposalEnd.Refused);
            return;
        }

        if (!HaveCaughtUp(wanted.Promote, required))
        {
            if (_tick < deadlineTick)
            {
                _promotions.Add(new Promotion(wanted, end, required, deadlineTick));
            }
            else
            {
                end.TrySetResult(ProposalEnd.NotCaughtUp);
            }

            return;
        }

        // Commit an entry even if the change has no effect, because this leader may be deposed and its membership outdated.
        var result = node.ProposeMembership(new MembershipChange(StepsOf(wanted), Confirms: true));
        switch (result.Status)
        {
            case ProposalStatus.Accepted:
                _waiting.Add(new Change(result.Index, result.Term, _tick + _timeoutTicks, end));
                break;
            case ProposalStatus.InvalidMembershipChange:
                end.TrySetResult(ProposalEnd.Refused);
                break;
            default:
                end.TrySetResult(ProposalEnd.TooManyRequests);
                break;
        }
    }

    private bool IsContradictory(MembersChange wanted)
    {
        ulong[] named = [.. wanted.AddLearners, .. wanted.Promote, .. wanted.Demote, .. wanted.Remove];
        return named.Distinct().Count() < named.Length || wanted.AddLearners.Any(id => node.Membership.IsVoter(new ReplicaId(id)))
            || wanted.Promote.Any(id => !node.Membership.IsMember(new ReplicaId(id)));
    }

    /// <summary>
    /// Returns whether the learners among some members have three entries:
    /// 1. The entry of the current membership, which an earlier replica of the same member cannot have acknowledged.
    /// 2. An entry of this leader's term. Otherwise a joining replica (<see cref="RestoredState.Joining(Term)"/>) would vote for no one.
    /// 3. The required entry. The new majority may need the learner, so its slow link or hung disk would stop all writes.
    /// </summary>
    private bool HaveCaughtUp(IReadOnlyList<ulong> promoted, LogIndex required)
    {
        var status = node.GetStatus();
        var enough = LogIndex.Max(required, LogIndex.Max(status.TermStart, node.MembershipIndex));
        return status.Peers.Where(peer => promoted.Contains(peer.Id.Value) && !node.Membership.IsVoter(peer.Id))
            .All(peer => peer.Match >= enough);
    }

    /// <summary>Returns the steps from the current membership to the requested one.</summary>
    private MemberChange[] StepsOf(MembersChange wanted) =>
    [
        .. Steps(wanted.AddLearners, MemberChangeKind.AddLearner, id => !node.Membership.IsMember(id))
            .Select(step => step with { IsWitness = wanted.Witnesses.Contains(step.Replica.Value) }),
        .. Steps(wanted.Promote, MemberChangeKind.AddVoter, id => !node.Membership.IsVoter(id)),
        .. Steps(wanted.Demote, MemberChangeKind.AddLearner, node.Membership.IsVoter),
        .. Steps(wanted.Remove, MemberChangeKind.Remove, node.Membership.IsMember),
    ];

    private static IEnumerable<MemberChange> Steps(IReadOnlyList<ulong> ids, MemberChangeKind kind, Func<ReplicaId, bool> isDue) =>
        ids.Select(static id => new ReplicaId(id)).Where(isDue).Select(id => new MemberChange(kind, id));

    /// <summary>
    /// Returns whether an applied entry completes a change: its own entry, the one that ends the joint membership, or another leader's
    /// entry at its index.
    /// </summary>
    private static bool IsDecided(Change change, Entry entry)
    {
        if (entry.Index < change.Index)
        {
            return false;
        }

        if (entry.Index == change.Index && entry.Term != change.Term)
        {
            return change.End.TrySetResult(ProposalEnd.Superseded);
        }

        return entry.Kind == EntryKind.Membership
            && !MembershipEntry.Decode(entry.Data).Membership.IsJoint
            && change.End.TrySetResult(ProposalEnd.Applied);
    }

    private void EndAll(ProposalEnd end)
    {
        foreach (var change in _waiting)
        {
            change.End.TrySetResult(end);
        }

        _promotions.ForEach(promotion => promotion.End.TrySetResult(end));
        _waiting.Clear();
        _promotions.Clear();
    }

    private sealed record Promotion(MembersChange Wanted, TaskCompletionSource<ProposalEnd> End, LogIndex Required, long DeadlineTick);

    private sealed record Change(LogIndex Index, Term Term, long DeadlineTick, TaskCompletionSource<ProposalEnd> End);
}
