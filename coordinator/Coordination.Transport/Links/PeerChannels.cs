using System.Diagnostics.CodeAnalysis;
using Grpc.Net.Client;

namespace Coordination.Transport.Links;

/// <summary>Opens channels to peers. Each channel has its own connections.</summary>
internal static class PeerChannels
{
    /// <summary>The factor of the timeouts for snapshots, whose pings wait behind megabytes of data.</summary>
    private const int SnapshotTimeoutFactor = 30;

    /// <summary>
    /// Opens a channel with one connection, which is made by the first call and closed when the channel is disposed. It has no HTTP/2
    /// pings: the caller must detect a silent peer.
    /// </summary>
    public static GrpcChannel Open(PeerTransportOptions options, Uri url) =>
        Open(options with { PingInterval = Timeout.InfiniteTimeSpan }, url, mayHaveSeveral: false);

    /// <summary>Opens a channel with one connection for a snapshot.</summary>
    public static GrpcChannel OpenForSnapshot(PeerTransportOptions options, Uri url) =>
        Open(options with { PingTimeout = SnapshotTimeoutFactor * options.PingTimeout }, url, mayHaveSeveral: false);

    /// <summary>Opens a channel that adds connections when one has reached its limit of concurrent calls.</summary>
    public static GrpcChannel OpenShared(PeerTransportOptions options, Uri url) => Open(options, url, mayHaveSeveral: true);

    [SuppressMessage("Reliability", "CA2000:Dispose objects before losing scope", Justification = "The channel owns its handler.")]
    private static GrpcChannel Open(PeerTransportOptions options, Uri url, bool mayHaveSeveral)
    {
        var handler = new SocketsHttpHandler();
        handler.UseProxy = false;
        handler.UseCookies = false;
        handler.AllowAutoRedirect = false;
        handler.ActivityHeadersPropagator = null;
        handler.EnableMultipleHttp2Connections = mayHaveSeveral;
        handler.ConnectTimeout = options.HandshakeTimeout;
        handler.PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan;
        handler.PooledConnectionLifetime = Timeout.InfiniteTimeSpan;

        // Only pings detect a peer that hangs or lost its network, since it closes no connection.
        handler.KeepAlivePingPolicy = HttpKeepAlivePingPolicy.Always;
        handler.KeepAlivePingDelay = options.PingInterval;
        handler.KeepAlivePingTimeout = options.PingTimeout;
        return GrpcChannel.ForAddress(UnixSocketUrl.Prepare(handler, url, options.Security), new GrpcChannelOptions
        {
            HttpHandler = handler,
            DisposeHttpClient = true,
            MaxReceiveMessageSize = options.ReceiveBytesMax,
            MaxSendMessageSize = null,
        });
    }
}
