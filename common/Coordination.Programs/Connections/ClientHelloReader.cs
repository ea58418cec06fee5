using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;

namespace Coordination.Programs;

/// <summary>Reads the first message of a TLS handshake (RFC 8446, section 4.1.2), without consuming it.</summary>
internal static class ClientHelloReader
{
    private const int RecordHeaderSize = 5;
    private const int RecordMax = 16 * 1024;

    /// <summary>The type and length of the message, the version and the random number.</summary>
    private const int FixedSize = 4 + 2 + 32;

    /// <summary>Returns the content of the first record. It is empty or incomplete if the client sends something else.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled first.</exception>
    public static async ValueTask<byte[]> PeekAsync(PipeReader input, CancellationToken cancellationToken)
    {
        var result = await input.ReadAtLeastAsync(RecordHeaderSize, cancellationToken);
        var length = result.Buffer.Length < RecordHeaderSize ? 0 : ReadLength(result.Buffer);
        input.AdvanceTo(result.Buffer.Start);
        if (length is 0 or > RecordMax)
        {
            return [];
        }

        result = await input.ReadAtLeastAsync(RecordHeaderSize + length, cancellationToken);
        var message = result.Buffer.Slice(RecordHeaderSize, Math.Min(result.Buffer.Length - RecordHeaderSize, length)).ToArray();

        // Neither consumed nor examined, so the handshake gets the same bytes immediately.
        input.AdvanceTo(result.Buffer.Start);
        return message;
    }

    /// <summary>Finds the data of an extension. Returns false if the message does not have it, or is malformed.</summary>
    public static bool TryFindExtension(ReadOnlySpan<byte> message, ushort extension, out ReadOnlySpan<byte> data)
    {
        data = [];

        // The session id, the cipher suites and the compression methods come before the extensions.
        var rest = message.Length < FixedSize ? [] : message[FixedSize..];
        if (!TrySkip(ref rest, sizeof(byte)) || !TrySkip(ref rest, sizeof(ushort)) || !TrySkip(ref rest, sizeof(byte))
            || rest.Length < sizeof(ushort))
        {
            return false;
        }

        rest = rest[sizeof(ushort)..];
        while (rest.Length >= 2 * sizeof(ushort))
        {
            var type = BinaryPrimitives.ReadUInt16BigEndian(rest);
            rest = rest[sizeof(ushort)..];
            var start = rest[sizeof(ushort)..];
            if (!TrySkip(ref rest, sizeof(ushort)))
            {
                return false;
            }

            if (type == extension)
            {
                data = start[..^rest.Length];
                return true;
            }
        }

        return false;
    }

    private static ushort ReadLength(in ReadOnlySequence<byte> record)
    {
        Span<byte> header = stackalloc byte[RecordHeaderSize];
        record.Slice(0, RecordHeaderSize).CopyTo(header);
        return BinaryPrimitives.ReadUInt16BigEndian(header[3..]);
    }

    /// <summary>Skips a field that follows its length. Returns false if it is cut off.</summary>
    private static bool TrySkip(scoped ref ReadOnlySpan<byte> rest, int lengthSize)
    {
        if (rest.Length < lengthSize)
        {
            return false;
        }

        var end = lengthSize + (lengthSize == sizeof(byte) ? rest[0] : BinaryPrimitives.ReadUInt16BigEndian(rest));
        if (rest.Length < end)
        {
            return false;
        }

        rest = rest[end..];
        return true;
    }
}
