using System.Net;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Coordination.Consul;

/// <summary>Offers Consul's HTTP API while its host runs.</summary>
internal sealed partial class ConsulServer(ConsulOptions options, ILoggerFactory loggers) : BackgroundService
{
    /// <summary>Each blocking query has a connection.</summary>
    private const int ConnectionsMax = 20_000;

    private const int RequestLineBytesMax = 32 * 1024;

    private const string Advice = "While authentication is enabled, the user of --registry-user, or that of the proxy, needs permission to "
        + "read and write the registry and consul/.";

    private readonly ILogger _logger = loggers.CreateLogger<ConsulServer>();
    private readonly CatalogCopy _catalog = new(options.Client, options.Registry);
    private readonly SessionStore _sessions = new(options.Client);
    private readonly KvChanges _keys = new(options.Client);
    private readonly RemoteDatacenter[] _datacenters = [.. options.Sites.Select(site => new RemoteDatacenter(site, options))];
    private PlainHttpServer? _server;

    /// <summary>Gets the addresses with the actual ports.</summary>
    public IReadOnlyList<IPEndPoint> EndPoints => _server?.EndPoints ?? [];

    private AgentNode Node => field ??= new AgentNode(_catalog, options);

    private HealthFailover? Failover => field ??= options.Sites.Count == 0 ? null : new HealthFailover(_catalog, options);

    /// <inheritdoc/>
    /// <exception cref="IOException">An address cannot be used.</exception>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        var json = new CatalogJson(options.Datacenter);
        Route[] routes =
        [
            .. new ClusterRoutes(options).All, .. new CatalogRoutes(_catalog, json, Node, Failover).All,
            .. new AgentRoutes(_catalog, json, Node).All, .. new RegisterRoutes(_catalog, Node, options).All, .. Node.All,
            .. new ExternalRoutes(_catalog).All,
            .. new KvRoutes(_keys.Changes).All.Select(static route => route with { Kind = RouteKind.Values }),
            .. new SessionRoutes(_sessions, options.NodeName).All,
        ];
        var router = new Router(routes, _datacenters, options, _logger);
        _server = await PlainHttpServer.StartAsync(
            "Consul's API", options.Listen, router.RespondAsync, SetLimits, loggers, cancellationToken,
            options.Guard is { } guard ? guard with { KindOf = router.KindOf } : null);
        foreach (var endPoint in EndPoints)
        {
            Log.Ready(_logger, endPoint);
        }

        await base.StartAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _server, null) is { } server)
        {
            await server.DisposeAsync();
        }

        await base.StopAsync(cancellationToken);
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // If a takeover fails, the previous process must keep the registration of the node.
        await Programs.SharedSockets.MayAccept.WaitAsync(stoppingToken);
        var port = EndPoints is [var first, ..] ? first.Port : 0;
        await Task.WhenAll(
            RepeatAsync("register the node", token => Node.RunAsync(port, token)),
            options.ChecksLoopback ? RepeatAsync("run local checks", new LocalChecks(_catalog, options).RunAsync) : Task.CompletedTask,
            RepeatAsync("follow the registry", _catalog.FollowAsync),
            Task.WhenAll(_datacenters.Select(site => RepeatAsync($"follow the site {site.Name}", site.Catalog.FollowAsync))),
            Failover is null ? Task.CompletedTask : RepeatAsync("choose between the sites", Failover.RunAsync),
            RepeatAsync("follow the sessions", _sessions.FollowAsync),
            RepeatAsync("follow the keys", _keys.FollowAsync),
            RepeatAsync("update expired checks", new CheckExpiry(_catalog, options.Client, options.Time).RunAsync),
            RepeatAsync("release the keys of expired sessions", _sessions.EndExpiredAsync));

        Task RepeatAsync(string purpose, Func<CancellationToken, Task> work) =>
            new RetryLoop($"{purpose} for Consul's API", Advice, _logger, TimeProvider.System).RunAsync(work, stoppingToken);
    }

    private static void SetLimits(KestrelServerLimits limits)
    {
        limits.MaxConcurrentConnections = ConnectionsMax;
        limits.MaxRequestLineSize = RequestLineBytesMax;
        limits.MaxRequestBodySize = ConsulRequest.JsonBytesMax;
    }

    private static partial class Log
    {
        [LoggerMessage(EventId = 7240, Level = LogLevel.Information, Message = "offering Consul's API on http://{EndPoint}")]
        public static partial void Ready(ILogger logger, IPEndPoint endPoint);
    }
}
