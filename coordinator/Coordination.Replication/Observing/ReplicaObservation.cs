using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Raft.Members;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Replication.Observing;

/// <summary>
/// Keeps old writes from an observer, which would take them for current ones: those that a restart applies again, and those from before the
/// replica joined its group. Only the replica's loop uses it.
/// </summary>
/// <param name="observer">The observer.</param>
/// <param name="self">The id of the replica.</param>
/// <param name="logEnd">The last entry of the log when the replica was opened; null if the replica was no member of its group.</param>
internal sealed class ReplicaObservation(IReplicaObserver observer, ReplicaId self, (LogIndex Index, Term Term)? logEnd)
{
    /// <summary>Gets the observer; null while the replica applies old writes.</summary>
    public IReplicaObserver? Current { get; private set; }

    public LeaderReports Leaders { get; } = new(observer, self.Value);

    /// <summary>Returns whether an applied entry is the last of the old ones. A new leader can have replaced the end of the log.</summary>
    public bool BeginsAfter(Entry entry) => Current is null && (logEnd is var (index, term)
        ? entry.Index >= index || entry.Term > term
        : entry.Kind == EntryKind.Membership && MembershipCodec.Decode(entry.Data.Span, out _).IsMember(self));

    /// <summary>Begins with a committed view, or begins again.</summary>
    public void Begin(StoreView view)
    {
        Current = observer;
        observer.OnLoaded(view);
    }

    public void Stop() => observer.OnStopped();
}
