using Coordination.Partitioning.Requests;

namespace Coordination.Server.Listening;

/// <summary>The limits of a client connection, as etcd defines them. <see cref="KestrelLimits"/> applies them to Kestrel.</summary>
internal sealed record ClientLimits
{
    /// <summary>
    /// The upper limit of <see cref="MaxRequestBytes"/>. A request must fit into one message to other members and one batch of the log,
    /// which are limited to 128 and 256 MiB.
    /// </summary>
    public const int RequestBytesMax = 100 << 20;

    /// <summary>Gets the maximum number of open HTTP/2 streams on one connection (<c>--max-concurrent-streams</c>).</summary>
    public uint MaxConcurrentStreams { get; init; } = uint.MaxValue;

    /// <summary>Gets the maximum size of a request in bytes (<c>--max-request-bytes</c>).</summary>
    public int MaxRequestBytes { get; init; } = new EtcdServiceOptions().MaxRequestBytes;

    /// <summary>Gets the idle time after which the server pings a client (<c>--grpc-keepalive-interval</c>); zero for never.</summary>
    public TimeSpan KeepAliveInterval { get; init; } = TimeSpan.FromHours(2);

    /// <summary>Gets the timeout of a ping, which closes the connection (<c>--grpc-keepalive-timeout</c>); zero for none.</summary>
    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Gets the size of the buffers that connections keep for reuse; null for Kestrel's own pool.</summary>
    public long? PooledBytesMax { get; init; }

    /// <summary>Gets the bytes after which a socket is not read until Kestrel has taken them. It can exceed them by one buffer.</summary>
    public int ReadAheadBytes { get; init; } = 64 << 10;

    /// <summary>Gets the number of connections whose long bursts are read at the same time.</summary>
    public int ReadTurnsMax { get; init; } = int.MaxValue;

    /// <summary>Largest gRPC message that is received, in bytes.</summary>
    public int ReceiveMessageBytesMax => MaxRequestBytes + EtcdServiceOptions.MessageOverheadBytes;
}
