using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Net.Sockets;

namespace Coordination.Transport.Links;

/// <summary>The first bytes of a direct connection: its protocol, the cluster, and the calling and the intended member.</summary>
/// <param name="Purpose">What the connection carries.</param>
/// <param name="Cluster">The cluster.</param>
/// <param name="From">The calling member.</param>
/// <param name="To">The intended member.</param>
internal readonly record struct DirectGreeting(DirectPurpose Purpose, ClusterId Cluster, MemberId From, MemberId To)
{
    /// <summary>The size of a greeting.</summary>
    public const int Bytes = 28;

    /// <summary>The response of a member that accepts the connection.</summary>
    public const byte Accepted = 1;

    /// <summary>Gets the protocol, before the purpose. No HTTP request, TLS handshake or connection of a silo begins like that.</summary>
    private static ReadOnlySpan<byte> Protocol => [0xC0, (byte)'M', (byte)'S'];

    /// <summary>Returns whether the bytes that have arrived begin with the protocol, and leaves them unread.</summary>
    public static bool IsNext(PipeReader input)
    {
        if (!input.TryRead(out var read))
        {
            return false;
        }

        Span<byte> first = stackalloc byte[Protocol.Length + 1];
        var isNext = read.Buffer.Length >= first.Length;
        if (isNext)
        {
            read.Buffer.Slice(0, first.Length).CopyTo(first);
            isNext = IsProtocol(first);
        }

        input.AdvanceTo(read.Buffer.Start);
        return isNext;
    }

    /// <summary>Returns whether the received bytes begin with a complete greeting, and leaves them unread.</summary>
    public static bool IsNext(Socket socket)
    {
        Span<byte> first = stackalloc byte[Bytes];
        return socket.Available >= Bytes && socket.Receive(first, SocketFlags.Peek) == Bytes && IsProtocol(first);
    }

    /// <summary>Reads a greeting, and blocks the thread.</summary>
    /// <exception cref="IOException">The connection has ended, or begins with other bytes.</exception>
    public static DirectGreeting Read(Stream input)
    {
        Span<byte> first = stackalloc byte[Bytes];
        input.ReadExactly(first);
        return IsProtocol(first) ? Parse(first) : throw new IOException("The connection does not begin with a greeting.");
    }

    /// <summary>Reads a greeting, or returns null if the connection ended.</summary>
    public static async ValueTask<DirectGreeting?> ReadAsync(PipeReader input, CancellationToken cancellation)
    {
        var read = await input.ReadAtLeastAsync(Bytes, cancellation).ConfigureAwait(false);
        if (read.Buffer.Length < Bytes)
        {
            return null;
        }

        var greeting = Parse(read.Buffer.Slice(0, Bytes).ToArray());
        input.AdvanceTo(read.Buffer.GetPosition(Bytes));
        return greeting;
    }

    /// <summary>Returns the bytes of the greeting.</summary>
    public byte[] Encode()
    {
        var bytes = new byte[Bytes];
        Protocol.CopyTo(bytes);
        bytes[Protocol.Length] = (byte)Purpose;
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(4), Cluster.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(12), From.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(20), To.Value);
        return bytes;
    }

    private static bool IsProtocol(ReadOnlySpan<byte> first) =>
        first.StartsWith(Protocol) && Enum.IsDefined((DirectPurpose)first[Protocol.Length]);

    private static DirectGreeting Parse(ReadOnlySpan<byte> bytes) => new(
        (DirectPurpose)bytes[Protocol.Length],
        new ClusterId(BinaryPrimitives.ReadUInt64LittleEndian(bytes[4..])),
        new MemberId(BinaryPrimitives.ReadUInt64LittleEndian(bytes[12..])),
        new MemberId(BinaryPrimitives.ReadUInt64LittleEndian(bytes[20..])));
}
