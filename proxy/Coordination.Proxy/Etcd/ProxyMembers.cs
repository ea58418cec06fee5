using System.Buffers.Binary;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Coordination.Protocol.Etcd;
using Google.Protobuf;

using Member = Coordination.Protocol.Etcd.Member;

namespace Coordination.Proxy;

/// <summary>
/// Registers the proxy under <c>--resolver-prefix</c>, and lists the registered proxies in place of the cluster's members, so that clients
/// which follow the list stay with the proxies. One loop registers; any thread lists.
/// </summary>
internal sealed class ProxyMembers : BackgroundService
{
    public const string ListPath = "/etcdserverpb.Cluster/MemberList";

    private static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly string _advertised;
    private readonly string? _folder;
    private readonly TimeSpan _timeToLive;
    private readonly CoordinationClient? _client;
    private readonly CoordinationNamespace? _keys;

    /// <exception cref="FormatException">Only one of the two flags for the registration is given.</exception>
    public ProxyMembers(EtcdProxyFlags flags, IReadOnlyList<string> endpoints)
    {
        _advertised = flags["advertise-client-url"];
        _folder = flags.Find("resolver-prefix")?.TrimEnd('/');
        _timeToLive = TimeSpan.FromSeconds(int.TryParse(flags["resolver-ttl"], out var seconds) ? seconds : 0);
        if ((_folder is null) != (_timeToLive <= TimeSpan.Zero))
        {
            throw new FormatException("--resolver-prefix and --resolver-ttl belong together; set both");
        }

        if (_folder is not null)
        {
            var tls = EtcdUpstream.FindTls(flags, endpoints);
            var options = new CoordinationClientOptions { Tls = tls };
            foreach (var endpoint in endpoints)
            {
                options.Endpoints.Add(new Uri($"{(tls is null ? "http" : "https")}://{endpoint.Split("://")[^1]}"));
            }

            _client = new CoordinationClient(options);
            _keys = _client.Root.InNamespace(flags["namespace"]);
        }
    }

    /// <summary>Answers a call for the list of members.</summary>
    public async Task AnswerAsync(HttpContext http)
    {
        var response = new MemberListResponse { Header = new ResponseHeader() };
        response.Members.AddRange((await FindAsync(http.RequestAborted)).Select(static proxy =>
            new Member { Name = proxy.Name, ClientURLs = { proxy.Address } }));
        var message = response.ToByteArray();
        var frame = new byte[GrpcFrames.HeaderLength + message.Length];
        BinaryPrimitives.WriteUInt32BigEndian(frame.AsSpan(1), (uint)message.Length);
        message.CopyTo(frame, GrpcFrames.HeaderLength);
        http.Response.ContentType = "application/grpc";
        await http.Response.Body.WriteAsync(frame, http.RequestAborted);
        http.Response.AppendTrailer("grpc-status", "0");
    }

    /// <inheritdoc/>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        if (_client is not null)
        {
            await _client.DisposeAsync();
        }
    }

    /// <summary>Registers again whenever the lease is lost.</summary>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (_keys is not null && !stoppingToken.IsCancellationRequested)
        {
            try
            {
                await using var session = await _keys.Leases.OpenSessionAsync(_timeToLive, stoppingToken);
                await _keys.KeyValues.PutAsync(
                    $"{_folder}/{_advertised}", Describe(), new PutOptions { Lease = session.Id }, stoppingToken);
                using var ended = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, session.LostToken);
                await Task.Delay(Timeout.Infinite, ended.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (CoordinationException)
            {
                // The cluster does not answer. Clients have the address of the proxy anyway.
                await Task.Delay(Pause, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Describes this proxy as etcd does: the metadata is JSON in a text.</summary>
    private string Describe() => new JsonObject
    {
        ["Op"] = 0,
        ["Addr"] = _advertised,
        ["Metadata"] = new JsonObject { ["name"] = Environment.MachineName }.ToJsonString(Readable),
    }.ToJsonString(Readable);

    private async Task<IReadOnlyList<(string Name, string Address)>> FindAsync(CancellationToken cancellationToken)
    {
        if (_keys is null)
        {
            return [(Environment.MachineName, _advertised)];
        }

        var found = await _keys.KeyValues.GetRangeAsync(KeyRange.Prefix($"{_folder}/"), cancellationToken: cancellationToken);
        return [.. found.KeyValues.Select(static stored => Read(stored.Value))];
    }

    private static string TextOf(JsonDocument json, string name) => json.RootElement.GetProperty(name).GetString() ?? string.Empty;

    private static (string Name, string Address) Read(Value value)
    {
        using var json = JsonDocument.Parse(value.Bytes);
        using var metadata = JsonDocument.Parse(json.RootElement.GetProperty("Metadata").GetString() ?? "{}");
        return (TextOf(metadata, "name"), TextOf(json, "Addr"));
    }
}
