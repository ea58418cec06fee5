using Coordination.StateMachine.Metadata;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Store;

namespace Coordination.Simulation.StateMachines.Stores;

/// <summary>The complete content of a state store: changes by revision, leases and the cluster's metadata.</summary>
internal sealed class StoreContent
{
    private readonly List<StoredVersion> _versions;
    private readonly SortedDictionary<long, StoredLease> _leases;
    private readonly SortedDictionary<string, ReadOnlyMemory<byte>> _partitionRows;

    /// <summary>Creates a store without keys.</summary>
    public StoreContent(StoreMetadata metadata)
        : this([], [], [], MetadataSnapshot.Empty, metadata)
    {
    }

    private StoreContent(
        List<StoredVersion> versions,
        SortedDictionary<long, StoredLease> leases,
        Dictionary<string, ReadOnlyMemory<byte>> partitionRows,
        MetadataSnapshot clusterMetadata,
        StoreMetadata metadata)
    {
        _versions = versions;
        _leases = leases;
        _partitionRows = new SortedDictionary<string, ReadOnlyMemory<byte>>(partitionRows, StringComparer.Ordinal);
        ClusterMetadata = clusterMetadata;
        Metadata = metadata;
    }

    /// <summary>Gets the cluster's metadata.</summary>
    public MetadataSnapshot ClusterMetadata { get; private set; }

    /// <summary>Gets the metadata of the last commit.</summary>
    public StoreMetadata Metadata { get; private set; }

    /// <summary>Gets a value that is false if the keys were discarded.</summary>
    public bool HasKeys { get; private set; } = true;

    /// <summary>Gets the changes in order of revision.</summary>
    public IReadOnlyList<StoredVersion> Versions => _versions;

    /// <summary>Gets the leases.</summary>
    public IReadOnlyCollection<StoredLease> Leases => _leases.Values;

    /// <summary>Gets the rows about the partition itself.</summary>
    public IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> PartitionRows => _partitionRows;

    /// <summary>Creates an independent copy.</summary>
    public StoreContent Clone() => new(
        [.. _versions], new SortedDictionary<long, StoredLease>(_leases), new(_partitionRows), ClusterMetadata, Metadata)
    {
        HasKeys = HasKeys,
    };

    /// <summary>Deletes all keys, and marks the store.</summary>
    public void DiscardKeys()
    {
        _versions.Clear();
        HasKeys = false;
    }

    /// <summary>Returns the position of the first change from a revision on.</summary>
    public int IndexOf(Revision revision)
    {
        var low = 0;
        var high = _versions.Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (_versions[middle].Revision < revision)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    /// <summary>Finds the change of a revision.</summary>
    public bool TryFind(Revision revision, out StoredVersion version)
    {
        var index = IndexOf(revision);
        var exists = index < _versions.Count && _versions[index].Revision == revision;
        version = exists ? _versions[index] : default;
        return exists;
    }

    /// <summary>Applies a commit.</summary>
    public void Apply(StoreCommit commit)
    {
        foreach (var version in commit.Versions)
        {
            Invariant.Check(
                _versions.Count == 0 || version.Revision > _versions[^1].Revision,
                $"The change of revision {version.Revision} follows that of {_versions[^1].Revision}.");
            _versions.Add(version);
        }

        foreach (var received in commit.Received)
        {
            _versions.Insert(IndexOf(received.Revision), received);
        }

        foreach (var removed in commit.Removed)
        {
            if (TryFind(removed, out _))
            {
                _versions.RemoveAt(IndexOf(removed));
            }
        }

        foreach (var (id, lease) in commit.Leases)
        {
            if (lease is { } kept)
            {
                _leases[id] = kept;
            }
            else
            {
                _leases.Remove(id);
            }
        }

        foreach (var (key, row) in commit.PartitionRows)
        {
            if (row is { } kept)
            {
                _partitionRows[key] = kept;
            }
            else
            {
                _partitionRows.Remove(key);
            }
        }

        ApplyMetadata(commit);
        Metadata = commit.Metadata;
    }

    private void ApplyMetadata(StoreCommit commit)
    {
        var rows = ClusterMetadata.Rows;
        foreach (var (key, row) in commit.MetadataRows)
        {
            rows = row is null ? rows.Remove(key) : rows.SetItem(key, row);
        }

        ClusterMetadata = new MetadataSnapshot(commit.MetadataVersion ?? ClusterMetadata.Version, rows);
    }
}
