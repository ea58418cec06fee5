using System.IO.Pipelines;
using Coordination.Partitioning.Memory;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Admission;

/// <summary>
/// A response body that holds the memory of each write, and passes it to the connection in parts. Kestrel would copy all of it at once. For
/// one writer.
/// </summary>
internal sealed class ReservingBody(IHttpResponseBodyFeature body, CallMemory call) : Stream, IHttpResponseBodyFeature
{
    /// <summary>The size of the parts of a large response.</summary>
    public const int PartBytes = 64 << 10;

    public Stream Stream => this;

    public PipeWriter Writer => body.Writer;

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => body.Stream.Length;

    public override long Position
    {
        get => body.Stream.Position;
        set => body.Stream.Position = value;
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var isHeadersOnly = buffer.IsEmpty;
        call.HoldResponse(buffer.Length + Math.Min(buffer.Length, PartBytes));
        do
        {
            var part = buffer[..Math.Min(buffer.Length, PartBytes)];
            call.OnWaiting();
            await body.Stream.WriteAsync(part, cancellationToken).ConfigureAwait(false);
            buffer = buffer[part.Length..];
        }
        while (!buffer.IsEmpty);

        if (!isHeadersOnly)
        {
            call.OnSent();
        }
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override void Write(byte[] buffer, int offset, int count) => body.Stream.Write(buffer, offset, count);

    public override Task FlushAsync(CancellationToken cancellationToken) => body.Stream.FlushAsync(cancellationToken);

    public override void Flush() => body.Stream.Flush();

    public override int Read(byte[] buffer, int offset, int count) => body.Stream.Read(buffer, offset, count);

    public override long Seek(long offset, SeekOrigin origin) => body.Stream.Seek(offset, origin);

    public override void SetLength(long value) => body.Stream.SetLength(value);

    public void DisableBuffering() => body.DisableBuffering();

    public Task StartAsync(CancellationToken cancellationToken = default) => body.StartAsync(cancellationToken);

    public Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken = default) =>
        body.SendFileAsync(path, offset, count, cancellationToken);

    public Task CompleteAsync() => body.CompleteAsync();
}
