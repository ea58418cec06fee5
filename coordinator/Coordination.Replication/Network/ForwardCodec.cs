using System.Buffers.Binary;
using Coordination.Transport.Forwarding;

namespace Coordination.Replication.Network;

/// <summary>The format of forwarded commands and their responses, a part of the peer protocol.</summary>
internal static class ForwardCodec
{
    /// <summary>The payload contains commands to propose.</summary>
    public const byte Commands = 1;

    /// <summary>The payload is a request for <see cref="IPartitionCalls"/>.</summary>
    public const byte Call = 4;

    /// <summary>The payload is the <see cref="Hosting.DiskState"/> of the sender.</summary>
    public const byte Disk = 5;

    /// <summary>The payload is a batch of leases to renew (<see cref="LeaseCodec"/>).</summary>
    public const byte Renewals = 6;

    /// <summary>The payload is the <see cref="Health.HealthReport"/> of the sender.</summary>
    public const byte HealthReport = 16;

    /// <summary>The payload is a <see cref="Space.DiskShortage"/> of the sender.</summary>
    public const byte DiskShortage = 17;

    /// <summary>The payload is the space that the sender's full disk has left for tombstones.</summary>
    public const byte DeletionRoom = 18;

    /// <summary>The payload is the space that clients' writes can still take on the sender's nearly full disk.</summary>
    public const byte UsableSpace = 19;

    /// <summary>The receiver does not know the kind of request, or the request is invalid.</summary>
    public const uint NotUnderstood = 1;

    /// <summary>The receiver is starting and does not accept requests yet.</summary>
    public const uint NotReady = 2;

    private const int AnswerBytes = 1 + (2 * sizeof(ulong)) + sizeof(int);

    public static byte[] Encode(IReadOnlyList<ReadOnlyMemory<byte>> commands)
    {
        var length = 0;
        for (var i = 0; i < commands.Count; i++)
        {
            length += sizeof(int) + commands[i].Length;
        }

        var bytes = GC.AllocateUninitializedArray<byte>(length);
        var rest = bytes.AsSpan();
        for (var i = 0; i < commands.Count; i++)
        {
            BinaryPrimitives.WriteInt32LittleEndian(rest, commands[i].Length);
            commands[i].Span.CopyTo(rest[sizeof(int)..]);
            rest = rest[(sizeof(int) + commands[i].Length)..];
        }

        return bytes;
    }

    /// <summary>Decodes forwarded commands as slices of the payload; null if the payload is invalid.</summary>
    public static IReadOnlyList<ReadOnlyMemory<byte>>? DecodeCommands(ReadOnlyMemory<byte> payload)
    {
        List<ReadOnlyMemory<byte>> commands = [];
        while (payload.Length >= sizeof(int))
        {
            var length = BinaryPrimitives.ReadInt32LittleEndian(payload.Span);
            payload = payload[sizeof(int)..];
            if (length < 0 || length > payload.Length)
            {
                return null;
            }

            commands.Add(payload[..length]);
            payload = payload[length..];
        }

        return payload.IsEmpty && commands.Count > 0 ? commands : null;
    }

    public static byte[] Encode(ForwardPosition answer)
    {
        var bytes = new byte[AnswerBytes];
        bytes[0] = (byte)answer.End;
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(1), answer.Index);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(1 + sizeof(ulong)), answer.Term);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(1 + (2 * sizeof(ulong))), answer.Count);
        return bytes;
    }

    /// <summary>Decodes a response. The outcome is unknown if it is invalid.</summary>
    /// <param name="result">The result of the forwarded request.</param>
    /// <param name="sent">The number of forwarded commands.</param>
    public static ForwardPosition DecodeAnswer(ForwardResult result, int sent)
    {
        if (result.Outcome == ForwardOutcome.NotSent)
        {
            return default;
        }

        var payload = result.Answer.Payload.Span;
        if (result.Outcome != ForwardOutcome.Answered || result.Answer.Failure != 0 || payload.Length != AnswerBytes)
        {
            return new ForwardPosition(ForwardEnd.Unknown);
        }

        var answer = new ForwardPosition(
            (ForwardEnd)payload[0], BinaryPrimitives.ReadUInt64LittleEndian(payload[1..]),
            BinaryPrimitives.ReadUInt64LittleEndian(payload[(1 + sizeof(ulong))..]),
            BinaryPrimitives.ReadInt32LittleEndian(payload[(1 + (2 * sizeof(ulong)))..]));
        return Enum.IsDefined(answer.End) && answer.Count >= 0 && answer.Count <= sent ? answer : new ForwardPosition(ForwardEnd.Unknown);
    }
}
