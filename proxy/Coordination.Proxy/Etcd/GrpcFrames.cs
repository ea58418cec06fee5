using System.Buffers.Binary;
using System.IO.Compression;

namespace Coordination.Proxy;

/// <summary>Messages of gRPC in a body: a byte that says whether the message is compressed, its length, and the message.</summary>
internal static class GrpcFrames
{
    public const int HeaderLength = 5;

    /// <summary>The largest message that is accepted, far above the limits of any store.</summary>
    private const int MessageMax = 256 * 1024 * 1024;

    /// <summary>Returns the length of the message that follows a header.</summary>
    /// <exception cref="InvalidDataException">It is too long.</exception>
    public static int ReadLength(ReadOnlySpan<byte> header) =>
        BinaryPrimitives.ReadUInt32BigEndian(header[1..]) is <= MessageMax and var length
            ? (int)length
            : throw new InvalidDataException("A message of gRPC is too long.");

    /// <summary>Changes a message. The result is not compressed.</summary>
    /// <param name="frame">The header and the message.</param>
    /// <param name="change">Returns the new message for the old one.</param>
    public static byte[] Change(ReadOnlySpan<byte> frame, Func<byte[], byte[]> change)
    {
        var isCompressed = frame[0] != 0;
        var message = change(isCompressed ? Decompress(frame[HeaderLength..]) : frame[HeaderLength..].ToArray());
        var changed = new byte[HeaderLength + message.Length];
        BinaryPrimitives.WriteUInt32BigEndian(changed.AsSpan(1), (uint)message.Length);
        message.CopyTo(changed, HeaderLength);
        return changed;
    }

    private static byte[] Decompress(ReadOnlySpan<byte> message)
    {
        using var compressed = new MemoryStream(message.ToArray());
        using var content = new GZipStream(compressed, CompressionMode.Decompress);
        using var result = new MemoryStream();
        content.CopyTo(result);
        return result.ToArray();
    }
}
