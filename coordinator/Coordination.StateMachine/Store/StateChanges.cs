using Coordination.StateMachine.Metadata;
using Coordination.StateMachine.Mvcc;

namespace Coordination.StateMachine.Store;

/// <summary>The changes that applied commands make to the store. They are collected, committed atomically, and cleared.</summary>
public sealed class StateChanges
{
    private readonly VersionList _versions = new();
    private readonly List<StoredVersion> _received = [];
    private readonly List<Revision> _removed = [];
    private readonly Dictionary<long, StoredLease?> _leases = [];
    private readonly Dictionary<string, MetadataRow?> _metadataRows = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ReadOnlyMemory<byte>?> _partitionRows = new(StringComparer.Ordinal);

    /// <summary>Gets the new changes of keys, in order of revision.</summary>
    public IReadOnlyList<StoredVersion> Versions => _versions;

    /// <summary>
    /// Gets the keys from another partition with their last change there. They are in no order, and their revisions are not in the store
    /// yet.
    /// </summary>
    public IReadOnlyList<StoredVersion> Received => _received;

    /// <summary>Gets the approximate size of <see cref="Versions"/> and <see cref="Received"/> in the store.</summary>
    public long VersionBytes { get; private set; }

    /// <summary>Gets the revisions whose records are removed.</summary>
    public IReadOnlyList<Revision> Removed => _removed;

    /// <summary>Gets the changed leases by id; null for a removed one. They have no order, since the store sorts them by id.</summary>
    public IReadOnlyDictionary<long, StoredLease?> Leases => _leases;

    /// <summary>
    /// Gets the changed rows of the cluster's metadata by key; null for a deleted one. They have no order, since the store sorts them by
    /// key.
    /// </summary>
    public IReadOnlyDictionary<string, MetadataRow?> MetadataRows => _metadataRows;

    /// <summary>Gets or sets the new version of the cluster's metadata; null if they were not written.</summary>
    public long? MetadataVersion { get; private set; }

    /// <summary>Gets the changed rows about the partition itself by ASCII key; null for a deleted one. They have no order.</summary>
    public IReadOnlyDictionary<string, ReadOnlyMemory<byte>?> PartitionRows => _partitionRows;

    /// <summary>Gets a value that indicates whether there are no changes except those of <see cref="StoreMetadata"/>.</summary>
    public bool IsEmpty =>
        _versions.Count == 0 && _received.Count == 0 && _removed.Count == 0 && _leases.Count == 0 && _partitionRows.Count == 0
        && MetadataVersion is null;

    internal void Add(StoredVersion version)
    {
        _versions.Add(version);
        VersionBytes += StoredBytes.RecordBytes + version.Key.Length + version.Value.Length;
    }

    internal void Add(KeyVersion version)
    {
        _versions.Add(version);
        VersionBytes += StoredBytes.RecordBytes + version.Key.Length + version.ValueLength;
    }

    internal void AddReceived(StoredVersion version)
    {
        _received.Add(version);
        VersionBytes += StoredBytes.RecordBytes + version.Key.Length + version.Value.Length;
    }

    internal void Remove(Revision revision) => _removed.Add(revision);

    internal void SetLease(StoredLease lease) => _leases[lease.Id] = lease;

    internal void RemoveLease(long id) => _leases[id] = null;

    internal void SetMetadata(string key, MetadataRow row) => _metadataRows[key] = row;

    internal void RemoveMetadata(string key) => _metadataRows[key] = null;

    internal void SetMetadataVersion(long version) => MetadataVersion = version;

    internal void SetPartitionRow(string key, ReadOnlyMemory<byte>? value) => _partitionRows[key] = value;

    internal void Clear()
    {
        _versions.Clear();
        _received.ClearAndShrink();
        _removed.ClearAndShrink();
        _leases.Clear();
        _metadataRows.Clear();
        _partitionRows.Clear();
        MetadataVersion = null;
        VersionBytes = 0;
    }
}
