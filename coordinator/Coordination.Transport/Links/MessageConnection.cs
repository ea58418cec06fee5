using System.Runtime.CompilerServices;

namespace Coordination.Transport.Links;

/// <summary>A direct connection to a peer for batches of messages.</summary>
internal sealed class MessageConnection : IBatchStream, IDisposable
{
    private readonly Stream _stream;

    /// <param name="stream">The connection, which this class owns from now on.</param>
    /// <param name="ending">Ends the connection.</param>
    public MessageConnection(Stream stream, CancellationToken ending)
    {
        _stream = stream;
        Ended = AwaitEndAsync(ending);
    }

    /// <summary>Gets a task that completes when the peer ends the connection.</summary>
    public Task Ended { get; }

    /// <summary>Gets the frames of the connection.</summary>
    public FrameCounts Frames { get; } = new();

    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask WriteAsync(Memory<byte> frame, CancellationToken cancellation)
    {
        DirectFrames.WriteHeader(frame.Span, frame.Span[DirectFrames.HeaderBytes..]);
        Frames.OnWriting(frame.Length);
        await _stream.WriteAsync(frame, cancellation).ConfigureAwait(false);
        Frames.OnWritten();
    }

    /// <inheritdoc/>
    public void Dispose() => _stream.Dispose();

    private async Task AwaitEndAsync(CancellationToken ending)
    {
        // The peer sends nothing, so this returns when it closes the connection.
        await _stream.ReadAsync(new byte[1], ending).ConfigureAwait(false);
    }
}
