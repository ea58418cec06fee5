using System.Net;
using System.Net.Http;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>Checks the health of a member of the store's cluster by its <c>/health</c> endpoint. Any thread.</summary>
internal sealed class StoreProbe : IDisposable
{
    public const string OtherCluster = "it belongs to another cluster.";

    public static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(2);

    private readonly HttpClient _client;

    public StoreProbe(IOptions<CoordinationProxyOptions> options, OutgoingTls outgoing)
    {
        // Probes use the same TLS settings as the registry's client.
        var tls = StoreClient.OptionsOf(options.Value, outgoing.Coordinators, loggers: null, meters: null).TlsInUse;
        _client = new HttpClient(new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            ConnectTimeout = TimeMax,
            ConnectCallback = (connection, cancellationToken) => ConnectAsync(connection, tls, cancellationToken),
        })
        {
            Timeout = TimeMax,
            MaxResponseContentBufferSize = 1024 * 1024,
        };
    }

    /// <summary>Returns the error of a member; null if it is healthy.</summary>
    public async Task<string?> FindProblemAsync(StoreMember member, string? cluster, CancellationToken cancellationToken)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(member.Url, "/health"));
            request.Headers.Add(ClusterGuard.Header, cluster ?? ClusterGuard.Any);
            using var response = await _client.SendAsync(request, cancellationToken);
            return response.StatusCode switch
            {
                HttpStatusCode.OK => null,
                HttpStatusCode.PreconditionFailed => OtherCluster,
                var status => $"its /health returns {(int)status}.",
            };
        }
        catch (Exception failure) when (IsFailure(failure, cancellationToken))
        {
            return failure is HttpRequestException ? failure.Message : $"no response within {TimeMax}.";
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _client.Dispose();

    private static async ValueTask<Stream> ConnectAsync(
        SocketsHttpConnectionContext connection, SslClientAuthenticationOptions? tls, CancellationToken cancellationToken)
    {
        var socket = await UpstreamSocket.ConnectAsync(connection.DnsEndPoint, TimeSpan.Zero, cancellationToken);
        var stream = new NetworkStream(socket, ownsSocket: true);
        return tls is null || connection.InitialRequestMessage.RequestUri?.Scheme != Uri.UriSchemeHttps
            ? stream
            : await ClientHandshake.SecureAsync(
                stream, tls, connection.DnsEndPoint.Host, SslApplicationProtocol.Http11, cancellationToken);
    }

    private static bool IsFailure(Exception failure, CancellationToken cancellationToken) =>
        failure is HttpRequestException or AuthenticationException
        || (failure is OperationCanceledException && !cancellationToken.IsCancellationRequested);
}
