using System.Net.Http;

namespace Coordination.ServiceDiscovery;

/// <summary>The body of a response. It reports once how it has ended.</summary>
internal sealed class ObservedResponse : Stream
{
    /// <summary>An application can drop a response without disposing it, which must not stay pending.</summary>
    private static readonly TimeSpan UnreadMax = TimeSpan.FromSeconds(1);

    private readonly HttpContent _content;
    private readonly Stream _body;
    private readonly ITimer _timer;
    private Ending? _end;
    private volatile bool _isReading;

    private ObservedResponse(HttpContent content, Stream body, Ending end, TimeProvider time)
    {
        (_content, _body, _end) = (content, body, end);
        _timer = time.CreateTimer(_ => EndUnlessReading(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(UnreadMax, UnreadMax);
    }

    public delegate void Ending(bool isBroken, bool isCancelled);

    public override bool CanRead => _body.CanRead;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <summary>Replaces the content of a response, unless an inner handler has buffered it.</summary>
    public static async Task AttachAsync(HttpResponseMessage response, Ending end, TimeProvider time)
    {
        var content = response.Content;
        var body = await content.ReadAsStreamAsync().ConfigureAwait(false);
        if (body.CanSeek)
        {
            end(isBroken: false, isCancelled: false);
            return;
        }

        response.Content = new StreamContent(new ObservedResponse(content, body, end, time));
        foreach (var (name, values) in content.Headers.NonValidated)
        {
            response.Content.Headers.TryAddWithoutValidation(name, values);
        }
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        _isReading = true;
        try
        {
            return Count(await _body.ReadAsync(buffer, cancellationToken).ConfigureAwait(false), buffer.Length);
        }
        catch (Exception failure)
        {
            End(failure is IOException && !cancellationToken.IsCancellationRequested, isCancelled: true);
            throw;
        }
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count)
    {
        _isReading = true;
        try
        {
            return Count(_body.Read(buffer, offset, count), count);
        }
        catch (Exception failure)
        {
            End(failure is IOException, isCancelled: true);
            throw;
        }
    }

    public override void Flush() => _body.Flush();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        End(isBroken: false, isCancelled: _isReading);
        _body.Dispose();
        _content.Dispose();
        base.Dispose(disposing);
    }

    private int Count(int read, int wanted)
    {
        _isReading = false;
        if (read == 0 && wanted > 0)
        {
            EndUnlessReading();
        }

        return read;
    }

    private void EndUnlessReading()
    {
        if (!_isReading)
        {
            End(isBroken: false, isCancelled: false);
        }
    }

    private void End(bool isBroken, bool isCancelled)
    {
        _timer.Dispose();
        Interlocked.Exchange(ref _end, null)?.Invoke(isBroken, isCancelled);
    }
}
