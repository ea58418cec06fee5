using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Coordination.Programs;
using Coordination.Protocol.Etcd;
using Coordination.Snapshots.Bolt;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Metadata;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Store;
using Google.Protobuf;
using StoredLease = Coordination.StateMachine.Store.StoredLease;

namespace Coordination.Snapshots;

/// <summary>
/// Writes a store as a snapshot of etcd, with history, leases, alarms, users and roles, so that <c>etcdctl snapshot restore</c> makes an
/// etcd of it. The store is read twice, and must not change in the meantime. Memory does not grow with the values.
/// </summary>
/// <remarks>
/// The snapshot has no members, which a restore replaces, and no cluster version, so that every etcd from 3.4 on accepts it.
/// </remarks>
public sealed class SnapshotWriter
{
    /// <summary>The release of etcd that has this format. <c>etcdutl snapshot status</c> shows it.</summary>
    public const string StorageVersion = "3.6.0";

    private readonly IReadOnlyList<BoltBucket> _buckets;
    private BoltLayout? _layout;

    /// <summary>Creates a writer.</summary>
    /// <param name="store">The store of partition 0.</param>
    /// <param name="others">
    /// Returns the keys of the other partitions, the same each time. They have no common history, so they follow the history of the store.
    /// </param>
    /// <param name="laterLeases">Leases of these keys that can be newer than the store.</param>
    /// <param name="isSplit">Whether the cluster has other partitions, with or without keys.</param>
    public SnapshotWriter(
        IStateStore store, Func<IEnumerable<StoredVersion>> others, IEnumerable<StoredLease>? laterLeases = null, bool isSplit = false)
        : this(store, others, laterLeases, isSplit, access: null)
    {
    }

    private SnapshotWriter(
        IStateStore store, Func<IEnumerable<StoredVersion>> others, IEnumerable<StoredLease>? laterLeases, bool isSplit,
        MetadataSnapshot? access)
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentNullException.ThrowIfNull(others);
        var state = store.LoadMetadata();
        var metadata = access ?? store.LoadClusterMetadata();
        var leases = store.LoadLeases().Where(static lease => !lease.IsShadow).Concat(laterLeases ?? [])
            .DistinctBy(static lease => lease.Id).ToDictionary(static lease => lease.Id);
        _buckets =
        [
            new(SnapshotBuckets.Alarms, [.. state.Alarms.Select(ToEntry).OrderBy(static entry => entry.Key, KeyOrder)]),
            new(SnapshotBuckets.Access, DescribeAccess(AccessRows.GetStatus(metadata))),
            new(SnapshotBuckets.Roles, DescribeRoles(metadata)),
            new(SnapshotBuckets.Users, DescribeUsers(metadata)),
            new(SnapshotBuckets.Keys, Encode(store.Scan(default, long.MaxValue).Concat(Append(state.Revision, others, leases)))),
            new(SnapshotBuckets.Leases, DescribeLeases(leases.Values)),
            new(SnapshotBuckets.Metadata, DescribeState(state, isSplit)),
        ];
    }

    /// <summary>Gets the length of the snapshot in bytes, without the digest that clients expect behind it.</summary>
    public long Length => Layout.Length;

    private BoltLayout Layout => _layout ??= BoltWriter.Measure(_buckets).Last();

    private static Comparer<ReadOnlyMemory<byte>> KeyOrder { get; } =
        Comparer<ReadOnlyMemory<byte>>.Create(static (left, right) => left.Span.SequenceCompareTo(right.Span));

    /// <summary>
    /// Measures the snapshot before its length or content is needed, in steps between which the caller can pause. Returns the length that
    /// each step has reached.
    /// </summary>
    public IEnumerable<long> Measure()
    {
        BoltLayout reached = default;
        foreach (var step in BoltWriter.Measure(_buckets))
        {
            reached = step;
            yield return step.Length;
        }

        _layout = reached;
    }

    /// <summary>Returns the content of the snapshot. The memory of each part is valid only until the next one.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Write() => BoltWriter.Write(_buckets, Layout);

    /// <summary>Writes a store as a snapshot with its digest, to a file that only its owner can read.</summary>
    /// <param name="store">The store.</param>
    /// <param name="path">The file.</param>
    /// <param name="access">The users and roles to write instead of those of the store.</param>
    internal static void Save(IStateStore store, string path, MetadataSnapshot? access = null)
    {
        using var file = PrivateFile.Create(path);
        using var digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var part in new SnapshotWriter(store, static () => [], laterLeases: null, isSplit: false, access).Write())
        {
            digest.AppendData(part.Span);
            file.Write(part.Span);
        }

        file.Write(digest.GetHashAndReset());
    }

    private static BoltEntry ToEntry(Alarm alarm) => new(
        new AlarmMember { MemberID = alarm.Member, Alarm = (AlarmType)alarm.Kind }.ToByteArray(), default);

    private static BoltEntry[] DescribeAccess(AccessStatus status) =>
    [
        new(SnapshotBuckets.AccessEnabled.ToArray(), new[] { status.IsEnabled ? (byte)1 : (byte)0 }),
        new(SnapshotBuckets.AccessRevision.ToArray(), BigEndian((long)status.Revision)),
    ];

    private static BoltEntry[] DescribeRoles(MetadataSnapshot metadata) =>
    [
        .. AccessRows.GetRoleNames(metadata).Select(name => AccessRows.FindRole(metadata, name)!).Select(static role => new BoltEntry(
            Encoding.UTF8.GetBytes(role.Name),
            new Role
            {
                Name = ByteString.CopyFromUtf8(role.Name),
                KeyPermission =
                {
                    role.Permissions.Select(static permission => new Permission
                    {
                        PermType = (Permission.Types.Type)permission.Kind,
                        Key = ByteString.CopyFrom(permission.Key),
                        RangeEnd = ByteString.CopyFrom(permission.RangeEnd),
                    }),
                },
            }.ToByteArray())).OrderBy(static entry => entry.Key, KeyOrder),
    ];

    private static BoltEntry[] DescribeUsers(MetadataSnapshot metadata) =>
    [
        .. AccessRows.GetUserNames(metadata).Select(name => AccessRows.FindUser(metadata, name)!).Select(static user => new BoltEntry(
            Encoding.UTF8.GetBytes(user.Name),
            new User
            {
                Name = ByteString.CopyFromUtf8(user.Name),
                Password = ByteString.CopyFromUtf8(user.PasswordHash ?? string.Empty),
                Roles = { user.Roles },
                Options = new UserAddOptions { NoPassword = user.PasswordHash is null },
            }.ToByteArray())).OrderBy(static entry => entry.Key, KeyOrder),
    ];

    private static IEnumerable<BoltEntry> DescribeLeases(IEnumerable<StoredLease> leases) => leases
        .Select(static lease => (Key: BigEndian(lease.Id), Lease: lease))
        .OrderBy(static lease => lease.Key, KeyOrder)
        .Select(static lease => new BoltEntry(lease.Key, ToMessage(lease.Lease).ToByteArray()));

    private static Protocol.Etcd.Records.Lease ToMessage(StoredLease lease) => new()
    {
        ID = lease.Id,
        TTL = lease.TtlSeconds,
        RemainingTTL = lease.IsUnconfirmed ? 0 : lease.RemainingSeconds,
        Owner = lease.Owner ?? string.Empty,
    };

    private static List<BoltEntry> DescribeState(StoreMetadata state, bool isSplit)
    {
        var entries = new List<BoltEntry> { new(SnapshotBuckets.AppliedIndex.ToArray(), BigEndian((long)state.AppliedIndex)) };
        if (state.RemovedRevision > 0)
        {
            entries.Add(new BoltEntry(SnapshotBuckets.FinishedCompaction.ToArray(), Revision(state.RemovedRevision)));
        }

        if (isSplit)
        {
            entries.Add(new BoltEntry(SnapshotBuckets.KeptCreateRevisions.ToArray(), new byte[] { 1 }));
        }

        // The restored server finishes a compaction that is in progress.
        if (state.CompactRevision > 0)
        {
            entries.Add(new BoltEntry(SnapshotBuckets.ScheduledCompaction.ToArray(), Revision(state.CompactRevision)));
        }

        // Releases of etcd before 3.6 ignore it.
        entries.Add(new BoltEntry(SnapshotBuckets.StorageVersion.ToArray(), Encoding.UTF8.GetBytes(StorageVersion)));
        return entries;
    }

    /// <summary>
    /// Gives keys of other partitions revisions after those of the store. They keep their create revisions, by which the clients of a lock
    /// find their predecessors. A key whose lease has ended is left out, because it would never expire.
    /// </summary>
    private static IEnumerable<StoredVersion> Append(
        long revision, Func<IEnumerable<StoredVersion>> others, Dictionary<long, StoredLease> leases)
    {
        foreach (var key in others().Where(key => key.Lease == 0 || leases.ContainsKey(key.Lease)))
        {
            revision = Math.Max(revision + 1, key.Revision.Main);
            yield return key with { Revision = new Revision(revision, 0) };
        }
    }

    private static IEnumerable<BoltEntry> Encode(IEnumerable<StoredVersion> changes)
    {
        var buffer = new byte[4096];
        foreach (var change in changes)
        {
            var needed = EtcdRecord.KeyBytesMax + EtcdRecord.OverheadBytesMax + change.Key.Length + change.Value.Length;
            if (buffer.Length < needed)
            {
                buffer = new byte[2 * needed];
            }

            var key = EtcdRecord.WriteKey(change, buffer);
            var value = EtcdRecord.WriteValue(change, buffer.AsSpan(key));
            yield return new BoltEntry(buffer.AsMemory(0, key), buffer.AsMemory(key, value));
        }
    }

    private static byte[] BigEndian(long number)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, number);
        return bytes;
    }

    private static byte[] Revision(long main)
    {
        var bytes = new byte[17];
        EtcdRecord.WriteRevision(new Revision(main, 0), bytes);
        return bytes;
    }
}
