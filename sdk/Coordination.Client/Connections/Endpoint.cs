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
    private readonly SharedChannel? _channel;
    private readonly CoordinationClientOptions _options;
    private readonly ClusterPin? _pin;
    private readonly Action<Uri>? _onPinned;
    private readonly bool _servesBatches;
    private readonly ConcurrentDictionary<uint, WriteBatcher> _writes = new(concurrencyLevel: 1, capacity: 1);

    public Endpoint(Uri address, CoordinationClientOptions options, ClusterPin? pin = null, Action<Uri>? onPinned = null)
    {
        Address = address;
        (_pin, _onPinned) = (pin, onPinned);
        _options = options;
        CallInvoker calls;
        if (options.CallInvokers is { } invokers)
        {
            calls = invokers(address);
        }
        else
        {
            calls = _channel = new SharedChannel(Url, () => CreateHandler(address, options), options.AttemptTimeout / 2);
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

    /// <summary>Gets the check of the cluster for requests that do not use the channel; null if they need none.</summary>
    public ClusterCheck? Guard => _pin is { IsOn: true } ? new ClusterCheck(_pin, Address, _onPinned) : null;

    /// <summary>Gets the URL of requests. Servers on unix sockets ignore the host name.</summary>
    public Uri Url => EndpointAddress.FindSocketFile(Address) is null
        ? Address
        : new Uri(Address.Scheme == "unix" ? "http://localhost" : "https://localhost");

    /// <summary>Returns the sender of a partition's writes, which may share a call.</summary>
    public WriteBatcher WritesOf(uint partition) =>
        _writes.GetOrAdd(partition, static (_, self) => new WriteBatcher(self.Calls, self._servesBatches), this);

    /// <summary>
    /// Returns a new connection for one stream, or null if the endpoint uses no network. A session with a short lease tries several at
    /// once, and cannot wait for the replacement of the shared connection.
    /// </summary>
    public GrpcChannel? ConnectSeparately() => _channel is null ? null : SharedChannel.Open(Url, CreateHandler(Address, _options));

    /// <inheritdoc cref="SharedChannel.OnServed"/>
    public void OnServed() => _channel?.OnServed();

    /// <inheritdoc cref="SharedChannel.OnFailure"/>
    public void OnFailure(TimeSpan duration) => _channel?.OnFailure(duration);

    /// <summary>Sends a request without a user on a temporary connection, so that the <see cref="ClusterPin"/> sees the response.</summary>
    /// <returns>The error if the endpoint belongs to another cluster; otherwise null.</returns>
    public async Task<string?> IdentifyAsync()
    {
        using var http = new HttpClient(CreateHandler(Address, _options))
        {
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Timeout = _options.RequestTimeout,
        };
        try
        {
            (await http.GetAsync(new Uri(Url, "/version"), HttpCompletionOption.ResponseHeadersRead).ConfigureAwait(false)).Dispose();
        }
        catch (ClusterGuard.OtherClusterException foreign)
        {
            return foreign.Message;
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
        {
            // The first call to this endpoint identifies it, or reports the failure.
        }

        return null;
    }

    public void Dispose() => _channel?.Dispose();

    private HttpMessageHandler CreateHandler(Uri address, CoordinationClientOptions options)
    {
        var socket = EndpointAddress.FindSocketFile(address) is { } file ? new UnixDomainSocketEndPoint(file) : null;
        var tls = Url.Scheme == Uri.UriSchemeHttps ? options.TlsInUse : null;
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            EnableMultipleHttp2Connections = true,

            // A client that is only registered needs just its session, and this connection would double its cost for the member.
            PooledConnectionIdleTimeout = TimeSpan.FromMinutes(1),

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
        return _pin is null ? handler : new ClusterGuard(_pin, address, _onPinned, handler);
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
