using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Requests;
using Coordination.Replication.Directories;
using Coordination.Serialization;
using Coordination.Silo.Partitions;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Partitions;
using Google.Protobuf;

namespace Coordination.Partitioning.Stores;

/// <summary>
/// The bytes of calls between members: of a request its kind and then the message; of an answer 0 and then the message, or the kind and the
/// text of a refusal. Part of the peer protocol.
/// </summary>
internal static class PartitionCallCodec
{
    /// <summary>The first byte of an answer that is no refusal. The numbers of <see cref="RefusalKind"/> are greater.</summary>
    private const byte Done = 0;

    private const int OutcomeBytes = sizeof(int) + sizeof(long);

    public static byte[] Encode(PartitionCallKind kind, IMessage message) => Encode((byte)kind, message);

    /// <summary>Encodes a request of a client.</summary>
    /// <param name="kind">The kind.</param>
    /// <param name="message">The message.</param>
    /// <param name="caller">The client's user; null while access control is disabled.</param>
    public static byte[] Encode(PartitionCallKind kind, IMessage message, CommandCaller? caller)
    {
        var call = Encode(kind, message);
        if (caller is null)
        {
            return call;
        }

        var output = new ArrayBufferWriter<byte>(call.Length + caller.User.Length + 16);
        var writer = new FieldWriter(output);
        writer.WriteByte((byte)PartitionCallKind.ForCaller);
        writer.WriteBytes(Encoding.UTF8.GetBytes(caller.User));
        writer.WriteUInt64(caller.Changes);
        writer.Flush();
        output.Write(call);
        return output.WrittenSpan.ToArray();
    }

    /// <summary>Decodes the caller of a request, and returns the rest, which is the request without its caller.</summary>
    /// <param name="payload">The bytes after the kind <see cref="PartitionCallKind.ForCaller"/>.</param>
    /// <param name="caller">The caller.</param>
    /// <exception cref="FormatException">The bytes are malformed, or contain no request.</exception>
    public static ReadOnlyMemory<byte> DecodeCaller(ReadOnlyMemory<byte> payload, out CommandCaller caller)
    {
        var reader = new FieldReader(payload);
        caller = new CommandCaller(Encoding.UTF8.GetString(reader.ReadBytes().Span), reader.ReadUInt64());
        return reader.Remaining > 0 ? payload[^reader.Remaining..] : throw new FormatException("A call has a caller and no request.");
    }

    public static byte[] Encode(PartitionCallKind kind, ReadOnlySpan<byte> payload) => [(byte)kind, .. payload];

    public static byte[] Answer(IMessage message) => Encode(Done, message);

    public static byte[] Answer(Refusal refusal) => [(byte)refusal.Kind, .. Encoding.UTF8.GetBytes(refusal.Text)];

    public static byte[] Answer(CommandOutcome outcome)
    {
        // Earlier releases accept no more bytes, but they never send the parts of a join.
        var bytes = new byte[1 + OutcomeBytes + (outcome.JoinedKeys == 0 ? 0 : sizeof(int))];
        bytes[0] = Done;
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(1), (int)outcome.Error);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(1 + sizeof(int)), outcome.Revision);
        BinaryPrimitives.TryWriteInt32LittleEndian(bytes.AsSpan(1 + OutcomeBytes), outcome.JoinedKeys);
        return bytes;
    }

    public static byte[] Answer(bool isTrue) => [Done, isTrue ? (byte)1 : (byte)0];

    public static byte[] Answer(MoveProgress progress)
    {
        var bytes = new byte[2 + sizeof(long) + progress.LastKey.Length];
        bytes[0] = Done;
        bytes[1] = (byte)progress.Phase;
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(2), progress.Chunk);
        progress.LastKey.CopyTo(bytes, 2 + sizeof(long));
        return bytes;
    }

    public static byte[] Answer(ReplicaReport report)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new FieldWriter(output);
        writer.WriteByte(Done);
        writer.WriteUInt64(report.Term);
        writer.WriteFixed64(report.Leader);
        writer.WriteUInt64(report.AppliedIndex);
        writer.WriteUInt64(report.CommittedIndex);
        writer.WriteBool(report.IsLearner);
        writer.WriteInt64(report.Revision);
        writer.WriteInt64(report.KeyCount);
        writer.WriteInt64(report.SizeBytes);
        if (report.IsStopping || report.VoterCount is not null)
        {
            writer.WriteBool(report.IsStopping);
        }

        if (report.VoterCount is { } voters)
        {
            writer.WriteInt64(voters);
            if (report.FreeMemoryBytes is { } free)
            {
                writer.WriteInt64(report.MemoryBytes);
                writer.WriteInt64(free);
            }
        }

        writer.Flush();
        return output.WrittenSpan.ToArray();
    }

    public static byte[] Answer(LogEnd end)
    {
        var bytes = new byte[1 + (2 * sizeof(ulong))];
        bytes[0] = Done;
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(1), end.Term);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(1 + sizeof(ulong)), end.Index);
        return bytes;
    }

    /// <summary>Encodes the space for a move.</summary>
    public static byte[] Answer(MoveSpace space)
    {
        var bytes = new byte[1 + (3 * sizeof(long))];
        bytes[0] = Done;
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(1), space.Bytes);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(1 + sizeof(long)), space.KeyBytes);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(1 + (2 * sizeof(long))), space.UsableBytes);
        return bytes;
    }

    public static byte[] Answer(LeadershipMove move) => [Done, (byte)move];

    /// <summary>Decodes the message of a response.</summary>
    /// <exception cref="RefusedException">The response is an error.</exception>
    /// <exception cref="InvalidProtocolBufferException">The message is malformed.</exception>
    /// <exception cref="FormatException">The response is empty.</exception>
    public static T Decode<T>(ReadOnlyMemory<byte> answer, MessageParser<T> parser)
        where T : IMessage<T> => parser.ParseFrom(PayloadOf(answer));

    /// <summary>Decodes the outcome of a command.</summary>
    /// <exception cref="RefusedException">The command was not applied, or its outcome is unknown.</exception>
    /// <exception cref="FormatException">The response is malformed.</exception>
    public static CommandOutcome DecodeOutcome(ReadOnlyMemory<byte> answer)
    {
        var payload = PayloadOf(answer);
        var hasKeys = payload.Length == OutcomeBytes + sizeof(int);
        var error = hasKeys || payload.Length == OutcomeBytes
            ? (ApplyError)BinaryPrimitives.ReadInt32LittleEndian(payload)
            : (ApplyError)(-1);
        return Enum.IsDefined(error)
            ? new CommandOutcome(error, BinaryPrimitives.ReadInt64LittleEndian(payload[sizeof(int)..]))
            {
                JoinedKeys = hasKeys ? BinaryPrimitives.ReadInt32LittleEndian(payload[OutcomeBytes..]) : 0,
            }
            : throw new FormatException("The answer of a member to a command makes no sense.");
    }

    /// <summary>How far a partition is with taking over its keys.</summary>
    /// <inheritdoc cref="DecodeOutcome" path="/exception"/>
    public static MoveProgress DecodeProgress(ReadOnlyMemory<byte> answer)
    {
        var payload = PayloadOf(answer);
        return payload.Length > sizeof(long) && Enum.IsDefined((PartitionPhase)payload[0])
            ? new MoveProgress(
                (PartitionPhase)payload[0], BinaryPrimitives.ReadInt64LittleEndian(payload[1..]), payload[(1 + sizeof(long))..].ToArray())
            : throw new FormatException("The answer of a member about the keys that a partition takes over makes no sense.");
    }

    /// <summary>Decodes the status of a replica.</summary>
    /// <inheritdoc cref="DecodeOutcome" path="/exception"/>
    public static ReplicaReport DecodeReport(ReadOnlyMemory<byte> answer)
    {
        var reader = new FieldReader(PayloadOf(answer).ToArray());
        var report = new ReplicaReport(
            reader.ReadUInt64(), reader.ReadFixed64(), reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadBool());

        // Earlier releases do not send the rest, and ignore it.
        return reader.Remaining == 0
            ? report
            : report with
            {
                Revision = reader.ReadInt64(),
                KeyCount = reader.ReadInt64(),
                SizeBytes = reader.ReadInt64(),
                IsStopping = reader.Remaining > 0 && reader.ReadBool(),
                VoterCount = reader.Remaining > 0 ? (int)reader.ReadInt64() : null,
                MemoryBytes = reader.Remaining > 0 ? reader.ReadInt64() : 0,
                FreeMemoryBytes = reader.Remaining > 0 ? reader.ReadInt64() : null,
            };
    }

    /// <summary>Decodes a yes or a no.</summary>
    /// <inheritdoc cref="DecodeOutcome" path="/exception"/>
    public static bool DecodeBool(ReadOnlyMemory<byte> answer) => PayloadOf(answer) is [0 or 1] and [var value]
        ? value == 1
        : throw new FormatException("The response of a member is neither yes nor no.");

    /// <summary>Decodes the last entry of a log.</summary>
    /// <inheritdoc cref="DecodeOutcome" path="/exception"/>
    public static LogEnd DecodeLogEnd(ReadOnlyMemory<byte> answer)
    {
        var payload = PayloadOf(answer);
        return payload.Length == 2 * sizeof(ulong)
            ? new LogEnd(
                BinaryPrimitives.ReadUInt64LittleEndian(payload), BinaryPrimitives.ReadUInt64LittleEndian(payload[sizeof(ulong)..]))
            : throw new FormatException("The response of a member about the end of a log is malformed.");
    }

    /// <summary>Decodes the space for a move.</summary>
    /// <inheritdoc cref="DecodeOutcome" path="/exception"/>
    public static MoveSpace DecodeMoveSpace(ReadOnlyMemory<byte> answer)
    {
        var payload = PayloadOf(answer);
        return payload.Length == 3 * sizeof(long)
            ? new MoveSpace(
                BinaryPrimitives.ReadInt64LittleEndian(payload), BinaryPrimitives.ReadInt64LittleEndian(payload[sizeof(long)..]),
                BinaryPrimitives.ReadInt64LittleEndian(payload[(2 * sizeof(long))..]))
            : throw new FormatException("The response of a member about its disk space is malformed.");
    }

    /// <summary>Decodes the result of a transfer of leadership.</summary>
    /// <inheritdoc cref="DecodeOutcome" path="/exception"/>
    public static LeadershipMove DecodeMove(ReadOnlyMemory<byte> answer) =>
        PayloadOf(answer) is [var move] && Enum.IsDefined((LeadershipMove)move)
            ? (LeadershipMove)move
            : throw new FormatException("The response of a member to a transfer of leadership is malformed.");

    /// <summary>Returns whether an answer is a refusal, or empty.</summary>
    public static bool IsRefusal(ReadOnlyMemory<byte> answer) => answer.Span is not [Done, ..];

    private static byte[] Encode(byte first, IMessage message)
    {
        var bytes = new byte[1 + message.CalculateSize()];
        bytes[0] = first;
        message.WriteTo(bytes.AsSpan(1));
        return bytes;
    }

    private static ReadOnlySpan<byte> PayloadOf(ReadOnlyMemory<byte> answer)
    {
        if (answer.IsEmpty)
        {
            throw new FormatException("The answer of a member is empty.");
        }

        return answer.Span[0] == Done
            ? answer.Span[1..]
            : throw new RefusedException(new Refusal((RefusalKind)answer.Span[0], Encoding.UTF8.GetString(answer.Span[1..])));
    }
}
