using Coordination.StateMachine.Metadata;
using Coordination.StateMachine.Mvcc;

namespace Coordination.StateMachine.Store;

/// <summary>
/// The store of a partition's state: changes of keys by revision, leases by id, rows of the cluster's metadata by key, rows about the
/// partition itself, and metadata of the whole state. One thread commits. Any thread can read during a commit, and sees it completely or
/// not at all. A commit is durable only after the store's owner has flushed it; until then, the Raft log can reproduce it.
/// </summary>
public interface IStateStore
{
    /// <summary>Gets a value that is false if the keys were discarded to make room for a snapshot.</summary>
    bool HasKeys => true;

    /// <summary>Returns the metadata of the last commit, or those of an empty store.</summary>
    StoreMetadata LoadMetadata();

    /// <summary>Returns all leases, in any order.</summary>
    IEnumerable<StoredLease> LoadLeases();

    /// <summary>Returns the cluster's metadata; empty if they were never written.</summary>
    MetadataSnapshot LoadClusterMetadata();

    /// <summary>
    /// Returns the rows of the state machine about the partition itself, in any order. The store does not interpret them.
    /// </summary>
    IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> LoadPartitionRows();

    /// <summary>
    /// Returns the changes from <paramref name="from"/> up to and including revision <paramref name="toMain"/>, in order. They are a
    /// snapshot from the start of the enumeration or later. The memory of a change's key and value is valid only until the next change.
    /// </summary>
    IEnumerable<StoredVersion> Scan(Revision from, long toMain);

    /// <summary>Returns the value of a change; null if its record does not exist (any more).</summary>
    byte[]? FindValue(Revision revision);

    /// <summary>
    /// Returns the same as <see cref="FindValue"/>, for a caller that keeps the value. The store then does not keep what it read for it.
    /// </summary>
    byte[]? FindValueOnce(Revision revision) => FindValue(revision);

    /// <summary>Writes changes and metadata atomically.</summary>
    void Commit(StateChanges changes, StoreMetadata metadata);
}
