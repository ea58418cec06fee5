using System.Net;
using System.Net.Http;
using System.Net.Security;
using System.Net.Sockets;
using Microsoft.Extensions.Options;
using Yarp.ReverseProxy.Forwarder;

namespace Coordination.Proxy;

/// <summary>
/// Creates the HTTP clients for the instances of each service. The TLS handshake is done here, not by <see cref="SocketsHttpHandler"/>:
/// that would send the host name of the request, and could only change certificates by closing all connections. Any thread.
/// </summary>
internal sealed class UpstreamClients(
    OutgoingTls tls, AddressGuards guards, IOptions<CoordinationProxyOptions> options, ILogger<ForwarderHttpClientFactory> logger)
    : ForwarderHttpClientFactory(logger)
{
    private readonly CoordinationProxyOptions _options = options.Value;

    /// <inheritdoc/>
    protected override bool CanReuseOldClient(ForwarderHttpClientContext context) =>
        base.CanReuseOldClient(context) && ServerNameOf(context.OldMetadata) == ServerNameOf(context.NewMetadata);

    /// <inheritdoc/>
    protected override void ConfigureHandler(ForwarderHttpClientContext context, SocketsHttpHandler handler)
    {
        base.ConfigureHandler(context, handler);
        var (service, serverName) = (context.ClusterId, ServerNameOf(context.NewMetadata));
        handler.ActivityHeadersPropagator = null;
        handler.RequestHeaderEncodingSelector = static (_, _) => HeaderEncoding.Instance;
        handler.ResponseHeaderEncodingSelector = static (_, _) => HeaderEncoding.Instance;
        handler.ConnectTimeout = Timeout.InfiniteTimeSpan;
        handler.PooledConnectionLifetime = _options.ConnectionLifetime;
        handler.ConnectCallback = (connection, cancellationToken) => ConnectAsync(connection, service, serverName, cancellationToken);
        if (_options.UpstreamPingInterval > TimeSpan.Zero)
        {
            handler.KeepAlivePingDelay = _options.UpstreamPingInterval;
            handler.KeepAlivePingTimeout = _options.UpstreamPingInterval;
            handler.KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests;
        }
    }

    /// <inheritdoc/>
    protected override HttpMessageHandler WrapHandler(ForwarderHttpClientContext context, HttpMessageHandler handler)
    {
        // Without the old client, which would otherwise never be collected.
        var settings = new ForwarderHttpClientContext
        {
            ClusterId = context.ClusterId,
            NewConfig = context.NewConfig,
            NewMetadata = context.NewMetadata,
        };
        var connections = new SignInHandler(handler, () => CreatePrivateHandler(settings));
        return new AttemptTracingHandler(new SuspectGate(new SingleSendHandler(connections), guards, context.ClusterId), context.ClusterId);
    }

    private SocketsHttpHandler CreatePrivateHandler(ForwarderHttpClientContext context)
    {
        var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false, UseCookies = false };
        ConfigureHandler(context, handler);
        handler.MaxConnectionsPerServer = 1;

        // That limit applies only to HTTP/1.1. A request can follow the first one before the pool has listed its new connection.
        handler.EnableMultipleHttp2Connections = false;

        // The sign-in belongs to this connection, so the connection must not expire.
        handler.PooledConnectionLifetime = Timeout.InfiniteTimeSpan;
        return handler;
    }

    private static string? ServerNameOf(IReadOnlyDictionary<string, string>? metadata) => ClusterPolicy.Of(metadata).TlsName;

    /// <summary>
    /// Connects, including the TLS handshake, within the connect timeout. If this fails, no request was sent, so another instance can be
    /// tried safely.
    /// </summary>
    private async ValueTask<Stream> ConnectAsync(
        SocketsHttpConnectionContext connection, string service, string? serverName, CancellationToken cancellationToken)
    {
        using var limit = new ConnectLimit(_options.ConnectTimeout, TimeProvider.System, cancellationToken);
        try
        {
            var request = connection.InitialRequestMessage;
            var isHttp2 = request.Version == HttpVersion.Version20;
            var stream = await ConnectAsync(connection.DnsEndPoint, isHttp2, limit.Token);
            return request.RequestUri?.Scheme == Uri.UriSchemeHttps
                ? await SecureAsync(stream, isHttp2, connection.DnsEndPoint.Host, serverName, limit.Token)
                : stream;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            var timeout = new SocketException((int)SocketError.TimedOut);
            guards.Report(service, connection.InitialRequestMessage.RequestUri!, timeout);
            throw timeout;
        }
        catch (SocketException failure)
        {
            guards.Report(service, connection.InitialRequestMessage.RequestUri!, failure);
            throw;
        }
    }

    private async ValueTask<NetworkStream> ConnectAsync(DnsEndPoint instance, bool isHttp2, CancellationToken cancellationToken)
    {
        var places = ConnectionPlaces.Instances;
        if (!places.TryEnter())
        {
            throw new SocketException((int)SocketError.TooManyOpenSockets);
        }

        try
        {
            var socket = await UpstreamSocket.ConnectAsync(instance, _options.UpstreamSilenceTimeout, cancellationToken);
            return isHttp2 ? new InstanceStream(socket, places) : new Http1Connection(socket, places);
        }
        catch
        {
            places.Leave();
            throw;
        }
    }

    private ValueTask<SslStream> SecureAsync(
        NetworkStream stream, bool isHttp2, string host, string? serverName, CancellationToken cancellationToken)
    {
        var secured = tls.Upstream.OptionsFor(host, serverName);
        var protocol = isHttp2 ? SslApplicationProtocol.Http2 : SslApplicationProtocol.Http11;
        return ClientHandshake.SecureAsync(stream, secured, secured.TargetHost!, protocol, cancellationToken);
    }
}
