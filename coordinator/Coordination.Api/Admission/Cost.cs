using System.Buffers;
using Coordination.Partitioning.Memory;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.StateMachine.Mvcc.Index;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Coordination.Api.Admission;

/// <summary>Estimates the memory of what clients open and send, for all entrances. Its functions are pure.</summary>
internal static class Cost
{
    public const int CallBytes = 10 << 10;

    /// <summary>The memory of an HTTP/2 stream without a call.</summary>
    public const int SpareStreamBytes = 6 << 10;

    /// <summary>The memory of a call that waits, without its watches.</summary>
    public const int WaitBytes = 8 << 10;

    /// <summary>The memory of a recipe that waits, with its watch. A watch that was refused later would let the recipe hang.</summary>
    public const int RecipeWaitBytes = 48 << 10;

    /// <summary>The memory of a watch stream with a feed, and with a part of a response in the connection.</summary>
    public const int WatchStreamBytes = 20 << 10;

    /// <summary>The copies of a value that a recipe decodes to text, and encodes again.</summary>
    public const int RecipeCopies = 8;

    /// <summary>A shorter message is included in <see cref="CallBytes"/>.</summary>
    public const int CountedBytesMin = 512;

    /// <summary>The memory of a parsed field, and of what the services make of it.</summary>
    public const long FieldBytes = 160;

    private const int StreamBytes = 12 << 10;

    /// <summary>The memory for ordinary headers, which is part of <see cref="StreamBytes"/>.</summary>
    private const int IncludedHeaderBytes = 2 << 10;

    /// <summary>The memory of a watch in one partition, without its keys.</summary>
    private const int WatchBytes = 1536;

    /// <summary>The memory of a key in a copy of a prefix, and in the tables of its readers.</summary>
    private const int CopiedKeyBytes = 640;

    /// <summary>A value, and its base64 in a buffer that grows by doubling.</summary>
    private const int GatewayCopies = 5;

    /// <summary>More than its copies, so that such writes do not reach the log's limit, which also refuses those of locks.</summary>
    private const int SmallRequestCopies = 6;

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

    /// <summary>Returns how many times a loaded value is in memory until it is sent.</summary>
    public static int CopiesOf(Payload payload, Entrance entrance) => (payload, entrance) switch
    {
        (Payload.Text or Payload.StoredText, _) => RecipeCopies,
        (Payload.Range, Entrance.Unary) => 1,
        (_, Entrance.Unary or Entrance.Local) => 2,
        (_, Entrance.Http) => GatewayCopies,
        _ => CallMemory.BufferedCopies,
    };

    /// <summary>Returns the memory of a call that can stay open.</summary>
    public static int OfStream(IHeaderDictionary? headers)
    {
        var length = headers?.Sum(static header => header.Key.Length + header.Value.Sum(static value => value?.Length ?? 0)) ?? 0;
        return StreamBytes + Math.Max(0, (sizeof(char) * length) - IncludedHeaderBytes);
    }

    /// <summary>Returns the memory of a watch. Each additional partition may need a feed.</summary>
    public static long OfWatch(KeyRange range, int partitions) =>
        WatchBytes + (2L * (range.Start.Length + (range.End?.Length ?? 0))) + (Math.Max(0, partitions - 1) * 4L * WatchBytes);

    /// <summary>Returns the memory of a key in a copy: its bytes, their text, and the objects for the fields of its value.</summary>
    public static long OfCopy(Client.KeyValue key) =>
        CopiedKeyBytes + (3L * (key.Key.Bytes.Length + key.Value.Bytes.Length)) + OfFields(key.Value.Bytes.Span);

    /// <summary>Returns the memory of the objects that parsing makes of JSON, and of escapes when it is written again.</summary>
    public static long OfFields(ReadOnlySpan<byte> json) => 48L * json.CountAny(",:<>&'+`"u8);

    /// <summary>Returns the memory of a request's text.</summary>
    /// <param name="length">Its length in bytes.</param>
    /// <param name="isEscaped">Whether it can become a part of stored JSON, unlike the content of a message or a document.</param>
    public static long OfText(long length, bool isEscaped) =>
        (length * RecipeCopies) + (isEscaped ? Math.Max(0, length - ClientMemory.LargeBytesMin) * EscapingBytes : 0);

    /// <summary>Returns the memory of a request before it is parsed. A field of two bytes can become an object of a hundred.</summary>
    /// <returns>The part that belongs to the call, and the part that counts as data.</returns>
    public static (long Call, long Data) OfMessage<T>(MessageParser<T> parser, in ReadOnlySequence<byte> message, bool isUnary)
        where T : IMessage<T>
    {
        var length = message.Length;
        var call = isUnary && length is >= CountedBytesMin and < ClientMemory.LargeBytesMin / CallMemory.BufferedCopies
            ? length * SmallRequestCopies
            : 0;
        if (length >= ExaminedBytesMin)
        {
            return (call, Estimate(message, parser.ParseFrom(ByteString.Empty).Descriptor, DepthMax));
        }

        if (length >= ExaminedTxnBytesMin && (typeof(T) == typeof(TxnRequest) || typeof(T) == typeof(WriteBatchRequest)))
        {
            call += Estimate(message, typeof(T) == typeof(TxnRequest) ? TxnRequest.Descriptor : WriteBatchRequest.Descriptor, DepthMax);
        }

        return (call, 0);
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
                { FieldType: FieldType.String } field => OfText(length, isEscaped: field.Name != "text"),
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
