namespace Coordination.Replication.Directories;

/// <summary>The last entry in the log of a partition. As in Raft's elections, a later term is newer, and then a higher index.</summary>
/// <param name="Term">The term of the entry.</param>
/// <param name="Index">The index of the entry.</param>
public readonly record struct LogEnd(ulong Term, ulong Index)
{
    /// <summary>Returns whether this log is newer than the other.</summary>
    public bool IsAfter(LogEnd other) => Term != other.Term ? Term > other.Term : Index > other.Index;
}
