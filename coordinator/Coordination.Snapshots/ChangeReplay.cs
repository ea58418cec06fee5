using Coordination.Protocol.Etcd;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Store;
using Google.Protobuf;

namespace Coordination.Snapshots;

/// <summary>
/// Adds the changes that a cluster made after a snapshot to the restored store. They are facts, so permissions and alarms do not apply.
/// The first changes of a cluster with partitions can be in the snapshot already. Not thread-safe, and unusable after an exception.
/// </summary>
public sealed class ChangeReplay
{
    private const long UncommittedBytesMax = 1 << 20;

    private readonly Dictionary<ByteString, (long CreateRevision, long Version)> _keys = [];
    private readonly HashSet<long> _leases;
    private readonly StateChanges _changes = new();
    private readonly IStateStore? _target;
    private readonly bool _keepsCreateRevisions;
    private StoreMetadata _metadata;
    private long _uncommittedBytes;

    /// <param name="store">The restored snapshot.</param>
    /// <param name="keepsCreateRevisions">Whether the create revisions of the snapshot are those of the cluster's partitions.</param>
    /// <param name="isTrial">Whether the changes are only checked. The store is then not used after this call.</param>
    internal ChangeReplay(IStateStore store, bool keepsCreateRevisions, bool isTrial)
    {
        _target = isTrial ? null : store;
        _keepsCreateRevisions = keepsCreateRevisions;
        _metadata = store.LoadMetadata();
        _leases = [.. store.LoadLeases().Select(static lease => lease.Id)];
        foreach (var version in store.Scan(default, long.MaxValue))
        {
            Remember(ByteString.CopyFrom(version.Key.Span), version);
        }
    }

    /// <summary>Gets the number of existing keys.</summary>
    public long KeyCount => _keys.Count;

    /// <summary>Adds a lease, unless it exists.</summary>
    public void AddLease(LeaseGrantRequest lease)
    {
        ArgumentNullException.ThrowIfNull(lease);
        if (_leases.Add(lease.ID))
        {
            _changes.SetLease(new StoredLease(lease.ID, lease.TTL, RemainingSeconds: 0));
        }
    }

    /// <summary>Applies the changes of one revision. They keep its number, unless another partition has used that.</summary>
    /// <exception cref="InvalidDataException">A change is impossible, for example because its lease is missing.</exception>
    public void Apply(IReadOnlyList<Event> changes)
    {
        ArgumentNullException.ThrowIfNull(changes);
        var revision = Math.Max(_metadata.Revision + 1, changes[0].Kv.ModRevision);
        var sub = 0;
        foreach (var change in changes.Where(change => change.Type == Event.Types.EventType.Put || _keys.ContainsKey(change.Kv.Key)))
        {
            var version = ToVersion(change, new Revision(revision, sub++));
            Remember(change.Kv.Key, version);
            _changes.Add(version);
            _metadata = _metadata with { Revision = revision };
            _uncommittedBytes += change.CalculateSize();
        }

        if (_uncommittedBytes > UncommittedBytesMax)
        {
            Commit();
        }
    }

    /// <summary>Writes the remaining changes to the store.</summary>
    internal void Commit()
    {
        _target?.Commit(_changes, _metadata);
        _changes.Clear();
        _uncommittedBytes = 0;
    }

    private StoredVersion ToVersion(Event change, Revision revision)
    {
        var key = change.Kv;
        if (change.Type != Event.Types.EventType.Put)
        {
            return new StoredVersion(revision, key.Key.Memory, default, 0, 0, 0);
        }

        if (key.Lease != 0 && !_leases.Contains(key.Lease))
        {
            throw new InvalidDataException($"the change of revision {key.ModRevision} needs the lease {key.Lease:x}, which is missing");
        }

        if (key.Version <= 0 || key.CreateRevision <= 0 || key.CreateRevision > key.ModRevision)
        {
            throw new InvalidDataException($"the change of revision {key.ModRevision} has an invalid version or create revision");
        }

        // Earlier releases gave the keys of partitions new create revisions. Later keys must follow those, or a waiter would precede the
        // holder of its lock. With one partition, the numbers are the same either way.
        var (created, version) = _keepsCreateRevisions ? (key.CreateRevision, key.Version)
            : key.Version > 1 && _keys.TryGetValue(key.Key, out var existing) ? (existing.CreateRevision, existing.Version + 1)
            : (revision.Main, 1);
        return new StoredVersion(revision, key.Key.Memory, key.Value.Memory, created, version, key.Lease);
    }

    private void Remember(ByteString key, StoredVersion version)
    {
        if (version.Version == 0)
        {
            _keys.Remove(key);
        }
        else
        {
            _keys[key] = (version.CreateRevision, version.Version);
        }
    }
}
