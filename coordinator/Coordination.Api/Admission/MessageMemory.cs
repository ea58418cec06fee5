using System.Buffers;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Coordination.Api.Admission;

/// <summary>Reserves the memory of a request before it is parsed. A field of two bytes can become an object of a hundred.</summary>
internal static class MessageMemory
{
    /// <summary>The memory of a parsed field, and of what the services make of it.</summary>
    public const long FieldBytes = 160;

    /// <summary>What an operation of a transaction takes beyond its fields: its copy from the log, its result and its response.</summary>
    private const long OperationBytes = 640;

    /// <summary>Shorter messages are a part of their call, so they still pass when large ones have used up their memory.</summary>
    private const int ExaminedBytesMin = 2048;

    /// <summary>Transactions are examined from this length, because an operation needs only four bytes.</summary>
    private const int ExaminedTxnBytesMin = 64;

    /// <summary>The parser rejects messages that are nested more deeply.</summary>
    private const int DepthMax = 100;

    /// <summary>A packed number of one byte, in a list that grows by doubling.</summary>
    private const int NumberBytes = 24;

    /// <summary>A key becomes both ends of a range, in the operation, the command, the log entry and their buffers.</summary>
    private const int RangeKeyCopies = 16;

    /// <summary>The pooled buffers that .NET takes for each character when it escapes a long text for JSON.</summary>
    private const int EscapingBytes = 96;

    /// <summary>Returns the memory of a request's text.</summary>
    /// <param name="length">Its length in bytes.</param>
    /// <param name="isEscaped">Whether it can become a part of stored JSON, unlike the content of a message or a document.</param>
    public static long SizeOfText(long length, bool isEscaped) =>
        (length * HttpCallMemory.RecipeCopies) + (isEscaped ? Math.Max(0, length - ClientMemory.LargeBytesMin) * EscapingBytes : 0);

    /// <exception cref="Grpc.Core.RpcException">The memory is not available.</exception>
    public static void Reserve<T>(CallMemory? call, MessageParser<T> parser, in ReadOnlySequence<byte> message)
        where T : IMessage<T>
    {
        try
        {
            if (message.Length >= ExaminedBytesMin)
            {
                call?.HoldRequest(Estimate(message, parser.ParseFrom(ByteString.Empty).Descriptor, DepthMax));
            }
            else if (message.Length >= ExaminedTxnBytesMin && (typeof(T) == typeof(TxnRequest) || typeof(T) == typeof(WriteBatchRequest)))
            {
                var type = typeof(T) == typeof(TxnRequest) ? TxnRequest.Descriptor : WriteBatchRequest.Descriptor;
                call?.HoldSmallRequest(Estimate(message, type, DepthMax));
            }
        }
        catch (RefusedException refused)
        {
            throw EtcdErrors.Refuse(refused.Refusal);
        }
    }

    /// <summary>Adds up the fields. It accepts malformed bytes, which the parser then rejects.</summary>
    private static long Estimate(in ReadOnlySequence<byte> message, MessageDescriptor type, int depth)
    {
        var reader = new SequenceReader<byte>(message);
        var bytes = type.ClrType == typeof(RequestOp) ? OperationBytes : 0;
        while (depth >= 0 && !reader.End)
        {
            var tag = (uint)ReadVarint(ref reader);
            var wireType = WireFormat.GetTagWireType(tag);
            var number = wireType is WireFormat.WireType.Varint or WireFormat.WireType.LengthDelimited ? ReadVarint(ref reader) : 0;
            var length = Math.Min(reader.Remaining, wireType switch
            {
                WireFormat.WireType.LengthDelimited => (uint)number,
                WireFormat.WireType.Fixed32 => sizeof(int),
                WireFormat.WireType.Fixed64 => sizeof(long),
                _ => 0L,
            });
            bytes += FieldBytes + type.FindFieldByNumber(WireFormat.GetTagFieldNumber(tag)) switch
            {
                { FieldType: FieldType.Message } field => Estimate(reader.UnreadSequence.Slice(0, length), field.MessageType, depth - 1),
                { FieldType: FieldType.String } field => SizeOfText(length, isEscaped: field.Name != "text"),
                { FieldType: not FieldType.Bytes } => length * NumberBytes,
                { Name: not ("value" or "body") } when type.Name != "PutRequest" => length * RangeKeyCopies,
                _ => length * CallMemory.BufferedCopies,
            };
            reader.Advance(length);
        }

        return bytes;
    }

    private static ulong ReadVarint(ref SequenceReader<byte> reader)
    {
        var value = 0UL;
        for (var shift = 0; reader.TryRead(out var next); shift += 7)
        {
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                break;
            }
        }

        return value;
    }
}
