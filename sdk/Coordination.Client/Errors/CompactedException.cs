namespace Coordination.Client;

/// <summary>
/// The exception for a revision that has been compacted, or that the store has lost. A watch that fails with it has missed changes: read
/// the current state, and start a watch at the next revision.
/// </summary>
public sealed class CompactedException : CoordinationException
{
    private const string RevisionKey = "Coordination.CompactRevision";

    internal CompactedException(long? compactRevision, string message, Exception? cause)
        : base(CoordinationError.Compacted, message, cause) => Data[RevisionKey] = compactRevision;

    /// <summary>Gets the oldest revision that can still be read. Servers send it only to watches; otherwise it is null.</summary>
    public long? CompactRevision => Data[RevisionKey] as long?;

    /// <summary>Gets a value that indicates whether the store has lost the revision, and did not compact it.</summary>
    internal bool HasLostData { get; init; }
}
