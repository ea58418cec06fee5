using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Proxy;

/// <summary>Collects the fields of the access log, and counts the bytes of the body. Only while that log is on. One request.</summary>
internal sealed class LoggedResponse(IHttpResponseBodyFeature inner) : BodyStream(FileAccess.Write), IHttpResponseBodyFeature
{
    /// <summary>Gets the bytes that were written to <see cref="Stream"/>, which YARP and the proxy use for all bodies.</summary>
    public long Bytes { get; private set; }

    /// <summary>Gets or sets the user that an access rule has identified.</summary>
    public string? User { get; set; }

    /// <summary>Gets or sets the reason for a refusal whose response comes from another service.</summary>
    public string? Reason { get; set; }

    public Stream Stream => this;

    public PipeWriter Writer => inner.Writer;

    public static LoggedResponse? Find(HttpContext context) => context.Features.Get<LoggedResponse>();

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Bytes += buffer.Length;
        return inner.Stream.WriteAsync(buffer, cancellationToken);
    }

    public override void Write(byte[] buffer, int offset, int count)
    {
        Bytes += count;
        inner.Stream.Write(buffer, offset, count);
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => inner.Stream.FlushAsync(cancellationToken);

    public void DisableBuffering() => inner.DisableBuffering();

    public Task StartAsync(CancellationToken cancellationToken = default) => inner.StartAsync(cancellationToken);

    public Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken = default) =>
        inner.SendFileAsync(path, offset, count, cancellationToken);

    public Task CompleteAsync() => inner.CompleteAsync();
}
