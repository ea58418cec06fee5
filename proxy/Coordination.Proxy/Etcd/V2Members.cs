using System.Net.Sockets;
using System.Text.Json;

namespace Coordination.Proxy;

/// <summary>
/// The client URLs of the members that the HTTP proxy forwards to. It asks the members for them, and keeps their peer URLs in a file, as
/// etcd does, so that later starts do not depend on <c>--initial-cluster</c>. One loop updates; any thread reads.
/// </summary>
internal sealed partial class V2Members : BackgroundService
{
    private readonly ILogger _logger;
    private readonly FileInfo _file;
    private readonly TimeSpan _interval;
    private readonly TimeSpan _failureWait;
    private readonly Dictionary<string, DateTimeOffset> _failed = [];
    private readonly Lock _lock = new();
    private string[] _peers;
    private volatile string[] _urls = [];

    public V2Members(EtcdProxyFlags flags, ILogger<V2Members> logger)
    {
        _logger = logger;
        _file = new FileInfo(Path.Combine(flags.Find("data-dir") ?? $"{flags["name"]}.etcd", "proxy", "cluster"));
        _interval = Milliseconds(flags, "proxy-refresh-interval");
        _failureWait = Milliseconds(flags, "proxy-failure-wait");
        _peers = _file.Exists
            ? ReadFile()
            : [.. flags["initial-cluster"].Split(',').Select(static member => member.Split('=', 2)[^1].Trim())];
        Client = new HttpClient(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            SslOptions = ClientHandshake.CreateOptions(
                flags.Find("peer-trusted-ca-file") is { } authorities ? PemFiles.ReadAuthorities(authorities) : null,
                flags.Find("peer-cert-file") is { } own ? PemFiles.ReadCertificate(own, flags.Find("peer-key-file")) : null),
        })
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };
    }

    /// <summary>Gets the client for requests to the members.</summary>
    public HttpClient Client { get; }

    /// <summary>Gets the client URLs of the members that have not failed lately.</summary>
    public IReadOnlyList<string> Available
    {
        get
        {
            lock (_lock)
            {
                var now = DateTimeOffset.UtcNow;
                return [.. _urls.Where(url => !_failed.TryGetValue(url, out var at) || now - at >= _failureWait)];
            }
        }
    }

    /// <summary>Leaves a member out for some time.</summary>
    public void Report(string url)
    {
        lock (_lock)
        {
            _failed[url] = DateTimeOffset.UtcNow;
        }
    }

    /// <summary>Asks the peers for the list of members until one answers.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        foreach (var peer in _peers)
        {
            try
            {
                using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
                limit.CancelAfter(_failureWait);
                using var members = JsonDocument.Parse(await Client.GetByteArrayAsync($"{peer.TrimEnd('/')}/members", limit.Token));
                _urls = [.. Texts(members, "clientURLs")];
                _peers = [.. Texts(members, "peerURLs")];
                WriteFile();
                return;
            }
            catch (Exception failure) when (
                failure is HttpRequestException or SocketException or JsonException or OperationCanceledException)
            {
                LogUnreachable(_logger, peer, failure.Message);
            }
        }
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        Client.Dispose();
        base.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            await RefreshAsync(stoppingToken);
            var pause = _urls.Length == 0 ? TimeSpan.FromSeconds(1) : _interval;
            await Task.Delay(pause, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static TimeSpan Milliseconds(EtcdProxyFlags flags, string name) =>
        int.TryParse(flags[name], out var milliseconds) && milliseconds > 0
            ? TimeSpan.FromMilliseconds(milliseconds)
            : throw new FormatException($"--{name}={flags[name]} is not a number of milliseconds above 0");

    private static IEnumerable<string> Texts(JsonDocument members, string name) =>
        from member in members.RootElement.EnumerateArray()
        where member.TryGetProperty(name, out _)
        from url in member.GetProperty(name).EnumerateArray()
        select url.GetString();

    private string[] ReadFile()
    {
        using var json = JsonDocument.Parse(File.ReadAllText(_file.FullName));
        return [.. json.RootElement.GetProperty("PeerURLs").EnumerateArray().Select(static url => url.GetString()!)];
    }

    private void WriteFile()
    {
        PrivateFile.CreateDirectory(_file.DirectoryName!);
        using var file = PrivateFile.Create(_file.FullName);
        JsonSerializer.Serialize(file, new() { ["PeerURLs"] = _peers }, EtcdProxyJson.Default.Lists);
    }

    [LoggerMessage(EventId = 7125, Level = LogLevel.Warning, Message = "proxy: cannot read the members from {Peer}: {Reason}")]
    private static partial void LogUnreachable(ILogger logger, string peer, string reason);
}
