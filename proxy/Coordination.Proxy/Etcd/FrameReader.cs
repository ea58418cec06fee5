namespace Coordination.Proxy;

/// <summary>Reads the body of a gRPC request, and changes each message. One reader.</summary>
internal sealed class FrameReader(Stream body, Func<byte[], byte[]> change) : BodyStream(FileAccess.Read)
{
    private ReadOnlyMemory<byte> _left;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_left.IsEmpty)
        {
            var header = new byte[GrpcFrames.HeaderLength];
            if (await body.ReadAtLeastAsync(header, header.Length, throwOnEndOfStream: false, cancellationToken) < header.Length)
            {
                return 0;
            }

            var frame = new byte[header.Length + GrpcFrames.ReadLength(header)];
            header.CopyTo(frame, 0);
            await body.ReadExactlyAsync(frame.AsMemory(header.Length), cancellationToken);
            _left = GrpcFrames.Change(frame, change);
        }

        var count = Math.Min(buffer.Length, _left.Length);
        _left[..count].CopyTo(buffer);
        _left = _left[count..];
        return count;
    }
}
