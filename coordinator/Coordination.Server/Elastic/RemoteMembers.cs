using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text.Json;
using Coordination.Replication.Directories;
using Coordination.Server.Cluster;
using Coordination.Server.Incarnations;
using Coordination.Server.Tls;
using Coordination.Transport.Links;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Server.Elastic;

/// <summary>
/// Discovers the members of a cluster, and sends requests to their peer ports. After the first discovery it accepts only that cluster's id,
/// because addresses can be reassigned to other applications. Thread-safe.
/// </summary>
internal sealed class RemoteMembers : IDisposable
{
    /// <summary>The time for a connection, and for a list of members.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>How long to wait for further member lists after the first one. Unreachable addresses never respond.</summary>
    private static readonly TimeSpan LateAnswers = TimeSpan.FromMilliseconds(200);

    /// <summary>The time after which a member that does not answer a ping loses its calls and streams.</summary>
    private static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(3);

    private readonly SeedLookup _seeds;
    private readonly SocketsHttpHandler _handler;
    private readonly HttpClient _http;
    private volatile IReadOnlyList<string> _known = [];
    private ulong _clusterId;
    private ulong _firstTerm;

    public RemoteMembers(Func<CancellationToken, Task<IEnumerable<Uri>>> findSeeds, OutgoingTls? tls)
    {
        _seeds = new SeedLookup(findSeeds, TimeProvider.System);
        _handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            ConnectTimeout = Timeout,
            EnableMultipleHttp2Connections = true,
            KeepAlivePingDelay = Timeout,
            KeepAlivePingTimeout = PingTimeout,
            ConnectCallback = (context, cancellationToken) => ConnectAsync(context, tls, cancellationToken),
        };
        _http = new HttpClient(_handler, disposeHandler: false);
    }

    /// <summary>Asks a server for peer URLs. The host is the name of its seed, for TLS. Returns null if it does not answer.</summary>
    private delegate Task<string[]?> Question(Uri server, string? host);

    /// <summary>Gets the id of the cluster; 0 until it is known.</summary>
    public ulong ClusterId => Volatile.Read(ref _clusterId);

    /// <summary>Gets or sets the peer URLs of the members, which can be outdated.</summary>
    public IReadOnlyList<string> Known { get => _known; set => _known = value; }

    /// <summary>Gets or sets the rule for changing to a restored cluster; null for a silo, whose grains would be outdated there.</summary>
    public ClusterSuccession? Succession { get; set; }

    /// <summary>Gets the reason why the last search found no member, for messages.</summary>
    public string Problem { get; private set; } = "no member has answered yet";

    /// <summary>Gets a value that indicates whether a seed has named another cluster since a member of this one last responded.</summary>
    public bool SeedsHaveOtherCluster { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>Returns whether an exception of a request means that there is no response.</summary>
    /// <remarks>HttpClient does not wrap the error of a connection that is reset just after it was accepted.</remarks>
    public static bool IsUnanswered(Exception failure) =>
        failure is HttpRequestException or IOException or SocketException or OperationCanceledException;

    /// <summary>Keeps to the cluster of this process's data directory.</summary>
    public void KeepTo(ulong clusterId) => Volatile.Write(ref _clusterId, clusterId);

    /// <summary>
    /// Keeps members from before a restore from answering this process. They could report that its member was removed, and it would then
    /// delete the restored data.
    /// </summary>
    public void KeepTo(Incarnation? incarnation) =>
        Volatile.Write(ref _firstTerm, incarnation is { IsPending: true } ? ulong.MaxValue : incarnation?.Term ?? 0);

    /// <summary>Asks the known members and the seeds for the members.</summary>
    /// <returns>Whether any server answered, even one that is starting or that belongs to another cluster.</returns>
    public async Task<bool> SearchAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);

        // The first search decides whether a cluster exists, so the lookup must not shorten the time for responses.
        limit.CancelAfter(ClusterId == 0 ? Timeout + SeedLookup.Patience : Timeout);
        var all = await AskAllAsync((server, host) => AskAsync(server, host, limit), limit.Token);
        cancellationToken.ThrowIfCancellationRequested();
        if (Succession?.EndSearch(ClusterId) is { } successor)
        {
            KeepTo(successor);
            Known = [];
            return await SearchAsync(cancellationToken);
        }

        // Merge all lists, because a partitioned member returns an outdated one.
        if (all is [_, ..] members)
        {
            Known = members;
        }

        return all is not null;
    }

    /// <summary>Sends a request to a member, and reads the whole response.</summary>
    public async Task<HttpResponseMessage> PostAsync(
        string member, string path, byte[] body, Action<HttpRequestMessage> configure, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(new Uri(member), path));
        request.Content = new ByteArrayContent(body);
        foreach (var (name, value) in GetHeaders())
        {
            request.Headers.Add(name, value);
        }

        configure(request);
        return await _http.SendAsync(request, cancellationToken);
    }

    /// <summary>Sends a request to the known members and the seeds, and returns the peer URLs that their answers contain.</summary>
    /// <param name="path">The path.</param>
    /// <param name="body">The request.</param>
    /// <param name="read">Receives each successful answer as it arrives, and returns its peer URL or null.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    public async Task<string[]> PostToAllAsync(string path, byte[] body, Func<string, string?> read, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Timeout);
        var found = await AskAllAsync(PostToAsync, limit.Token);
        cancellationToken.ThrowIfCancellationRequested();
        return found ?? [];

        async Task<string[]?> PostToAsync(Uri server, string? host)
        {
            try
            {
                using var response = await PostAsync(server.AbsoluteUri, path, body, request => request.Headers.Host = host, limit.Token);
                return response.IsSuccessStatusCode && read(await response.Content.ReadAsStringAsync(limit.Token)) is { } url ? [url] : [];
            }
            catch (Exception failure) when (IsUnanswered(failure))
            {
                return null;
            }
        }
    }

    /// <summary>Opens one of the <see cref="RemoteStreams"/> of a member.</summary>
    public AsyncDuplexStreamingCall<TRequest, TResponse> OpenStream<TRequest, TResponse>(
        string member, Method<TRequest, TResponse> method, CancellationToken ended)
        where TRequest : class
        where TResponse : class
    {
        Metadata headers = [.. GetHeaders().Select(static header => new Metadata.Entry(header.Name, header.Value))];
        var channel = GrpcChannel.ForAddress(member, new GrpcChannelOptions { HttpHandler = _handler, MaxReceiveMessageSize = null });
        var call = channel.CreateCallInvoker()
            .AsyncDuplexStreamingCall(RemoteStreams.OnPeerPort(method), host: null, new CallOptions(headers, cancellationToken: ended));

        // The channel has only this call, and does not own the connections.
        return new(call.RequestStream, call.ResponseStream, call.ResponseHeadersAsync, call.GetStatus, call.GetTrailers, channel.Dispose);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _http.Dispose();
        _handler.Dispose();
    }

    private static string[]? Join(string[]?[] lists) =>
        lists.All(static list => list is null) ? null : [.. lists.SelectMany(static list => list ?? []).Distinct()];

    private static async ValueTask<Stream> ConnectAsync(
        SocketsHttpConnectionContext context, OutgoingTls? tls, CancellationToken cancellationToken)
    {
        var stream = new NetworkStream(await UnixSocketUrl.ConnectAsync(context.DnsEndPoint, cancellationToken), ownsSocket: true);
        var request = context.InitialRequestMessage;
        var server = request.Headers.Host is { } host ? new Uri($"{request.RequestUri!.Scheme}://{host}") : request.RequestUri!;
        var protocol = request.Version == HttpVersion.Version20 ? SslApplicationProtocol.Http2 : SslApplicationProtocol.Http11;
        return tls is not null && UrlScheme.IsSecured(server)
            ? await tls.SecureAsync(stream, server, protocol, cancellationToken)
            : stream;
    }

    private IEnumerable<(string Name, string Value)> GetHeaders() =>
    [
        (MemberEndpoints.ClusterHeader, MemberEndpoints.DescribeCluster(ClusterId)),
        (ElasticEndpoints.FirstTermHeader, $"{Volatile.Read(ref _firstTerm)}"),
    ];

    /// <summary>Asks the known members and the seeds, and merges their lists. Returns null if no server answers.</summary>
    private async Task<string[]?> AskAllAsync(Question ask, CancellationToken limit) =>
        Join(await Task.WhenAll(Known.Select(url => ask(new Uri(url), host: null)).Append(AskSeedsAsync(ask, limit))));

    private async Task<string[]?> AskSeedsAsync(Question ask, CancellationToken limit)
    {
        var seeds = await _seeds.FindAsync(limit);
        Problem = seeds.Problem ?? Problem;
        return Join(await Task.WhenAll(seeds.Servers.Select(server => ask(server.Url, server.Host)))) ?? (seeds.IsComplete ? null : []);
    }

    /// <returns>The peer URLs of the members; none if the server has no list of this cluster; null if it does not answer.</returns>
    private async Task<string[]?> AskAsync(Uri server, string? host, CancellationTokenSource limit)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(server, MemberEndpoints.Path)) { Headers = { Host = host } };
            using var response = await _http.SendAsync(request, limit.Token);
            var cluster = response.Headers.TryGetValues(MemberEndpoints.ClusterHeader, out var ids)
                && ulong.TryParse(ids.First(), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id) ? id : 0;
            Interlocked.CompareExchange(ref _clusterId, cluster, 0);
            var isOwn = cluster != 0 && cluster == ClusterId;

            // Only a seed can lead to a successor. The former address of a member can belong to another application.
            if (isOwn || (cluster != 0 && host is not null))
            {
                var hasReport = response.Headers.TryGetValues(IncarnationReport.Header, out var reports);
                Succession?.Record(server, cluster, hasReport ? IncarnationReport.Parse(reports!.First()) : null);
            }

            if (!isOwn)
            {
                Problem = $"{server.Authority} is starting, or is not a member of this cluster";
                SeedsHaveOtherCluster |= host is not null && ids is not null;
                return [];
            }

            SeedsHaveOtherCluster = false;
            using var json = JsonDocument.Parse(await response.Content.ReadAsByteArrayAsync(limit.Token));
            limit.CancelAfter(LateAnswers);
            return [.. json.RootElement.EnumerateArray().Select(static member => member.GetProperty("peerURLs")[0].GetString()!)];
        }
        catch (Exception failure) when (IsUnanswered(failure) || failure is JsonException)
        {
            Problem = $"{server.Authority} does not answer ({failure.GetBaseException().Message.TrimEnd('.')})";
            return null;
        }
    }
}
