using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Grpc.Net.Client;
using Yarp.ReverseProxy.Forwarder;

namespace Coordination.Proxy;

/// <summary>The connections of the gRPC proxy. Each new connection goes to the next working member of etcd. Any thread.</summary>
internal sealed class EtcdUpstream : IDisposable
{
    private static readonly TimeSpan PingDelay = TimeSpan.FromSeconds(5);

    private readonly SocketsHttpHandler _handler;

    /// <exception cref="FormatException">The client certificate names a user, and all clients would have its permissions.</exception>
    public EtcdUpstream(EtcdProxyFlags flags, IReadOnlyList<string> addresses, EtcdEndpoints endpoints, ILogger<EtcdUpstream> logger)
    {
        var tls = FindTls(flags, addresses);
        Url = $"{(tls is null ? "http" : "https")}://{endpoints.All[0].Name}";
        var listener = new RelayListener(new IPEndPoint(IPAddress.Loopback, 0), null, Timeout.InfiniteTimeSpan);
        var connector = new TargetConnector(listener, endpoints, TimeProvider.System, logger);
        _handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            AutomaticDecompression = DecompressionMethods.None,
            UseCookies = false,
            EnableMultipleHttp2Connections = true,
            KeepAlivePingDelay = PingDelay,
            KeepAlivePingTimeout = PingDelay,
            ConnectCallback = (connection, cancellationToken) =>
                ConnectAsync(connector, tls, connection.InitialRequestMessage.Version, cancellationToken),
        };
        Client = new HttpMessageInvoker(new SingleSendHandler(_handler));
    }

    /// <summary>Gets the URL of requests, with any member.</summary>
    public string Url { get; }

    public HttpMessageInvoker Client { get; }

    /// <summary>Returns the TLS options for connections to the members; null if they have no TLS.</summary>
    /// <exception cref="FormatException">The client certificate names a user, and all clients would have its permissions.</exception>
    public static SslClientAuthenticationOptions? FindTls(EtcdProxyFlags flags, IEnumerable<string> addresses) =>
        addresses.Any(static address => address.StartsWith("https:", StringComparison.OrdinalIgnoreCase))
            || flags.Find("cacert") is not null || flags.Find("cert") is not null || flags.IsOn("insecure-skip-tls-verify")
            ? ReadTls(flags)
            : null;

    /// <summary>Returns how a request is sent.</summary>
    public static ForwarderRequestConfig ConfigOf(bool isGrpc) => new()
    {
        ActivityTimeout = Timeout.InfiniteTimeSpan,
        Version = isGrpc ? HttpVersion.Version20 : HttpVersion.Version11,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
    };

    /// <summary>Returns a channel for calls of the proxy itself. It uses the same connections, and does not close them.</summary>
    public GrpcChannel CreateChannel() => GrpcChannel.ForAddress(Url, new GrpcChannelOptions { HttpHandler = _handler });

    /// <inheritdoc/>
    public void Dispose()
    {
        Client.Dispose();
        _handler.Dispose();
    }

    /// <summary>Connects to the next member, whose certificate must be valid for its own name.</summary>
    private static async ValueTask<Stream> ConnectAsync(
        TargetConnector connector, SslClientAuthenticationOptions? tls, Version version, CancellationToken cancellationToken)
    {
        if (await connector.ConnectAsync(IPAddress.Loopback, header: null, cancellationToken) is not var (member, socket))
        {
            throw new IOException("No endpoint accepts connections.");
        }

        var stream = new NetworkStream(socket, ownsSocket: true);
        var protocol = version == HttpVersion.Version20 ? SslApplicationProtocol.Http2 : SslApplicationProtocol.Http11;
        return tls is null
            ? stream
            : await ClientHandshake.SecureAsync(stream, tls, ((EtcdEndpoint)member).Host, protocol, cancellationToken);
    }

    [SuppressMessage(
        "Security", "CA5359:Do not disable certificate validation", Justification = "--insecure-skip-tls-verify asks for it by name.")]
    private static SslClientAuthenticationOptions ReadTls(EtcdProxyFlags flags)
    {
        var own = flags.Find("cert") is { } file ? PemFiles.ReadCertificate(file, flags.Find("key")) : null;
        var name = own?.Context.TargetCertificate.GetNameInfo(
            System.Security.Cryptography.X509Certificates.X509NameType.SimpleName, forIssuer: false);
        if (!string.IsNullOrEmpty(name))
        {
            throw new FormatException(
                $"--cert has non empty Common Name ({name}), so all clients would have the permissions of this user. Use a certificate "
                + "without a name");
        }

        var options = ClientHandshake.CreateOptions(
            flags.Find("cacert") is { } authorities ? PemFiles.ReadAuthorities(authorities) : null, own);
        if (flags.IsOn("insecure-skip-tls-verify"))
        {
            options.RemoteCertificateValidationCallback = static (_, _, _, _) => true;
        }

        return options;
    }
}
