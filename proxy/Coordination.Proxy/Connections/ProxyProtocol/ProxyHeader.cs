using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Coordination.Proxy;

/// <summary>
/// The header of HAProxy's PROXY protocol. A load balancer sends it at the beginning of a connection, as a line of text (version 1) or in
/// binary form (version 2).
/// </summary>
/// <param name="Source">The address of the client.</param>
/// <param name="Destination">The address that the client connected to.</param>
internal sealed record ProxyHeader(IPEndPoint Source, IPEndPoint Destination)
{
    /// <summary>The maximum length of version 1, including the line end.</summary>
    private const int LineBytesMax = 107;

    /// <summary>The length of version 2 before the addresses: signature, command, family and length.</summary>
    private const int FixedBytes = 16;

    private const byte LocalCommand = 0x20;
    private const byte ProxyCommand = 0x21;
    private const byte Tcp4 = 0x11;
    private const byte Tcp6 = 0x21;
    private const byte TlsField = 0x20;

    /// <summary>Gets a value that indicates whether the load balancer reports that the client uses TLS.</summary>
    public bool HasTls { get; init; }

    private static ReadOnlySpan<byte> TextSignature => "PROXY "u8;

    private static ReadOnlySpan<byte> BinarySignature => "\r\n\r\n\0\r\nQUIT\n"u8;

    /// <summary>Reads a header of either version, and no byte after it.</summary>
    /// <returns>Null if the header has no TCP addresses, as in the health checks of a load balancer.</returns>
    /// <exception cref="InvalidDataException">The data are not a valid header.</exception>
    /// <exception cref="EndOfStreamException">The stream ended before the first byte.</exception>
    public static async Task<ProxyHeader?> ReadAsync(Stream stream, CancellationToken cancellationToken)
    {
        var buffer = new byte[LineBytesMax];
        await stream.ReadExactlyAsync(buffer.AsMemory(0, 1), cancellationToken);
        try
        {
            return buffer[0] == BinarySignature[0]
                ? await ReadBinaryAsync(stream, buffer, cancellationToken)
                : await ReadTextAsync(stream, buffer, cancellationToken);
        }
        catch (EndOfStreamException)
        {
            throw new InvalidDataException("its PROXY header is incomplete");
        }
    }

    /// <summary>Returns the bytes of the header in version 1 or 2.</summary>
    public byte[] Write(int version)
    {
        // Both addresses must have the same family. A socket for IPv6 reports IPv4 addresses in their mapped form.
        var isIPv4 = IsIPv4(Source.Address) && IsIPv4(Destination.Address);
        byte[] BytesOf(IPEndPoint end) => (isIPv4 ? end.Address.MapToIPv4() : end.Address.MapToIPv6()).GetAddressBytes();
        var (source, destination) = (BytesOf(Source), BytesOf(Destination));
        if (version == 1)
        {
            return Encoding.ASCII.GetBytes(string.Create(
                CultureInfo.InvariantCulture,
                $"PROXY TCP{(isIPv4 ? 4 : 6)} {TextOf(source)} {TextOf(destination)} {Source.Port} {Destination.Port}\r\n"));
        }

        byte[] addresses = [.. source, .. destination, .. BigEndian(Source.Port), .. BigEndian(Destination.Port)];
        return [.. BinarySignature, ProxyCommand, isIPv4 ? Tcp4 : Tcp6, .. BigEndian(addresses.Length), .. addresses];
    }

    private static async Task<ProxyHeader?> ReadTextAsync(Stream stream, byte[] buffer, CancellationToken cancellationToken)
    {
        // The line has no length field, so single bytes are read to leave the client's data in the stream.
        for (var length = 1; length <= TextSignature.Length || buffer[length - 1] != '\n'; length++)
        {
            if (length <= TextSignature.Length && buffer[length - 1] != TextSignature[length - 1])
            {
                throw Missing();
            }

            if (length == LineBytesMax)
            {
                throw Invalid();
            }

            await stream.ReadExactlyAsync(buffer.AsMemory(length, 1), cancellationToken);
        }

        var line = Encoding.Latin1.GetString(buffer, 0, Array.IndexOf(buffer, (byte)'\n'));
        return (line.EndsWith('\r') ? line[..^1].Split(' ') : []) switch
        {
            [_, "UNKNOWN", ..] => null,
            [_, var protocol and ("TCP4" or "TCP6"), var source, var destination, var sourcePort, var destinationPort] =>
                new ProxyHeader(ParseEndPoint(protocol, source, sourcePort), ParseEndPoint(protocol, destination, destinationPort)),
            _ => throw Invalid(),
        };
    }

    private static IPEndPoint ParseEndPoint(string protocol, string host, string port)
    {
        // .NET also parses forms that the protocol forbids, such as 010.1, [::1]:80 and fe80::1%eth0.
        var isValid = IPAddress.TryParse(host, out var address) && (address.AddressFamily == AddressFamily.InterNetwork
            ? protocol == "TCP4" && address.ToString() == host
            : protocol == "TCP6" && !host.AsSpan().ContainsAny('[', '%'));
        return isValid && ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? new IPEndPoint(address!, number)
            : throw Invalid();
    }

    private static async Task<ProxyHeader?> ReadBinaryAsync(Stream stream, byte[] buffer, CancellationToken cancellationToken)
    {
        await stream.ReadExactlyAsync(buffer.AsMemory(1, FixedBytes - 1), cancellationToken);
        if (!buffer.AsSpan().StartsWith(BinarySignature))
        {
            throw Missing();
        }

        var (command, family) = (buffer[BinarySignature.Length], buffer[BinarySignature.Length + 1]);
        if (command is not (LocalCommand or ProxyCommand))
        {
            throw Invalid();
        }

        // Optional fields can follow the addresses.
        var body = new byte[BinaryPrimitives.ReadUInt16BigEndian(buffer.AsSpan(FixedBytes - sizeof(ushort)))];
        await stream.ReadExactlyAsync(body, cancellationToken);
        return command == ProxyCommand && family is (Tcp4 or Tcp6) ? ParseAddresses(body, size: family == Tcp4 ? 4 : 16) : null;
    }

    private static ProxyHeader ParseAddresses(ReadOnlySpan<byte> body, int size)
    {
        if (body.Length < 2 * (size + sizeof(ushort)))
        {
            throw Invalid();
        }

        var ports = body[(2 * size)..];
        return new ProxyHeader(
            new IPEndPoint(new IPAddress(body[..size]), BinaryPrimitives.ReadUInt16BigEndian(ports)),
            new IPEndPoint(new IPAddress(body.Slice(size, size)), BinaryPrimitives.ReadUInt16BigEndian(ports[sizeof(ushort)..])))
        {
            HasTls = ReportsTls(ports[(2 * sizeof(ushort))..]),
        };
    }

    /// <summary>Each optional field has a type, a length of two bytes, and a value. The first bit of PP2_TYPE_SSL means TLS.</summary>
    private static bool ReportsTls(ReadOnlySpan<byte> fields)
    {
        while (fields is [var type, var high, var low, .. var rest] && ((high << 8) | low) is var length && length <= rest.Length)
        {
            if (type == TlsField)
            {
                return length > 0 && (rest[0] & 1) != 0;
            }

            fields = rest[length..];
        }

        return false;
    }

    private static bool IsIPv4(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork || address.IsIPv4MappedToIPv6;

    /// <summary>Formats an address without a scope, which the protocol does not allow.</summary>
    private static string TextOf(byte[] address) => new IPAddress(address).ToString();

    private static byte[] BigEndian(int number) => [(byte)(number >> 8), (byte)number];

    private static InvalidDataException Missing() => new("it does not begin with a PROXY header");

    private static InvalidDataException Invalid() => new("its PROXY header is invalid");
}
