using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Partitions;

namespace Coordination.Replication.Watching;

/// <summary>The properties by which the responses to watchers of the same range differ.</summary>
[Flags]
internal enum WatcherTraits
{
    None = 0,
    WithPrevious = 1,
    NoPut = 2,
    NoDelete = 4,
    MayFragment = 8,
}

/// <summary>A watcher. Only the hub's turn uses it.</summary>
internal sealed class Watcher(WatchStream stream, long id, WatchCreation creation, long nextRevision)
{
    private Ownership _ownership = Ownership.Whole;
    private long _lastRevision = long.MaxValue;

    public WatchStream Stream { get; } = stream;

    public long Id { get; } = id;

    public WatchCreation Creation { get; } = creation;

    public WatcherTraits Traits { get; } =
        (creation.WithPrevious ? WatcherTraits.WithPrevious : WatcherTraits.None)
        | (creation.NoPut ? WatcherTraits.NoPut : WatcherTraits.None)
        | (creation.NoDelete ? WatcherTraits.NoDelete : WatcherTraits.None)
        | (creation.MayFragment ? WatcherTraits.MayFragment : WatcherTraits.None);

    /// <summary>
    /// Gets or sets the first revision that the watcher needs. Live events arrive in order, so this changes only when a watcher stops
    /// receiving them, and while it reads history.
    /// </summary>
    public long NextRevision { get; set; } = nextRevision;

    /// <summary>
    /// Gets or sets a value that indicates whether the watcher receives the current events; false while it waits to read history.
    /// </summary>
    public bool IsReceiving { get; set; }

    /// <summary>Gets or sets a value that indicates whether the watcher has to read history.</summary>
    public bool IsLagging { get; set; }

    /// <summary>
    /// Gets or sets a value that indicates whether the watcher had no event since the last progress notification was due.
    /// </summary>
    public bool IsIdle { get; set; } = true;

    /// <summary>Gets or sets the last revision that was found to need the <see cref="LargeRevisionSender"/>; 0 for none.</summary>
    public long LargeRevision { get; set; }

    /// <summary>Gets or sets the watcher's index in its group's list.</summary>
    public int Place { get; set; }

    /// <summary>Gets the delegation that moved keys of the watcher, as of the last call of <see cref="LastRevision"/>.</summary>
    public Delegation? MovedBy { get; private set; }

    /// <summary>
    /// Returns the last revision for which this partition has all keys of the watcher; the largest number if it still owns all of them.
    /// </summary>
    public long LastRevision(StoreView view)
    {
        if (!ReferenceEquals(_ownership, view.Ownership))
        {
            _ownership = view.Ownership;
            MovedBy = _ownership.FindDelegation(Creation.Range);
            _lastRevision = MovedBy?.Revision ?? long.MaxValue;

            // A retired partition does not change any more.
            if (_ownership.Phase == PartitionPhase.Retired && MovedBy is null)
            {
                _lastRevision = view.Revision;
            }
        }

        return _lastRevision;
    }
}
