using Coordination.Formats;
using Coordination.Replication.Leases;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Leases;

namespace Coordination.Api.Timelines.Recording;

/// <summary>
/// Finds out why a key was deleted, from the command and its user. It remembers why leases have ended in partition 0, because other
/// partitions delete their keys a little later. Only the keeper's thread uses it.
/// </summary>
internal sealed class EndCauses(ITimelineHost host)
{
    private const int LeasesKept = 4096;
    private const int NotesKept = 512;

    private readonly RecentValues<EndCause> _leases = new(LeasesKept);
    private readonly RecentValues<LeaseEndNote> _notes = new(NotesKept);

    /// <summary>Called for each write before its keys are recorded.</summary>
    public void Observe(AppliedInput write)
    {
        if (write.Command is LeaseRevokeCommand revocation)
        {
            _leases.Set(revocation.Id, Explain(revocation, write.User));
            _notes.Remove(revocation.Id);
        }
        else if (LeaseEndMarks.FindNote(write.Command) is { IsEmpty: false } bytes)
        {
            var note = LeaseEndNote.Parser.ParseFrom(bytes.Span);
            _notes.Set(note.Lease, note);
        }
    }

    /// <summary>Explains the end of a hold. A release compares the token, or is the plain deletion of etcd's clients.</summary>
    public EndCause OfHold(AppliedInput write, byte[] key, Holder holder)
    {
        var cause = Explain(write, holder, write.Command switch
        {
            TxnCommand txn => ComparesToken(txn.Txn, key),
            DeleteRangeCommand delete => delete.Delete.Range.IsSingleKey && holder.Process.Length == 0,
            _ => false,
        });
        return cause.Ending == Ending.Released && IsLateRelease(write.Command) ? EndCause.Expired : cause;
    }

    /// <summary>Explains the end of a registration.</summary>
    public EndCause OfInstance(AppliedInput write, Holder holder) =>
        Explain(write, holder, write.Command is TxnCommand or DeleteRangeCommand { Delete.Range.IsSingleKey: true });

    private static bool IsLateRelease(Command command) =>
        command is TxnCommand { Txn.Comparisons: [_, { Target: CompareTarget.Version, Number: LateRelease.Version }] };

    private static bool ComparesToken(TxnOperation txn, byte[] key) => txn.Success is KeyWrites
        || txn.Comparisons.Any(comparison => comparison.Target == CompareTarget.Create && comparison.Range.Contains(key))
        || txn.Success.OfType<TxnOperation>().Any(nested => ComparesToken(nested, key));

    private EndCause Explain(LeaseRevokeCommand revocation, string user)
    {
        var note = _notes.Find(revocation.Id);

        // A note counts only for its own user, so that nobody can describe the end of another user's lease.
        return LeaseEndMarks.IsExpiry(revocation) ? EndCause.Expired
            : note?.User == user ? new EndCause(note.Ending, user, note.Detail)
            : user.Length > 0 || host.MarksLeaseEnds ? new EndCause(Ending.Released, user)
            : EndCause.LeaseEnded;
    }

    private EndCause Explain(AppliedInput write, Holder holder, bool isRelease)
    {
        var lease = write.Command switch { LeaseRevokeCommand revoke => revoke.Id, LeaseEndCommand end => end.Lease, _ => 0 };
        var cause = lease != 0 ? _leases.Find(lease) ?? EndCause.LeaseEnded : null;
        var user = cause?.User ?? write.User;
        return cause is { Ending: not Ending.Released } ? cause
            : (cause is not null || isRelease) && !IsStranger(user, holder) ? EndCause.Released
            : new EndCause(Ending.Removed, user);
    }

    /// <summary>The credentials of one application count as one user.</summary>
    private bool IsStranger(string user, Holder holder) => user.Length > 0 && user != holder.User
        && (holder.Application.Length > 0 ? host.FindApplication(user) != holder.Application : holder.User.Length > 0);
}
