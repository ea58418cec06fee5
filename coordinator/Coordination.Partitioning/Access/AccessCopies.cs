using Coordination.Partitioning.Changes;
using Coordination.Replication;
using Coordination.Replication.Metadata;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Metadata;

namespace Coordination.Partitioning.Access;

/// <summary>
/// Copies users and roles from partition 0 to a partition that this member leads, so that each partition can check the requests that it
/// executes. Until a partition has the last change, it rejects requests of callers who were identified with it, and the router repeats
/// them.
/// </summary>
internal static class AccessCopies
{
    /// <summary>Returns whether a replica lacks a change of the users and roles in <paramref name="original"/>.</summary>
    public static bool IsOutdated(MetadataSnapshot original, PartitionReplica replica) =>
        AccessRows.GetStatus(original).Changes > AccessRows.GetStatus(replica.View.Metadata).Changes;

    /// <summary>Writes what the replica lacks. Call it again while the replica <see cref="IsOutdated"/>.</summary>
    public static async Task CopyAsync(MetadataSnapshot original, PartitionReplica replica)
    {
        foreach (var part in Split(AccessRows.Difference(original, replica.View.Metadata)))
        {
            var outcome = await replica.Metadata.TryWriteAsync(part);
            if (outcome.End != MetadataWriteEnd.Written)
            {
                // Another leader is faster, or the partition cannot write now. The next round continues.
                return;
            }
        }
    }

    /// <summary>
    /// Splits writes into commands that are small enough for a slow link. The status is the last write, so the copy is only valid when all
    /// are written.
    /// </summary>
    private static IEnumerable<IReadOnlyList<MetadataWrite>> Split(IReadOnlyList<MetadataWrite> writes)
    {
        var part = new List<MetadataWrite>();
        long bytes = 0;
        foreach (var write in writes)
        {
            long size = (4 * write.Key.Length) + (write.Value?.Length ?? 0);
            if (part.Count == MetadataWriteCommand.WritesMax || (part.Count > 0 && bytes + size > ChunkSize.BytesMin))
            {
                yield return part;
                part = [];
                bytes = 0;
            }

            part.Add(write);
            bytes += size;
        }

        if (part.Count > 0)
        {
            yield return part;
        }
    }
}
