using System.Buffers.Binary;

namespace Coordination.Api.Watching;

/// <summary>Writes protobuf fields to a buffer that is large enough. Fields with default values are omitted.</summary>
internal ref struct FieldBuffer(Span<byte> room)
{
    /// <summary>The length of the prefix of a gRPC message.</summary>
    public const int PrefixBytes = GrpcPrefix.Bytes;

    private const int WireTypeBits = 3;
    private const int LengthDelimited = 2;

    private readonly Span<byte> _room = room;

    /// <summary>Gets the number of written bytes.</summary>
    public int Length { get; private set; }

    /// <summary>Writes a 64-bit integer. Negative ones need ten bytes.</summary>
    public void Write(int field, long value) => Write(field, (ulong)value);

    /// <summary>Writes an unsigned 64-bit integer.</summary>
    public void Write(int field, ulong value)
    {
        if (value != 0)
        {
            WriteVarint((ulong)field << WireTypeBits);
            WriteVarint(value);
        }
    }

    /// <summary>Writes a boolean.</summary>
    public void Write(int field, bool value) => Write(field, value ? 1UL : 0UL);

    /// <summary>Writes bytes or text.</summary>
    public void Write(int field, scoped ReadOnlySpan<byte> content)
    {
        if (!content.IsEmpty)
        {
            WriteHead(field, content.Length);
            WriteRaw(content);
        }
    }

    /// <summary>Writes the tag and the length of a field whose content follows.</summary>
    public void WriteHead(int field, int length)
    {
        WriteVarint(((ulong)field << WireTypeBits) | LengthDelimited);
        WriteVarint((ulong)length);
    }

    /// <summary>Writes encoded fields.</summary>
    public void WriteRaw(scoped ReadOnlySpan<byte> fields)
    {
        fields.CopyTo(_room[Length..]);
        Length += fields.Length;
    }

    /// <summary>Reserves space for the prefix of a gRPC message.</summary>
    public void SkipPrefix() => Length += GrpcPrefix.Bytes;

    /// <summary>Writes the prefix at the start of the buffer.</summary>
    public readonly void SetPrefix(int messageBytes) => GrpcPrefix.Write(_room, messageBytes);

    private void WriteVarint(ulong value)
    {
        while (value >= 0x80)
        {
            _room[Length++] = (byte)(value | 0x80);
            value >>= 7;
        }

        _room[Length++] = (byte)value;
    }

    /// <summary>The prefix of a gRPC message: a flag for compression, and the length.</summary>
    private static class GrpcPrefix
    {
        public const int Bytes = 5;

        public static void Write(Span<byte> room, int messageBytes)
        {
            room[0] = 0;
            BinaryPrimitives.WriteInt32BigEndian(room[1..], messageBytes);
        }
    }
}
