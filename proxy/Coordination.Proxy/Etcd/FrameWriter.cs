using System.Buffers;

namespace Coordination.Proxy;

/// <summary>Writes the body of a gRPC response, and changes each message when it is complete. One writer.</summary>
internal sealed class FrameWriter(Stream body, Func<byte[], byte[]> change) : BodyStream(FileAccess.Write)
{
    private readonly ArrayBufferWriter<byte> _frame = new();

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (!buffer.IsEmpty)
        {
            var missing = Missing();
            var count = Math.Min(missing, buffer.Length);
            _frame.Write(buffer[..count].Span);
            buffer = buffer[count..];
            if (Missing() == 0)
            {
                var changed = GrpcFrames.Change(_frame.WrittenSpan, change);
                _frame.ResetWrittenCount();
                await body.WriteAsync(changed, cancellationToken);
            }
        }
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => body.FlushAsync(cancellationToken);

    /// <summary>Returns how many bytes the current frame, or its header, still needs.</summary>
    private int Missing()
    {
        var written = _frame.WrittenCount;
        return written < GrpcFrames.HeaderLength
            ? GrpcFrames.HeaderLength - written
            : GrpcFrames.HeaderLength + GrpcFrames.ReadLength(_frame.WrittenSpan) - written;
    }
}
