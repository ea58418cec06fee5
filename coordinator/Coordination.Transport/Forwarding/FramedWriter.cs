using System.Buffers;
using System.Runtime.InteropServices;
using Coordination.Transport.Links;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Transport.Forwarding;

/// <summary>Writes protobuf messages to a direct connection, each in a frame. One write at a time.</summary>
/// <typeparam name="T">The type of the messages.</typeparam>
internal sealed class FramedWriter<T>(Stream output, FrameCounts counts) : IAsyncStreamWriter<T>
    where T : IMessage<T>
{
    /// <summary>The size of the buffer that is kept. One that a large message needed is replaced.</summary>
    private const int KeptBytesMax = 64 * 1024;

    private ArrayBufferWriter<byte> _frame = new();

    /// <inheritdoc/>
    public WriteOptions? WriteOptions { get; set; }

    /// <inheritdoc/>
    public Task WriteAsync(T message) => WriteAsync(message, CancellationToken.None);

    /// <inheritdoc/>
    public async Task WriteAsync(T message, CancellationToken cancellationToken)
    {
        if (_frame.Capacity > KeptBytesMax)
        {
            _frame = new ArrayBufferWriter<byte>();
        }

        _frame.ResetWrittenCount();
        _frame.GetSpan(DirectFrames.HeaderBytes);
        _frame.Advance(DirectFrames.HeaderBytes);
        message.WriteTo(_frame);
        var frame = MemoryMarshal.AsMemory(_frame.WrittenMemory);
        DirectFrames.WriteHeader(frame.Span, frame.Span[DirectFrames.HeaderBytes..]);
        counts.OnWriting(frame.Length);
        await output.WriteAsync(frame, cancellationToken).ConfigureAwait(false);
        counts.OnWritten();
    }
}
