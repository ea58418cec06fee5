using Coordination.Replication.Planning;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Replication.Observing;

/// <summary>Follows what one replica applies, and who leads it. The replica's loop calls it, so no method may block or throw.</summary>
public interface IReplicaObserver
{
    /// <summary>Called for each accepted command, before its commit.</summary>
    /// <param name="command">The command.</param>
    /// <param name="sizeBytes">The size of its log entry.</param>
    /// <param name="revision">The revision after the command.</param>
    /// <param name="events">Its changes, which nobody modifies.</param>
    void OnApplied(Command command, long sizeBytes, long revision, KeyEvent[] events);

    /// <summary>Called with the state after which writes are new, and with each snapshot that replaces the state.</summary>
    void OnLoaded(StoreView view);

    /// <summary>Called after each commit.</summary>
    /// <param name="view">The view.</param>
    /// <param name="isComplete">Whether <see cref="OnApplied"/> has had all changes since the previous view.</param>
    void OnCommitted(StoreView view, bool isComplete);

    /// <summary>Called when the replica stops following its leader, or stops leading.</summary>
    void OnLeaderLost();

    /// <summary>Called when the replica learns the leader of a term, also if it has known that leader before.</summary>
    /// <param name="term">The term.</param>
    /// <param name="leader">The id of the member.</param>
    /// <param name="previous">Why the previous leader has stopped, as far as this replica knows.</param>
    /// <param name="cause">Why this replica has transferred the leadership; null if it has not, or an operator has asked for that.</param>
    void OnLeaderFound(ulong term, ulong leader, LeaderEnd previous, Reason? cause);

    /// <summary>Called when the replica has stopped.</summary>
    void OnStopped();
}
