using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;

namespace Coordination.Server.Tls;

/// <summary>
/// The transport of a connection as a stream, for <see cref="System.Net.Security.SslStream"/>. One reader and one writer at a time. A read
/// into an empty buffer waits for data, so that an idle connection needs no buffer.
/// </summary>
internal sealed class PipeStream(IDuplexPipe transport) : Stream
{
    private readonly PipeWriter _output = transport.Output;

    /// <summary>Gets or sets the encrypted bytes. Set it only between reads.</summary>
    public PipeReader Input { get; set; } = transport.Input;

    /// <inheritdoc/>
    public override bool CanRead => true;

    /// <inheritdoc/>
    public override bool CanWrite => true;

    /// <inheritdoc/>
    public override bool CanSeek => false;

    /// <inheritdoc/>
    public override long Length => throw new NotSupportedException();

    /// <inheritdoc/>
    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var result = await Input.ReadAsync(cancellationToken);
        if (result.IsCanceled)
        {
            Input.AdvanceTo(result.Buffer.Start);
            throw new OperationCanceledException();
        }

        var read = result.Buffer.Slice(0, Math.Min(result.Buffer.Length, buffer.Length));
        read.CopyTo(buffer.Span);
        var length = (int)read.Length;
        Input.AdvanceTo(read.End);
        return length;
    }

    /// <inheritdoc/>
    /// <remarks>Bytes for a client that has left are dropped. The next read reports the end of the connection.</remarks>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        await _output.WriteAsync(buffer, cancellationToken);

    /// <inheritdoc/>
    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <inheritdoc/>
    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <inheritdoc/>
    /// <remarks>Every write is flushed.</remarks>
    public override void Flush()
    {
    }

    /// <inheritdoc/>
    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <inheritdoc/>
    /// <remarks>Kestrel completes its output synchronously, which writes the rest of it.</remarks>
    [SuppressMessage(
        "Usage", "VSTHRD002:Avoid problematic synchronous waits", Justification = "Pipes complete writes on threads of the transport.")]
    public override void Write(byte[] buffer, int offset, int count) =>
        WriteAsync(buffer.AsMemory(offset, count)).AsTask().GetAwaiter().GetResult();

    /// <inheritdoc/>
    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override void SetLength(long value) => throw new NotSupportedException();
}
