namespace Coordination.Client;

/// <summary>A connection whose asynchronous methods block, so that a WebSocket on it never continues on the thread pool.</summary>
/// <param name="connection">The connection, which this stream owns.</param>
internal sealed class InlineStream(Stream connection) : ConnectionStream
{
    public override int Read(Span<byte> buffer) => connection.Read(buffer);

    public override void Write(ReadOnlySpan<byte> buffer) => connection.Write(buffer);

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) => new(Read(buffer.Span));

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    protected override void Dispose(bool disposing)
    {
        connection.Dispose();
        base.Dispose(disposing);
    }
}
