using System.Buffers.Binary;
using System.Text;
using Coordination.StateMachine.Partitions;
using Coordination.StateMachine.Store;

namespace Coordination.Storage.State.Records;

/// <summary>
/// The format of leases (docs/disk-format.md). Version 1, which has no partitions, is still readable. Only leases with an owner have
/// version 3, which earlier releases cannot read.
/// </summary>
internal static class LeaseRecord
{
    public const int KeyBytes = 8;
    private const byte OldVersion = 1;
    private const byte Version = 2;
    private const byte OwnedVersion = 3;
    private const int OldBytes = 17;
    private const int HeaderBytes = 28;
    private const int PartitionBytes = 4;

    public static void EncodeKey(long id, Span<byte> key) => BinaryPrimitives.WriteInt64BigEndian(key, id);

    public static int SizeOf(in StoredLease lease) =>
        HeaderBytes + (lease.Partitions.Ids.Length * PartitionBytes) + Encoding.UTF8.GetByteCount(lease.Owner.AsSpan());

    public static void Encode(in StoredLease lease, Span<byte> record)
    {
        record[0] = lease.Owner is null ? Version : OwnedVersion;
        BinaryPrimitives.WriteInt64LittleEndian(record[1..], lease.TtlSeconds);
        BinaryPrimitives.WriteInt64LittleEndian(record[9..], lease.RemainingSeconds);
        BinaryPrimitives.WriteUInt64LittleEndian(record[17..], lease.Incarnation);
        record[25] = lease.IsShadow ? (byte)1 : (byte)0;
        BinaryPrimitives.WriteUInt16LittleEndian(record[26..], checked((ushort)lease.Partitions.Ids.Length));
        var rest = record[HeaderBytes..];
        foreach (var partition in lease.Partitions.Ids)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(rest, partition);
            rest = rest[PartitionBytes..];
        }

        Encoding.UTF8.GetBytes(lease.Owner.AsSpan(), rest);
    }

    public static StoredLease Decode(ReadOnlySpan<byte> key, ReadOnlySpan<byte> record)
    {
        RecordFormat.Require(key.Length == KeyBytes, "its lease id does not have 8 bytes");
        RecordFormat.Require(
            !record.IsEmpty && record[0] is OldVersion or Version or OwnedVersion, "its format version is unknown");
        var isOld = record[0] == OldVersion;
        RecordFormat.Require(record.Length >= (isOld ? OldBytes : HeaderBytes), "it is too short");
        RecordFormat.Require(!isOld || record.Length == OldBytes, "it is too long");
        var lease = new StoredLease(
            BinaryPrimitives.ReadInt64BigEndian(key),
            BinaryPrimitives.ReadInt64LittleEndian(record[1..]),
            BinaryPrimitives.ReadInt64LittleEndian(record[9..]));
        return isOld ? lease : DecodePartitions(lease, record);
    }

    private static StoredLease DecodePartitions(in StoredLease lease, ReadOnlySpan<byte> record)
    {
        RecordFormat.Require(record[25] <= 1, "it has a flag that is neither 0 nor 1");
        var partitions = new uint[BinaryPrimitives.ReadUInt16LittleEndian(record[26..])];
        var (end, isOwned) = (HeaderBytes + (partitions.Length * PartitionBytes), record[0] == OwnedVersion);
        RecordFormat.Require(isOwned ? record.Length >= end : record.Length == end, "its length does not match its number of partitions");
        for (var i = 0; i < partitions.Length; i++)
        {
            partitions[i] = BinaryPrimitives.ReadUInt32LittleEndian(record[(HeaderBytes + (i * PartitionBytes))..]);
            RecordFormat.Require(i == 0 || partitions[i - 1] < partitions[i], "its partitions are not sorted");
        }

        return lease with
        {
            Incarnation = BinaryPrimitives.ReadUInt64LittleEndian(record[17..]),
            IsShadow = record[25] == 1,
            Partitions = PartitionSet.Of(partitions),
            Owner = isOwned ? Encoding.UTF8.GetString(record[end..]) : null,
        };
    }
}
