namespace Coordination.StateMachine.Mvcc;

/// <summary>
/// The progress of compaction, shared by the applying thread and all views. The applying thread moves the mark before it removes anything,
/// and views check it after they have read. If the mark has not passed their revision by then, the data they read was complete.
/// </summary>
/// <remarks>
/// This order needs no lock. The links between versions are volatile, too: a reader that finds a cut link has seen a write that follows the
/// move of the mark, and it reads the mark only after that.
/// </remarks>
internal sealed class CompactionMark
{
    private volatile Position _position = new(0, 0);
    private volatile bool _isUnloaded;

    /// <summary>Gets or sets a value that indicates whether no revision is readable any more, because a snapshot replaces all.</summary>
    public bool IsUnloaded
    {
        get => _isUnloaded;
        set => _isUnloaded = value;
    }

    /// <summary>Gets or sets the oldest readable revision.</summary>
    public long Revision
    {
        get => _position.Revision;
        set => _position = _position with { Revision = value };
    }

    /// <summary>
    /// Gets or sets the revision up to which superseded changes may have been removed. It is not greater than <see cref="Revision"/>, since
    /// another partition may still copy compacted keys.
    /// </summary>
    public long RemovalRevision
    {
        get => _position.RemovalRevision;
        set
        {
            if (value != _position.RemovalRevision)
            {
                _position = _position with { RemovalRevision = value };
            }
        }
    }

    private sealed record Position(long Revision, long RemovalRevision);
}
