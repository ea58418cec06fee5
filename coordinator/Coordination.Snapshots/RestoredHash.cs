using System.Buffers.Binary;
using System.Security.Cryptography;
using Coordination.Snapshots.Bolt;
using Coordination.StateMachine.Store;

namespace Coordination.Snapshots;

/// <summary>
/// The hash by which restored members check that they have the same state. It does not depend on the page layout of the file, or on the
/// member that wrote it. Different releases compare their hashes, so the calculation must not change.
/// </summary>
internal static class RestoredHash
{
    private static readonly string[] Buckets =
        [SnapshotBuckets.Keys, SnapshotBuckets.Leases, SnapshotBuckets.Access, SnapshotBuckets.Users, SnapshotBuckets.Roles];

    public static ulong Of(BoltReader snapshot, StoreMetadata restored)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Append(hash, restored.Revision, restored.CompactRevision);
        foreach (var entry in Buckets.SelectMany(snapshot.Read))
        {
            Append(hash, entry.Key.Length, entry.Value.Length);
            hash.AppendData(entry.Key.Span);
            hash.AppendData(entry.Value.Span);
        }

        return BinaryPrimitives.ReadUInt64BigEndian(hash.GetHashAndReset());
    }

    private static void Append(IncrementalHash hash, long first, long second)
    {
        Span<byte> bytes = stackalloc byte[2 * sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, first);
        BinaryPrimitives.WriteInt64BigEndian(bytes[sizeof(long)..], second);
        hash.AppendData(bytes);
    }
}
