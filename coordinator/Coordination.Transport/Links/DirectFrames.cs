using System.Buffers.Binary;

namespace Coordination.Transport.Links;

/// <summary>The frames of direct connections: the length of a batch, its CRC-32C, and the batch.</summary>
internal static class DirectFrames
{
    /// <summary>The size of the length and the checksum, which are little-endian 32-bit numbers.</summary>
    public const int HeaderBytes = 8;

    /// <summary>Writes the header of a batch.</summary>
    public static void WriteHeader(Span<byte> header, ReadOnlySpan<byte> batch)
    {
        BinaryPrimitives.WriteInt32LittleEndian(header, batch.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(header[sizeof(int)..], Crc32C.Compute(batch));
    }

    /// <summary>Reads the next batch, or returns null at the end of the connection. Blocks the thread.</summary>
    /// <exception cref="FormatException">The frame is too large, incomplete or damaged.</exception>
    /// <exception cref="ObjectDisposedException">Another thread has ended the connection.</exception>
    public static byte[]? Read(Stream input, int bytesMax, FrameCounts counts)
    {
        try
        {
            counts.OnReading();
            Span<byte> header = stackalloc byte[HeaderBytes];
            var read = input.ReadAtLeast(header, HeaderBytes, throwOnEndOfStream: false);
            if (read == 0)
            {
                return null;
            }

            var batch = Allocate(header[..read], bytesMax);
            counts.OnHeader(HeaderBytes + batch.Length);
            for (int part = read, missing = batch.Length; missing > 0; missing -= part)
            {
                counts.OnPart(part);
                part = RequireMore(input.Read(batch.AsSpan(batch.Length - missing)));
            }

            return Check(header, batch, counts);
        }
        catch (NotSupportedException disposed)
        {
            // This is what a buffered stream reports after the connection below it was disposed.
            throw new ObjectDisposedException("The connection was ended.", disposed);
        }
    }

    /// <summary>Reads the next batch like <see cref="Read"/>, without blocking the thread.</summary>
    /// <exception cref="FormatException">The frame is too large, incomplete or damaged.</exception>
    public static async ValueTask<byte[]?> ReadAsync(Stream input, int bytesMax, FrameCounts counts, CancellationToken cancellation)
    {
        counts.OnReading();
        var header = new byte[HeaderBytes];
        var read = await input.ReadAtLeastAsync(header, HeaderBytes, throwOnEndOfStream: false, cancellation).ConfigureAwait(false);
        if (read == 0)
        {
            return null;
        }

        var batch = Allocate(header.AsSpan(0, read), bytesMax);
        counts.OnHeader(HeaderBytes + batch.Length);
        for (int part = read, missing = batch.Length; missing > 0; missing -= part)
        {
            counts.OnPart(part);
            part = RequireMore(await input.ReadAsync(batch.AsMemory(batch.Length - missing), cancellation).ConfigureAwait(false));
        }

        return Check(header, batch, counts);
    }

    private static byte[] Allocate(ReadOnlySpan<byte> header, int bytesMax)
    {
        if (header.Length < HeaderBytes)
        {
            throw Incomplete();
        }

        var length = BinaryPrimitives.ReadInt32LittleEndian(header);
        return length > 0 && length <= bytesMax
            ? GC.AllocateUninitializedArray<byte>(length)
            : throw new FormatException($"A frame announces {length} bytes. The limit is {bytesMax}.");
    }

    private static int RequireMore(int read) => read > 0 ? read : throw Incomplete();

    private static FormatException Incomplete() => new("The connection ended within a frame.");

    private static byte[] Check(ReadOnlySpan<byte> header, byte[] batch, FrameCounts counts)
    {
        counts.OnRead();
        return Crc32C.Compute(batch) == BinaryPrimitives.ReadUInt32LittleEndian(header[sizeof(int)..])
            ? batch
            : throw new FormatException($"A batch of {batch.Length} bytes is damaged.");
    }
}
