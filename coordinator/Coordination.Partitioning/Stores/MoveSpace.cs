namespace Coordination.Partitioning.Stores;

/// <summary>What a member knows about the disk space for a move of keys.</summary>
/// <param name="Bytes">The size of the keys with their values; 0 on a member without a replica.</param>
/// <param name="KeyBytes">The size of the keys alone.</param>
/// <param name="UsableBytes">The space on the member's disk that clients' writes can still take.</param>
internal readonly record struct MoveSpace(long Bytes, long KeyBytes, long UsableBytes)
{
    /// <summary>Gets the space that a new replica takes: a copy in the log, one in the state, and the reserve for deletions.</summary>
    public long NeededBytes => (2 * Bytes) + KeyBytes;
}
