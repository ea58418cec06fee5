using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Coordination.Silo.Contracts;
using Orleans.Runtime;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;

namespace Coordination.Silo.Gateway;

/// <summary>
/// Checks what a client sends to the gateway, before Orleans reads it. Orleans trusts its clients: they can call every grain and every
/// internal service, under any sender's name, and have the gateway connect to any address.
/// </summary>
/// <remarks>
/// A connection begins with a preamble, after its length in four bytes. Each message then has the lengths of its header and its body in
/// four bytes each. A header begins with flags (4 bytes), an id (8), type and key of the sender, those of the target, and the silos of
/// both. Orleans keeps this format so that its releases can be mixed.
/// </remarks>
/// <param name="gateway">The address of a server's gateway; null for that of an application, where only senders are checked.</param>
/// <param name="messageBytesMax">The size limit of a message body.</param>
internal sealed class ClientMessages(SiloAddress? gateway, int messageBytesMax)
{
    private const int LengthBytes = sizeof(int);
    private const int PreambleBytesMax = 1024;
    private const uint HasCacheUpdates = 1 << 7;
    private const int DirectionShift = 16;
    private const uint Request = 1;
    private const uint Response = 2;
    private const uint OneWay = 3;

    private readonly byte[]? _gateway = gateway is null ? null : Encode(gateway);

    /// <summary>Gets the key prefix of the client that Orleans hosts inside each silo.</summary>
    public static ReadOnlySpan<byte> HostedClient => "hosted-"u8;

    public int HeaderBytesMax { get; init; } = 16 * 1024;

    /// <summary>Gets Orleans' cluster id, which is in the preamble and can contain <see cref="HostedClient"/>.</summary>
    public string ClusterId { get; init; } = string.Empty;

    /// <summary>Copies the preamble, and removes it from the input. Returns false if it is incomplete.</summary>
    /// <exception cref="InvalidDataException">It is not allowed.</exception>
    public bool TryCopyPreamble(ref ReadOnlySequence<byte> input, IBufferWriter<byte> output)
    {
        var reader = new SequenceReader<byte>(input);
        if (!reader.TryReadLittleEndian(out int length))
        {
            return false;
        }

        Require((uint)length <= PreambleBytesMax, "it did not begin as an Orleans client");
        if (reader.Remaining < length)
        {
            return false;
        }

        var preamble = input.Slice(0, LengthBytes + length).ToArray();
        var inClusterId = Encoding.UTF8.GetBytes(ClusterId).AsSpan().Count(HostedClient);
        Require(preamble.AsSpan().Count(HostedClient) <= inClusterId, "it has the name of a silo");
        output.Write(preamble);
        input = input.Slice(preamble.Length);
        return true;
    }

    /// <summary>Copies the next message, and removes it from the input. Returns false if it is incomplete.</summary>
    /// <exception cref="InvalidDataException">It is not allowed.</exception>
    public bool TryCopy(ref ReadOnlySequence<byte> input, IBufferWriter<byte> output)
    {
        var reader = new SequenceReader<byte>(input);
        if (!reader.TryReadLittleEndian(out int headerBytes) || !reader.TryReadLittleEndian(out int bodyBytes))
        {
            return false;
        }

        Require((uint)headerBytes <= HeaderBytesMax, "a message has too long a header");
        Require(
            (uint)bodyBytes <= messageBytesMax,
            _gateway is null ? "a message is above MaxMessageBodySize" : "a message is far above --max-request-bytes");
        if (reader.Remaining < (long)headerBytes + bodyBytes)
        {
            return false;
        }

        var header = input.Slice(reader.Position, headerBytes);
        var body = input.Slice(header.End, bodyBytes);
        CopyHeader(header.IsSingleSegment ? header.FirstSpan : header.ToArray(), bodyBytes, output);
        foreach (var segment in body)
        {
            output.Write(segment.Span);
        }

        input = input.Slice(body.End);
        return true;
    }

    private static void Require(bool isMet, string problem)
    {
        if (!isMet)
        {
            throw new InvalidDataException(problem);
        }
    }

    private static byte[] Encode(SiloAddress silo)
    {
        var address = new ArrayBufferWriter<byte>();
        var inner = Writer.Create(address, null!);
        inner.WriteInt32(silo.GetConsistentHashCode());
        IPAddressCodec.WriteRaw(ref inner, silo.Endpoint.Address);
        inner.WriteVarUInt32((uint)silo.Endpoint.Port);
        inner.WriteInt32(silo.Generation);
        inner.Commit();

        var field = new ArrayBufferWriter<byte>();
        var outer = Writer.Create(field, null!);
        outer.WriteVarUInt32((uint)address.WrittenCount);
        outer.Write(address.WrittenSpan);
        outer.Commit();
        return field.WrittenSpan.ToArray();
    }

    /// <summary>Reads a length-prefixed field. A name has a hash code between its length and its bytes.</summary>
    private static ReadOnlySpan<byte> ReadField(ReadOnlySpan<byte> header, ref int position, bool isName)
    {
        Require(position < header.Length, "a header is incomplete");
        var lengthBytes = int.TrailingZeroCount(header[position] | 0x100) + 1;
        Require(lengthBytes <= 3 && position + lengthBytes <= header.Length, "a header is incomplete");

        // The number of zero bits at the end of the first byte is the number of further bytes.
        var length = 0;
        for (var i = 0; i < lengthBytes; i++)
        {
            length |= header[position + i] << (8 * i);
        }

        length >>= lengthBytes;
        var start = position + lengthBytes + (isName && length > 0 ? sizeof(int) : 0);
        position = start + length;
        Require(position <= header.Length, "a header is incomplete");
        return header[start..position];
    }

    private static void WriteLengths(IBufferWriter<byte> output, int headerBytes, int bodyBytes)
    {
        var lengths = output.GetSpan(2 * LengthBytes);
        BinaryPrimitives.WriteInt32LittleEndian(lengths, headerBytes);
        BinaryPrimitives.WriteInt32LittleEndian(lengths[LengthBytes..], bodyBytes);
        output.Advance(2 * LengthBytes);
    }

    private void CopyHeader(ReadOnlySpan<byte> header, int bodyBytes, IBufferWriter<byte> output)
    {
        var position = sizeof(uint) + sizeof(long);
        var isFromClient = ReadField(header, ref position, isName: true).SequenceEqual("sys.client"u8)
            && !ReadField(header, ref position, isName: true).StartsWith(HostedClient);
        var flags = BinaryPrimitives.ReadUInt32LittleEndian(header);
        if (_gateway is null)
        {
            Require(isFromClient || ((flags >> DirectionShift) & 0xF) == Response, "it called in the name of a silo or a grain");
            WriteLengths(output, header.Length, bodyBytes);
            output.Write(header);
            return;
        }

        Require(
            isFromClient && ((flags >> DirectionShift) & 0xF) is Request or OneWay && (flags & HasCacheUpdates) == 0,
            "a message is not the call of a client");

        // Clients ask the gateway for the types of grains when they connect.
        var target = ReadField(header, ref position, isName: true);
        Require(
            Ascii.Equals(target, StoreGrains.ReplicaType) || Ascii.Equals(target, StoreGrains.LayoutType)
                || target.SequenceEqual("sys.svc.manifest"u8),
            "it called a grain that does not belong to the store");
        ReadField(header, ref position, isName: true);
        ReadField(header, ref position, isName: false);

        // Replace the target silo with this gateway, so that a client cannot make the silo connect to another address.
        var before = header[..position];
        ReadField(header, ref position, isName: false);
        var after = header[position..];
        WriteLengths(output, before.Length + _gateway.Length + after.Length, bodyBytes);
        output.Write(before);
        output.Write(_gateway);
        output.Write(after);
    }
}
