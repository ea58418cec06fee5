using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Log;

namespace Coordination.Storage.Committing;

/// <summary>
/// Writes to the log that the replicas of a node share, and reports when data is durable. Thread-safe, except for calls from callbacks. The
/// items of one partition keep their order. Any failure is final: pending items are never reported as durable.
/// </summary>
public interface ICommitter
{
    /// <summary>Gets a value that indicates whether so much waits for the disk that no new entries should be submitted.</summary>
    bool IsFull => false;

    /// <summary>Submits a request. The callback is called when it is durable.</summary>
    /// <exception cref="InvalidOperationException">The committer is closed, or the log failed.</exception>
    void Submit(PartitionId partition, PersistRequest request, ICommitCallback callback);

    /// <summary>
    /// Marks the entries up to the snapshot as no longer needed. This causes no sync, because losing it only costs disk space.
    /// </summary>
    void Compact(PartitionId partition, SnapshotMetadata snapshot);

    /// <summary>Deletes the segments that no partition needs, after all items submitted before.</summary>
    void Purge(Action<PurgeResult>? purged = null);
}
