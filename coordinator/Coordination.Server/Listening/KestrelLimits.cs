using Coordination.Server.Listening.Authority;
using Grpc.AspNetCore.Server;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Coordination.Server.Listening;

/// <summary>
/// Configures Kestrel and gRPC for etcd's clients. By default both close connections that are idle, slow or have many streams, and a client
/// that watches keys can be all three.
/// </summary>
internal static class KestrelLimits
{
    /// <summary>
    /// A timeout that never expires in practice. Kestrel adds timeouts to the current time, and with an infinite one the sum overflows: it
    /// then closes idle HTTP/2 connections within a second.
    /// </summary>
    internal static readonly TimeSpan Forever = TimeSpan.FromDays(3650);

    /// <summary>
    /// The number of bytes that another member can send before this node has read them. Snapshots would take several times as long with
    /// less, because both nodes would wait for each other, and busy processors make each wait longer.
    /// </summary>
    private const int PeerWindowBytes = 8 << 20;

    /// <summary>Applies the limits of client connections.</summary>
    public static void Apply(ClientLimits limits, KestrelServerOptions kestrel)
    {
        kestrel.AddServerHeader = false;

        // Behind a proxy that terminates TLS, clients send the scheme "https" on a connection without TLS.
        kestrel.AllowAlternateSchemes = true;

        var server = kestrel.Limits;
        server.MinRequestBodyDataRate = null;
        server.MinResponseDataRate = null;
        server.KeepAliveTimeout = Forever;

        // The limit for requests whose endpoint sets none. JSON encodes bytes in base64, so any request fits into twice its size.
        server.MaxRequestBodySize = 2L * limits.ReceiveMessageBytesMax;

        var http2 = server.Http2;

        // Kestrel's limit is an int. Kestrel refuses new streams when twice this number of cancelled streams are still ending, so with
        // etcd's default a client can cancel all its watches together.
        http2.MaxStreamsPerConnection = (int)Math.Clamp(limits.MaxConcurrentStreams, 1, int.MaxValue);
        http2.KeepAlivePingDelay = OrNever(limits.KeepAliveInterval);
        http2.KeepAlivePingTimeout = OrNever(limits.KeepAliveTimeout);

        // The authority filter requires HTTP/2's initial values.
        http2.MaxFrameSize = FrameFilter.FrameSizeMax;
        http2.HeaderTableSize = HeaderBlockFilter.HeaderTableSizeMax;
    }

    /// <summary>
    /// Applies the limits for other members, whose streams stay open, can be idle for long, and transfer whole snapshots.
    /// </summary>
    public static void ApplyToPeers(KestrelServerOptions kestrel)
    {
        kestrel.AddServerHeader = false;
        kestrel.Limits.MinRequestBodyDataRate = null;
        kestrel.Limits.MinResponseDataRate = null;

        // Members keep calls open. Idle connections, such as those of a misdirected client, must not keep their places.
        kestrel.Limits.KeepAliveTimeout = TimeSpan.FromSeconds(20);
        kestrel.Limits.MaxRequestBodySize = null;
        kestrel.Limits.Http2.InitialStreamWindowSize = PeerWindowBytes;
        kestrel.Limits.Http2.InitialConnectionWindowSize = PeerWindowBytes;
    }

    /// <summary>Applies the limits of messages. As in etcd, only received messages are limited.</summary>
    public static void Apply(ClientLimits limits, GrpcServiceOptions grpc)
    {
        grpc.MaxReceiveMessageSize = limits.ReceiveMessageBytesMax;
        grpc.MaxSendMessageSize = null;
    }

    /// <summary>Kestrel disables pings if the interval is the largest value.</summary>
    private static TimeSpan OrNever(TimeSpan value) => value == TimeSpan.Zero || value > Forever ? TimeSpan.MaxValue : value;
}
