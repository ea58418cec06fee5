using System.Net;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Coordination.Proxy;

/// <summary>
/// Lets a port without TLS serve HTTP/1.1 and HTTP/2, which Kestrel cannot. Its endpoint for HTTP/2 accepts all connections, and passes
/// those that begin with another protocol to an endpoint for HTTP/1.1, which accepts them here. Any thread.
/// </summary>
internal sealed class Http1Connections : IConnectionListenerFactory, IConnectionListenerFactorySelector, IConnectionListener
{
    /// <summary>The time for the first bytes of a connection.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(2);

    private readonly Channel<ConnectionContext> _passed = Channel.CreateUnbounded<ConnectionContext>();

    /// <inheritdoc/>
    public EndPoint EndPoint { get; } = new Http1EndPoint();

    /// <summary>Opens both endpoints.</summary>
    public void Listen(KestrelServerOptions kestrel, IPEndPoint address)
    {
        kestrel.Listen(EndPoint, static listen => listen.Protocols = HttpProtocols.Http1);
        kestrel.Listen(address, listen =>
        {
            listen.Protocols = HttpProtocols.Http2;
            listen.Use(next => connection => DivideAsync(connection, next));
        });
    }

    /// <inheritdoc/>
    public bool CanBind(EndPoint endpoint) => endpoint == EndPoint;

    /// <inheritdoc/>
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) => new(this);

    /// <inheritdoc/>
    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default) =>
        await _passed.Reader.WaitToReadAsync(cancellationToken) && _passed.Reader.TryRead(out var connection) ? connection : null;

    /// <inheritdoc/>
    public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        _passed.Writer.TryComplete();
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => UnbindAsync();

    private async Task DivideAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        PortProtocol? protocol;
        using (var limit = CancellationTokenSource.CreateLinkedTokenSource(connection.ConnectionClosed))
        {
            limit.CancelAfter(SilenceMax);
            try
            {
                protocol = await FirstBytes.PeekAsync(connection.Transport.Input, limit.Token);
            }
            catch (Exception ended) when (ended is OperationCanceledException or IOException)
            {
                return;
            }
        }

        if (protocol == PortProtocol.Http2)
        {
            await next(connection);
        }
        else if (protocol is not null)
        {
            var passed = new PassedConnection(connection);
            if (_passed.Writer.TryWrite(passed))
            {
                await passed.Ended;
            }
        }
    }

    private sealed class Http1EndPoint : EndPoint
    {
        public override string ToString() => "http/1.1";
    }
}
