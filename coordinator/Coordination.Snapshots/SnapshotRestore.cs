using System.Buffers.Binary;
using System.Text;
using Coordination.Protocol.Etcd;
using Coordination.Snapshots.Bolt;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Metadata;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Partitions;
using Coordination.StateMachine.Store;
using Google.Protobuf;
using KeyValue = Coordination.Protocol.Etcd.KeyValue;
using StoredLease = Coordination.StateMachine.Store.StoredLease;

namespace Coordination.Snapshots;

/// <summary>
/// Fills an empty store from a snapshot of etcd, with history, leases, users and roles. The old members and their alarms are ignored.
/// The content is untrusted: everything that cannot be is an <see cref="InvalidDataException"/>.
/// </summary>
public sealed class SnapshotRestore
{
    /// <summary>
    /// The index and the term that the state has in the log. They are above 0, so that members that are added later get a copy of the
    /// state.
    /// </summary>
    public const ulong AppliedIndex = 1;

    private const int BatchBytes = 1 << 20;
    private const int RevisionBytes = 17;
    private const byte Separator = (byte)'_';

    /// <summary>The version of all restored rows of the cluster's metadata.</summary>
    private const int MetadataVersion = 1;

    private readonly BoltReader _snapshot;
    private readonly IStateStore _store;
    private readonly StateChanges _changes = new();
    private long _lastRevision;
    private StoreMetadata _metadata = new() { AppliedIndex = AppliedIndex, AppliedTerm = AppliedIndex };

    private SnapshotRestore(BoltReader snapshot, IStateStore store)
    {
        _snapshot = snapshot;
        _store = store;
    }

    /// <summary>Restores a snapshot. The caller flushes the store.</summary>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="store">An empty store.</param>
    /// <param name="revisionsAdded">
    /// The number of revisions to skip, so that clients which have seen revisions after the snapshot do not see them again with other
    /// content.
    /// </param>
    /// <param name="isCompacted">Whether the history before the new revision is compacted, which ends the watches of such clients.</param>
    /// <param name="progress">Receives the number of restored changes from time to time.</param>
    /// <param name="onChange">See <see cref="RestoreRequest.OnChange"/>.</param>
    /// <returns>The metadata of the restored state.</returns>
    /// <exception cref="InvalidDataException">The snapshot is damaged.</exception>
    public static StoreMetadata Run(
        BoltReader snapshot, IStateStore store, long revisionsAdded = 0, bool isCompacted = false, IProgress<long>? progress = null,
        Action<ReadOnlyMemory<byte>, bool>? onChange = null)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        ArgumentNullException.ThrowIfNull(store);
        ArgumentOutOfRangeException.ThrowIfNegative(revisionsAdded);
        var restore = new SnapshotRestore(snapshot, store);
        var leases = restore.AddLeases();
        restore.AddAccess();
        restore.AddKeys(restore.FindOrphans(leases), progress, onChange);
        restore.Finish(revisionsAdded, isCompacted);
        return restore._metadata;
    }

    private static long ReadInt64(ReadOnlyMemory<byte> bytes) => bytes.Length >= sizeof(long)
        ? BinaryPrimitives.ReadInt64BigEndian(bytes.Span)
        : throw new InvalidDataException("a number is too short");

    private static T Parse<T>(MessageParser<T> parser, ReadOnlyMemory<byte> bytes)
        where T : IMessage<T>
    {
        try
        {
            return parser.ParseFrom(bytes.Span);
        }
        catch (InvalidProtocolBufferException damage)
        {
            throw new InvalidDataException($"a {typeof(T).Name} is damaged", damage);
        }
    }

    private static Revision ReadRevision(ReadOnlySpan<byte> key)
    {
        if (key.Length < RevisionBytes || key[sizeof(long)] != Separator)
        {
            throw new InvalidDataException("a key's revision is malformed");
        }

        var main = BinaryPrimitives.ReadInt64BigEndian(key);
        var sub = BinaryPrimitives.ReadInt64BigEndian(key[(sizeof(long) + 1)..]);
        return main > 0 && sub is >= 0 and <= int.MaxValue
            ? new Revision(main, (int)sub)
            : throw new InvalidDataException($"there cannot be a revision {main}.{sub}");
    }

    private HashSet<long> AddLeases()
    {
        var leases = new HashSet<long>();
        foreach (var entry in _snapshot.Read(SnapshotBuckets.Leases))
        {
            var lease = Parse(Protocol.Etcd.Records.Lease.Parser, entry.Value);
            _changes.SetLease(StoredLease.Restored(lease.ID, lease.TTL) with { Owner = lease.Owner is "" ? null : lease.Owner });
            leases.Add(lease.ID);
        }

        return leases;
    }

    private void AddAccess()
    {
        var isEnabled = false;
        ulong revision = 1;
        foreach (var entry in _snapshot.Read(SnapshotBuckets.Access))
        {
            if (entry.Key.Span.SequenceEqual(SnapshotBuckets.AccessEnabled))
            {
                isEnabled = entry.Value.Span is [1, ..];
            }
            else if (entry.Key.Span.SequenceEqual(SnapshotBuckets.AccessRevision))
            {
                revision = (ulong)ReadInt64(entry.Value);
            }
        }

        var rows = new List<MetadataWrite>();
        foreach (var entry in _snapshot.Read(SnapshotBuckets.Roles))
        {
            var role = Parse(Role.Parser, entry.Value);
            KeyPermission[] permissions = [.. role.KeyPermission.Select(static permission => new KeyPermission(
                (PermissionKind)permission.PermType, permission.Key.ToByteArray(), permission.RangeEnd.ToByteArray()))];
            rows.Add(AccessRows.Write(new StoredRole(role.Name.ToStringUtf8(), permissions)));
        }

        foreach (var entry in _snapshot.Read(SnapshotBuckets.Users))
        {
            var user = Parse(User.Parser, entry.Value);
            var password = user.Options?.NoPassword == true ? null : user.Password.ToStringUtf8();
            rows.Add(AccessRows.Write(new StoredUser(
                Encoding.UTF8.GetString(entry.Key.Span), password, [.. user.Roles.Order(StringComparer.Ordinal)], Since: 1)));
        }

        if (rows.Count == 0 && revision <= 1)
        {
            return;
        }

        rows.Add(AccessRows.Write(MetadataSnapshot.Empty, new AccessStatus(isEnabled, revision, Changes: 1)));
        rows.ForEach(row => _changes.SetMetadata(row.Key, new MetadataRow(row.Value!.Value, MetadataVersion)));
        _changes.SetMetadataVersion(MetadataVersion);
    }

    /// <summary>
    /// Returns the revisions of keys whose lease does not exist. Only the last version of a key counts: older ones can refer to leases that
    /// have ended.
    /// </summary>
    private HashSet<Revision> FindOrphans(HashSet<long> leases)
    {
        var orphans = new Dictionary<ByteString, Revision>();
        foreach (var version in ReadVersions())
        {
            var key = ByteString.CopyFrom(version.Key.Span);
            if (version.Lease != 0 && !leases.Contains(version.Lease))
            {
                orphans[key] = version.Revision;
            }
            else if (orphans.Count > 0)
            {
                orphans.Remove(key);
            }
        }

        return [.. orphans.Values];
    }

    private void AddKeys(HashSet<Revision> orphans, IProgress<long>? progress, Action<ReadOnlyMemory<byte>, bool>? onChange)
    {
        // In etcd, whose snapshots have members, keys without their lease never expire, so they are restored without a lease. Earlier
        // releases of this server saved such keys if the lease was newer than their copy of partition 0. These keys must not stay.
        var keepsOrphans = _snapshot.Read(SnapshotBuckets.Members).Any();
        long bytes = 0;
        long count = 0;
        var joinedSub = Revision.JoinedSubMin - 1;
        foreach (var version in ReadVersions().Where(version => keepsOrphans || !orphans.Contains(version.Revision)))
        {
            if (version.Revision.Sub > joinedSub)
            {
                // Later joins must not use these sub revisions again.
                joinedSub = version.Revision.Sub;
                _changes.SetPartitionRow(PartitionRows.JoinedKey, PartitionRows.EncodeNumber((ulong)joinedSub));
            }

            var restored = orphans.Contains(version.Revision) ? version with { Lease = 0 } : version;
            _changes.Add(restored);
            onChange?.Invoke(restored.Key, restored is { Lease: 0, Version: > 0 });
            _metadata = _metadata with { Revision = version.Revision.Main };
            bytes += version.Key.Length + version.Value.Length;
            count++;
            if (bytes >= BatchBytes)
            {
                Commit();
                progress?.Report(count);
                bytes = 0;
            }
        }
    }

    private IEnumerable<StoredVersion> ReadVersions()
    {
        var last = default(Revision);
        foreach (var entry in _snapshot.Read(SnapshotBuckets.Keys))
        {
            var revision = ReadRevision(entry.Key.Span);
            if (revision <= last)
            {
                throw new InvalidDataException($"revision {revision} follows {last}");
            }

            last = revision;
            _lastRevision = revision.Main;

            // etcdutl leaves an empty entry when it skips revisions.
            if (entry.Value.Length > 0)
            {
                var key = Parse(KeyValue.Parser, entry.Value);
                yield return entry.Key.Length > RevisionBytes
                    ? new StoredVersion(revision, key.Key.Memory, default, 0, 0, 0)
                    : new StoredVersion(revision, key.Key.Memory, key.Value.Memory, key.CreateRevision, key.Version, key.Lease);
            }
        }
    }

    private void Finish(long revisionsAdded, bool isCompacted)
    {
        var compacted = _snapshot.Read(SnapshotBuckets.Metadata)
            .Where(static entry => entry.Key.Span.SequenceEqual(SnapshotBuckets.FinishedCompaction)
                || entry.Key.Span.SequenceEqual(SnapshotBuckets.ScheduledCompaction))
            .Select(static entry => ReadRevision(entry.Value.Span).Main)
            .DefaultIfEmpty(-1)
            .Max();
        var revision = Math.Max(Math.Max(_lastRevision, compacted), 1) + revisionsAdded;
        _metadata = _metadata with { Revision = revision, CompactRevision = isCompacted ? revision : compacted };
        Commit();
    }

    private void Commit()
    {
        _store.Commit(_changes, _metadata);
        _changes.Clear();
    }
}
