using System.Buffers;
using System.Collections.Immutable;
using Coordination.Serialization;
using Coordination.StateMachine.Leases;

namespace Coordination.StateMachine.Partitions;

/// <summary>
/// The stored rows about a partition itself. A commit writes only the changed ones. They are part of the disk format (docs/disk-format.md):
/// each row starts with its version, and old versions stay readable.
/// </summary>
internal static class PartitionRows
{
    /// <summary>The key of the row of an <see cref="Ownership"/>.</summary>
    public const string OwnershipKey = "ownership";

    /// <summary>The key of the row of <see cref="ReceivedKeys"/>.</summary>
    public const string ReceivedKey = "received";

    /// <summary>The key of the row with the greatest token of an applied revocation.</summary>
    public const string WatermarkKey = "lease-watermark";

    /// <summary>The key of the row with the greatest sub revision of a joined key.</summary>
    public const string JoinedKey = "joined";

    /// <summary>The prefix of the keys of pending revocations.</summary>
    public const string RevocationsBegin = "revocation/";

    /// <summary>The prefix of the keys of the parts of unfinished joins.</summary>
    public const string JoinPartsBegin = "join-part/";

    private const byte Version = 1;

    /// <summary>Returns the key of the row with a part of a join.</summary>
    public static string KeyOf(JoinPartCommand command) => $"{JoinPartsBegin}{command.Part.From:x8}/{command.First:x8}";

    /// <summary>Returns the key of a pending revocation's row.</summary>
    public static string KeyOf(PendingRevocation revocation) => $"{RevocationsBegin}{revocation.Lease:x16}/{revocation.Incarnation:x16}";

    public static ReadOnlyMemory<byte> Encode(Ownership ownership)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = Begin(output);
        writer.WriteByte((byte)ownership.Phase);
        writer.WriteInt64(ownership.ServedRevision);
        writer.WriteInt64(ownership.Adoptions);
        writer.WriteCount(ownership.HiddenRevisions.Length);
        foreach (var revision in ownership.HiddenRevisions)
        {
            writer.WriteInt64(revision);
        }

        writer.WriteCount(ownership.Copies.Length);
        foreach (var copy in ownership.Copies)
        {
            writer.WriteBytes(copy.Prefix);
            writer.WriteUInt64(copy.Partition);
            writer.WriteInt64(copy.Revision);
        }

        DelegationCodec.Write(ref writer, ownership.Delegations);
        writer.Flush();
        return output.WrittenMemory;
    }

    public static Ownership DecodeOwnership(ReadOnlyMemory<byte> row)
    {
        var reader = Begin(row);
        var phase = (PartitionPhase)reader.ReadByte();
        var served = reader.ReadInt64();
        var adoptions = reader.ReadInt64();
        var hidden = new long[reader.ReadCount()];
        for (var i = 0; i < hidden.Length; i++)
        {
            hidden[i] = reader.ReadInt64();
        }

        var copies = new PendingCopy[reader.ReadCount()];
        for (var i = 0; i < copies.Length; i++)
        {
            copies[i] = new PendingCopy(reader.ReadBytes().ToArray(), reader.ReadUInt32(), reader.ReadInt64());
        }

        var delegations = DelegationCodec.Read(ref reader);
        return End(reader, new Ownership
        {
            Phase = phase,
            ServedRevision = served,
            Adoptions = adoptions,
            HiddenRevisions = ImmutableArray.Create(hidden),
            Copies = ImmutableArray.Create(copies),
            Delegations = ImmutableArray.Create(delegations),
        });
    }

    public static ReadOnlyMemory<byte> Encode(ReceivedKeys received)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = Begin(output);
        writer.WriteInt64(received.Chunks);
        writer.WriteBytes(received.LastKey);
        writer.WriteInt64(received.LastRevision);
        writer.Flush();
        return output.WrittenMemory;
    }

    public static ReceivedKeys DecodeReceived(ReadOnlyMemory<byte> row)
    {
        var reader = Begin(row);
        var received = new ReceivedKeys(reader.ReadInt64(), reader.ReadBytes().ToArray(), reader.ReadInt64());
        return End(reader, received);
    }

    public static ReadOnlyMemory<byte> Encode(JoinPartCommand command)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = Begin(output);
        PartitionCommandCodec.WriteFields(ref writer, command);
        writer.Flush();
        return output.WrittenSpan.ToArray();
    }

    public static JoinPartCommand DecodeJoinPart(ReadOnlyMemory<byte> row)
    {
        var reader = Begin(row);
        var command = PartitionCommandCodec.ReadJoinPart(ref reader);
        return End(reader, command);
    }

    public static ReadOnlyMemory<byte> EncodeNumber(ulong number)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = Begin(output);
        writer.WriteUInt64(number);
        writer.Flush();
        return output.WrittenMemory;
    }

    public static ulong DecodeNumber(ReadOnlyMemory<byte> row)
    {
        var reader = Begin(row);
        var number = reader.ReadUInt64();
        return End(reader, number);
    }

    public static ReadOnlyMemory<byte> Encode(PendingRevocation revocation)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = Begin(output);
        writer.WriteFixed64((ulong)revocation.Lease);
        writer.WriteUInt64(revocation.Incarnation);
        writer.WriteUInt64(revocation.Token);
        writer.WriteCount(revocation.Partitions.Ids.Length);
        foreach (var partition in revocation.Partitions.Ids)
        {
            writer.WriteUInt64(partition);
        }

        writer.Flush();
        return output.WrittenMemory;
    }

    public static PendingRevocation DecodeRevocation(ReadOnlyMemory<byte> row)
    {
        var reader = Begin(row);
        var lease = (long)reader.ReadFixed64();
        var incarnation = reader.ReadUInt64();
        var token = reader.ReadUInt64();
        var partitions = new uint[reader.ReadCount()];
        for (var i = 0; i < partitions.Length; i++)
        {
            partitions[i] = reader.ReadUInt32();
        }

        return End(reader, new PendingRevocation(lease, incarnation, token, PartitionSet.Of(partitions)));
    }

    private static FieldWriter Begin(ArrayBufferWriter<byte> output)
    {
        var writer = new FieldWriter(output);
        writer.WriteByte(Version);
        return writer;
    }

    private static FieldReader Begin(ReadOnlyMemory<byte> row)
    {
        var reader = new FieldReader(row);
        var version = reader.ReadByte();
        return version == Version
            ? reader
            : throw new FormatException($"A row about the partition has version {version}; this program knows version {Version}.");
    }

    private static T End<T>(FieldReader reader, T value) =>
        reader.Remaining == 0 ? value : throw new FormatException("Bytes follow after the end of a row about the partition.");
}
