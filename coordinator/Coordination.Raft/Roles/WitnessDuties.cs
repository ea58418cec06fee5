using Coordination.Raft.Identity;
using Coordination.Raft.Members;
using Coordination.Raft.Messages;
using Coordination.Raft.Progress;

namespace Coordination.Raft.Roles;

/// <summary>
/// The duties of a leader towards witnesses (docs/adr/0017-witnesses.md). Every majority must have a full voter with the entries
/// that the witness lacks, because the witness cannot pass them on. A full member is one with a state machine.
/// </summary>
internal sealed class WitnessDuties(RaftCore core, ProgressTracker tracker)
{
    private LogIndex _skipped;
    private int _ticks;

    private Membership Membership => core.Log.Membership;

    /// <summary>Sends the witnesses the index up to which all full members have the log.</summary>
    public void Release()
    {
        // A change that is not committed can be undone, and the members would then be others.
        if (Membership.Witnesses.Count == 0 || core.Log.MembershipIndex > core.Log.Committed)
        {
            return;
        }

        // Learners count, too: they can become voters.
        var held = LogIndex.Min(core.Log.Committed, FindHeldByAll());
        foreach (var witness in Membership.Witnesses)
        {
            if (witness == core.Id)
            {
                core.Release(held);
            }
            else if (held.IsSome)
            {
                core.Send(new LogRelease(core.Id, witness, core.Term, held));
            }
        }
    }

    /// <summary>Returns whether a snapshot can be sent to a member now.</summary>
    public bool CanSendSnapshot(ReplicaId peer) => !core.IsWitness && CanSkip(peer, core.Log.Committed);

    /// <summary>
    /// Returns whether a member can get a snapshot at an index instead of the entries. A witness lacks these entries then. They were
    /// committed without it, so a majority of full voters has them, and it overlaps with every majority after a change of one voter. A
    /// joint membership can replace more voters, so the leader counts the incoming voters that have the entries.
    /// </summary>
    public bool CanSkip(ReplicaId peer, LogIndex index) =>
        !Membership.IsWitness(peer)
        || !Membership.IsJoint
        || !Membership.Voters.Contains(peer)
        || Membership.Voters.Count - CountIncomingHolders(index) < Quorum.MajorityOf(Membership.Voters.Count);

    /// <summary>Called when a snapshot is sent to a member.</summary>
    public void Skipped(ReplicaId peer, LogIndex index)
    {
        if (Membership.IsWitness(peer))
        {
            _skipped = LogIndex.Max(_skipped, index);
        }
    }

    /// <summary>
    /// Returns whether the new voters of a membership can vote. A new voter must have caught up with all entries that a witness may have
    /// removed. A new witness has been a learner without the older entries, so all full voters must have them. The same holds when at most
    /// two full voters remain of a larger group, since each of them and the witness are then a majority.
    /// </summary>
    public bool CanVote(Membership next, LogIndex termStart)
    {
        if (next.Witnesses.Count == 0)
        {
            return true;
        }

        var enough = LogIndex.Max(LogIndex.Max(termStart, core.Log.MembershipIndex), _skipped);
        foreach (var voter in next.Voters)
        {
            var isNew = !Membership.IsVoter(voter);
            if (isNew && (!Has(voter, enough) || (next.IsWitness(voter) && !AllHave(next, enough))))
            {
                return false;
            }
        }

        var getsSmall = CountFullVoters(next) <= 2 && CountFullVoters(Membership) > 2 && next.Witnesses.Any(next.Voters.Contains);
        return !getsSmall || AllHave(next, enough);
    }

    /// <summary>
    /// Chooses a full voter that has all entries, so that this witness can hand its leadership over; null if none has. The voters take
    /// turns, because the previous choice may have failed after it got the entries.
    /// </summary>
    public ReplicaId? ChooseHeir()
    {
        var heir = FindHeirAfter(core.LastHeir) ?? FindHeirAfter(ReplicaId.None);

        // Delay the previous heir. A crash-looping leader has the longest log, and would otherwise be chosen in every term.
        if (heir is null || (heir == core.LastHeir && _ticks < core.Options.ElectionTimeoutTicks / 2))
        {
            return null;
        }

        core.LastHeir = heir.Value;
        return heir;
    }

    /// <summary>Called at each tick of the leader.</summary>
    public void Tick() => _ticks = Math.Min(_ticks + 1, core.Options.ElectionTimeoutTicks);

    private ReplicaId? FindHeirAfter(ReplicaId previous)
    {
        foreach (var member in tracker.Members)
        {
            var isFullVoter = member.VotesIncoming && !Membership.IsWitness(member.Id);
            if (isFullVoter && member.Id.Value > previous.Value && member.Match == core.Log.LastIndex)
            {
                return member.Id;
            }
        }

        return null;
    }

    private static int CountFullVoters(Membership membership) => membership.Voters.Count(id => !membership.IsWitness(id));

    private bool AllHave(Membership next, LogIndex index) => next.Voters.All(id => next.IsWitness(id) || Has(id, index));

    private bool Has(ReplicaId member, LogIndex index) => tracker.Find(member) is { } progress && progress.Match >= index;

    /// <summary>Returns how many incoming full voters certainly have a committed entry that the witness lacks.</summary>
    private int CountIncomingHolders(LogIndex index)
    {
        var (staying, joining, leaving) = (0, 0, 0);
        foreach (var member in tracker.Members)
        {
            var hasConfirmed = member.VotesIncoming && member.Match >= index && !Membership.IsWitness(member.Id);
            staying += hasConfirmed && member.VotesOutgoing ? 1 : 0;
            joining += hasConfirmed && !member.VotesOutgoing ? 1 : 0;
            leaving += member.VotesOutgoing && !member.VotesIncoming ? 1 : 0;
        }

        // A majority of the outgoing voters has the entry, even if some of them are down and cannot confirm it.
        return Math.Max(staying, Quorum.MajorityOf(Membership.OutgoingVoters.Count) - leaving) + joining;
    }

    private LogIndex FindHeldByAll()
    {
        var held = core.Log.LastIndex;
        foreach (var member in tracker.Members)
        {
            held = Membership.IsWitness(member.Id) ? held : LogIndex.Min(held, member.Match);
        }

        return held;
    }
}
