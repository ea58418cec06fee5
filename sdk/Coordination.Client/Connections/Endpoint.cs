using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Coordination.Certificates;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Client;

/// <summary>A server and its connections. They are opened on first use, and again after they broke.</summary>
internal sealed class Endpoint : IDisposable
{
    private readonly GrpcChannel? _channel;
    private readonly CoordinationClientOptions _options;
    private readonly bool _servesBatches;
    private readonly ConcurrentDictionary<uint, WriteBatcher> _writes = new(concurrencyLevel: 1, capacity: 1);

    public Endpoint(Uri address, CoordinationClientOptions options)
    {
        Address = address;
        _options = options;
        CallInvoker calls;
        if (options.CallInvokers is { } invokers)
        {
            calls = invokers(address);
        }
        else
        {
            _channel = Connect(address, options);
            calls = _channel.CreateCallInvoker();
        }

        Calls = calls;
        Auth = new Etcd.Auth.AuthClient(calls);
        Cluster = new Etcd.Cluster.ClusterClient(calls);
        KeyValues = new Etcd.KV.KVClient(calls);
        Maintenance = new Etcd.Maintenance.MaintenanceClient(calls);
        Leases = new Etcd.Lease.LeaseClient(calls);
        Watches = new Etcd.Watch.WatchClient(calls);
        WatchProbe = new WatchProbe(this, options.AttemptTimeout / 3);
        _servesBatches = _channel is not null || options.CallInvokersServeExtensions;
    }

    public Uri Address { get; }

    /// <summary>Gets the connection for services that have no property here.</summary>
    public CallInvoker Calls { get; }

    public Etcd.Auth.AuthClient Auth { get; }

    public Etcd.Cluster.ClusterClient Cluster { get; }

    public Etcd.KV.KVClient KeyValues { get; }

    public Etcd.Lease.LeaseClient Leases { get; }

    public Etcd.Maintenance.MaintenanceClient Maintenance { get; }

    public Etcd.Watch.WatchClient Watches { get; }

    public WatchProbe WatchProbe { get; }

    /// <summary>Returns the sender of a partition's writes, which may share a call.</summary>
    public WriteBatcher WritesOf(uint partition) =>
        _writes.GetOrAdd(partition, static (_, self) => new WriteBatcher(self.Calls, self._servesBatches), this);

    /// <summary>
    /// Returns a new connection for one stream, or null if the endpoint uses no network. When a NAT gateway drops its state, the shared
    /// connection is silent until its ping times out. Closing that connection earlier would break the calls to a server that is only slow.
    /// </summary>
    public GrpcChannel? ConnectSeparately() => _channel is null ? null : Connect(Address, _options);

    public void Dispose() => _channel?.Dispose();

    private static GrpcChannel Connect(Uri address, CoordinationClientOptions options)
    {
        var socket = EndpointAddress.FindSocketFile(address) is { } file ? new UnixDomainSocketEndPoint(file) : null;

        // Servers on unix sockets ignore the host name.
        var url = socket is null ? address : new Uri(address.Scheme == "unix" ? "http://localhost" : "https://localhost");
        var tls = url.Scheme == Uri.UriSchemeHttps ? options.TlsInUse : null;
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            EnableMultipleHttp2Connections = true,
            PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,

            // Includes the TLS handshake.
            ConnectTimeout = options.ConnectTimeout.TotalMilliseconds <= int.MaxValue ? options.ConnectTimeout : Timeout.InfiniteTimeSpan,
            KeepAlivePingDelay = Durations.TimerDue(options.KeepAlivePingDelay),
            KeepAlivePingTimeout = Durations.TimerDue(options.KeepAlivePingTimeout),
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,

            // With a connect callback a channel connects for every call. Without one it would fail calls during its own back-off,
            // which is the task of the pool.
            ConnectCallback = (context, cancellationToken) =>
            {
                // Validation does not see the addresses that come from a member list.
                if (options.FindTlsError(address) is { } error)
                {
                    throw new IOException(error);
                }

                options.ReloadTls?.Invoke();
                return ConnectAsync((EndPoint?)socket ?? context.DnsEndPoint, tls, context.DnsEndPoint.Host, cancellationToken);
            },
        };
        return GrpcChannel.ForAddress(url, new GrpcChannelOptions
        {
            HttpHandler = handler,
            DisposeHttpClient = true,
            MaxReceiveMessageSize = null,
            MaxSendMessageSize = null,
            MaxRetryAttempts = null,
        });
    }

    /// <summary>
    /// Failures here surface in calls as the HTTP client's connection error or timeout, which mean that no request was sent.
    /// </summary>
    internal static async ValueTask<Stream> ConnectAsync(
        EndPoint server, SslClientAuthenticationOptions? tls, string host, CancellationToken cancellationToken)
    {
        var socket = server is UnixDomainSocketEndPoint
            ? new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified)
            : new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(server, cancellationToken).ConfigureAwait(false);
            var connection = new NetworkStream(socket, ownsSocket: true);
            return tls is null
                ? connection
                : await ClientHandshake.SecureAsync(connection, tls, host, SslApplicationProtocol.Http2, cancellationToken)
                    .ConfigureAwait(false);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
