using System.Net.Sockets;

namespace Coordination.Proxy;

/// <summary>
/// An HTTP/1.1 connection to an instance whose response can still be read after the instance closed its side during an upload. Servers do
/// that to reject an upload, but the HTTP client reads the response only after it has sent the whole request. So the rest of the request is
/// discarded here. The HTTP client would also send another request after a response in HTTP/1.0, while the instance closes the connection.
/// </summary>
internal sealed class Http1Connection(Socket socket, ConnectionPlaces places) : InstanceStream(socket, places)
{
    private ObservedBody? _rejected;
    private bool _hasRead;

    private static ReadOnlySpan<byte> CloseHeader => "Connection: close\r\n"u8;

    /// <inheritdoc/>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _hasRead || buffer.Length <= CloseHeader.Length
            ? base.ReadAsync(buffer, cancellationToken)
            : ReadFirstAsync(buffer, cancellationToken);

    /// <inheritdoc/>
    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_rejected is not null)
        {
            return _rejected == ObservedBody.Current
                ? ValueTask.CompletedTask
                : throw new IOException("The instance closed the connection during an earlier request.");
        }

        // A socket's task also reports a failed write as IsCompletedSuccessfully, so it is always awaited.
        return WaitAsync(base.WriteAsync(buffer, cancellationToken));
    }

    /// <summary>
    /// Adds the header that a response in HTTP/1.0 implies (RFC 9112, section 9.3). Python's standard servers send such responses. Upgrades
    /// and sign-ins keep their connection.
    /// </summary>
    private async ValueTask<int> ReadFirstAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var count = await base.ReadAsync(buffer[..^CloseHeader.Length], cancellationToken);
        _hasRead = true;
        var read = buffer.Span[..count];
        var headers = read.IndexOf((byte)'\n') + 1;
        if (headers == 0 || !read.StartsWith("HTTP/1.0 "u8) || read.StartsWith("HTTP/1.0 1"u8) || read.StartsWith("HTTP/1.0 401"u8))
        {
            return count;
        }

        read[headers..].CopyTo(buffer.Span[(headers + CloseHeader.Length)..]);
        CloseHeader.CopyTo(buffer.Span[headers..]);
        return count + CloseHeader.Length;
    }

    private async ValueTask WaitAsync(ValueTask writing)
    {
        try
        {
            await writing;
        }
        catch (IOException) when (ObservedBody.Current is { IsUnread: false } body)
        {
            _rejected = body;
            body.Reject();
        }
    }
}
