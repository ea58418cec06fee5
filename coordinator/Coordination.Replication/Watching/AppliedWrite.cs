using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Partitions;

namespace Coordination.Replication.Watching;

/// <summary>An applied command that changed keys, delegated a prefix, or skipped revisions.</summary>
/// <param name="Revision">The revision after the command.</param>
/// <param name="Events">The changes in order; empty for changes that are hidden from watchers.</param>
public readonly record struct AppliedWrite(long Revision, KeyEvent[] Events)
{
    /// <summary>Gets the previous revision. There are no other changes in between.</summary>
    public long PreviousRevision { get; init; } = Revision - 1;

    /// <summary>Gets a value that indicates whether the write has too many events to pass on. Watchers read them from history.</summary>
    public bool IsLarge { get; init; }

    /// <summary>Gets the delegation that the command created. Watches on its keys end at its revision.</summary>
    public Delegation? Delegated { get; init; }
}
