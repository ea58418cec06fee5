using System.Net;
using Coordination.Api;
using Coordination.Api.Applications;
using Coordination.Api.Grains;
using Coordination.Discovery;
using Coordination.Partitioning.Corruption;
using Coordination.Partitioning.Members;
using Coordination.Replication.Hosting;
using Coordination.Server.Configuration;
using Coordination.Server.Hosting;
using Coordination.Server.Http;
using Coordination.Server.Identity;
using Coordination.Server.Logging;
using Coordination.Server.Trust;

namespace Coordination.Server;

/// <summary>
/// A running node with its data directory, store and ports. The program <c>coordinator</c> runs one. Tests and applications can run several
/// in one process, each with its own ports and data directory. Thread-safe.
/// </summary>
/// <remarks>A node that stops closes the client ports first and the store last.</remarks>
public sealed partial class CoordinatorNode : IAsyncDisposable
{
    private readonly NodeFoundation _foundation;
    private readonly WebApplication _application;
    private readonly TemporaryFolder? _folder;
    private readonly ILogger _logger;
    private int _disposals;

    private CoordinatorNode(
        NodeOptions options, NodeFoundation foundation, WebApplication application, TemporaryFolder? folder, ILogger logger)
    {
        _foundation = foundation;
        _application = application;
        _folder = folder;
        _logger = logger;
        Failed = LogFailureAsync(expectsRemoval: options.Elastic is not null);
    }

    /// <summary>
    /// Gets the URLs of this node for clients on the same machine, one for each URL that it listens on, with the actual ports.
    /// </summary>
    public IReadOnlyList<Uri> ClientUrls => [.. _foundation.Ports.ClientAddresses.Select(static address => address.Url)];

    /// <summary>Gets the first of <see cref="ClientUrls"/>.</summary>
    public Uri ClientUrl => ClientUrls[0];

    /// <summary>Gets the URLs that serve only metrics and health.</summary>
    public IReadOnlyList<Uri> MetricsUrls => [.. _foundation.Ports.MetricsAddresses.Select(static address => address.Url)];

    /// <summary>Gets the addresses of the DNS server with the actual ports; empty if it is off.</summary>
    public IReadOnlyList<IPEndPoint> DnsEndPoints => Services.GetService<DiscoveryHost>()?.DnsEndPoints ?? [];

    /// <summary>Gets the addresses that offer lists of services, with the actual ports; empty if they are off.</summary>
    public IReadOnlyList<IPEndPoint> ListsEndPoints => Services.GetService<DiscoveryHost>()?.ListsEndPoints ?? [];

    /// <summary>Gets the id of the cluster, from the data directory.</summary>
    public ulong ClusterId => _foundation.Directory.Identity.ClusterId;

    /// <summary>Gets the id of this member, from the data directory.</summary>
    public ulong MemberId => _foundation.Directory.Identity.MemberId;

    /// <summary>
    /// Gets a task that completes with the reason when the node cannot continue, because its disk failed, an invariant is broken, or its
    /// member was removed from the cluster. Dispose the node then, and find the cause before you start it again.
    /// </summary>
    public Task<Exception> Failed { get; }

    /// <summary>Gets the store, the network and the other parts below the client ports.</summary>
    internal NodeFoundation Foundation => _foundation;

    /// <summary>Gets the services of the web application.</summary>
    internal IServiceProvider Services => _application.Services;

    /// <summary>Starts a node. When the task completes, the node has answered a linearizable read and serves clients.</summary>
    /// <param name="options">The configuration.</param>
    /// <param name="cancellationToken">Cancels the start. Files that were written remain.</param>
    /// <exception cref="NodeStartException">
    /// The node cannot start: an option is out of its limits, the data directory is in use, damaged, of another version or not writable, or
    /// a port is taken.
    /// </exception>
    public static async Task<CoordinatorNode> StartAsync(NodeOptions options, CancellationToken cancellationToken = default)
    {
        OptionLimits.Check(options);
        return await StartAsync(options, [], progress: null, cancellationToken);
    }

    /// <summary>
    /// Starts a node for a test or an application, on free ports of the loopback interface. Unless the options name a data directory, it
    /// uses a temporary folder, which is deleted with the node.
    /// </summary>
    /// <param name="configure">Changes the options of an embedded node.</param>
    /// <param name="loggers">The factory of the node's loggers, which the node does not dispose; null to log nothing.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="NodeStartException">The node cannot start.</exception>
    public static async Task<CoordinatorNode> StartEmbeddedAsync(
        Func<NodeOptions, NodeOptions>? configure = null, ILoggerFactory? loggers = null, CancellationToken cancellationToken = default)
    {
        var folder = TemporaryFolder.Create();
        try
        {
            var options = EmbeddedOptions.In(folder.Path);
            options = EmbeddedOptions.Complete(configure?.Invoke(options) ?? options);
            OptionLimits.Check(options);
            if (!options.DataDirectory.StartsWith(folder.Path, StringComparison.Ordinal))
            {
                // Not needed, and a killed process would leave it.
                folder.Dispose();
            }

            return await StartAsync(options, [], NodeLogging.To(loggers, options), progress: null, folder, cancellationToken);
        }
        catch
        {
            folder.Dispose();
            throw;
        }
    }

    internal static Task<CoordinatorNode> StartAsync(
        NodeOptions options, IReadOnlyList<string> notices, IProgress<StartPhase>? progress, CancellationToken cancellationToken) =>
        StartAsync(options, notices, NodeLogging.Open(options), progress, folder: null, cancellationToken);

    /// <summary>Runs the check of <c>/livez</c>, and returns the problem, or null if this member is healthy.</summary>
    internal ValueTask<string?> CheckAliveAsync() => Services.GetRequiredService<NodeHealth>().CheckSerializableReadAsync();

    /// <inheritdoc cref="Replication.Leases.PartitionLeases.FindAllAsync"/>
    internal ValueTask<long[]?> FindLeasesAsync() => _foundation.Store.Default.Leases.FindAllAsync();

    /// <inheritdoc cref="Replication.Leases.PartitionLeases.Shorten"/>
    internal bool ShortenLease(long id, TimeSpan time) => _foundation.Store.Default.Leases.Shorten(id, time);

    /// <summary>Sets the <see cref="KeyUses.Listener"/>.</summary>
    internal void ObserveKeys(Action<string, bool> listener) => Services.GetRequiredService<KeyUses>().Listener = listener;

    /// <summary>Opens the log files again by their names, after a tool such as logrotate has renamed them.</summary>
    internal void ReopenLogs()
    {
        _foundation.ReopenLogs();
        Log.Reopened(_logger);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => StopAsync(handsOver: true);

    /// <summary>Stops the node. If all members stop together, a transfer of leadership would only wait for its timeout.</summary>
    internal async ValueTask StopAsync(bool handsOver)
    {
        if (Interlocked.Exchange(ref _disposals, 1) != 0)
        {
            return;
        }

        Log.Stopping(_logger);
        _foundation.Silo.Hosting.IsStopping = true;

        try
        {
            await ClosingSteps.RunAsync(
                () => handsOver ? new(_foundation.Store.HandOverLeadershipAsync()) : ValueTask.CompletedTask,

                // The connections of Orleans clients belong to the client ports, so the silo stops first.
                () => new(_foundation.Silo.StopAsync()),

                // Stops accepting connections, ends the streams, and waits for pending calls up to a timeout.
                () => new(_application.StopAsync()),
                _application.DisposeAsync, _foundation.DisposeAsync);
        }
        finally
        {
            _folder?.Dispose();
        }
    }

    private static async Task<CoordinatorNode> StartAsync(
        NodeOptions options, IReadOnlyList<string> notices, NodeLogging logging, IProgress<StartPhase>? progress, TemporaryFolder? folder,
        CancellationToken cancellationToken)
    {
        ILogger logger = logging.Loggers.CreateLogger<CoordinatorNode>();
        foreach (var notice in notices.Concat(ListeningNotices.Of(options)))
        {
            Log.Notice(logger, notice);
        }

        var foundation = await NodeFoundation.OpenAsync(options, logging, progress, cancellationToken);
        WebApplication? application = null;
        try
        {
            FormatKeeper.Check(ClusterFormat.Find(foundation.Store.Default.Metadata.Current));
            application = NodeApplication.Build(options, foundation);
            if (options.InitialCorruptCheck && !foundation.Store.IsWitness)
            {
                var checks = application.Services.GetRequiredService<CorruptionChecks>();
                await StartStep.RunAsync(stop => CheckDataAsync(checks, stop), foundation.Ended, cancellationToken);
            }

            await (application.Services.GetService<FirstStart>()?.RunAsync() ?? Task.CompletedTask);
            await StartListeningAsync(application, cancellationToken);
            foundation.Ports.ClientsOpened.SetResult();
            CheckVersion(foundation.Members.Version);
            var advertised = new AdvertisedUrls(options.AdvertiseClientUrls, foundation.Ports.ClientAddresses);
            await StartStep.RunAsync(
                stop => foundation.Members.PublishAsync(
                    options.Name, options.Zone ?? string.Empty, options.LeaderZone ?? string.Empty, EtcdVersion.Server, advertised, stop),
                foundation.Ended, cancellationToken);
            application.Services.GetRequiredService<FormatKeeper>();
            var node = new CoordinatorNode(options, foundation, application, folder, logger);
            node.LogReady();
            if (!foundation.Store.IsWitness)
            {
                foundation.Silo.Start(application.Services.GetRequiredService<GrainApi>());
            }

            return node;
        }
        catch
        {
            // Releases the directory and the ports; the caller handles the exception.
            await ClosingSteps.RunAsync(
                () => new(application?.StopAsync(CancellationToken.None) ?? Task.CompletedTask),
                () => application?.DisposeAsync() ?? ValueTask.CompletedTask, foundation.DisposeAsync);
            throw;
        }
    }

    /// <summary>Refuses a release that may not understand what the other members write to the log.</summary>
    private static void CheckVersion(ClusterVersion cluster)
    {
        if (Version.Parse(EtcdVersion.Server) < cluster.Current)
        {
            throw new NodeStartException(
                $"invalid downgrade; server version is lower than determined cluster version: this is {EtcdVersion.Server}, and all "
                + $"members have run {cluster.Current.ToString(2)}. Start the later release, or enable a downgrade on it first: "
                + $"etcdctl downgrade enable {EtcdVersion.Server[..EtcdVersion.Server.LastIndexOf('.')]}");
        }
    }

    /// <summary>Refuses to serve data that differ from the data of other members.</summary>
    private static async Task CheckDataAsync(CorruptionChecks checks, CancellationToken cancellationToken)
    {
        if (await checks.FindOwnDamageAsync(cancellationToken) is { } difference)
        {
            throw new NodeStartException(
                $"The data of this member differ from the data of other members: {difference}. Remove the member from the cluster, and add "
                + "it again without its data.");
        }
    }

    private static async Task StartListeningAsync(WebApplication application, CancellationToken cancellationToken)
    {
        try
        {
            await application.StartAsync(cancellationToken);
        }
        catch (IOException exception)
        {
            var remedy = exception.Message.StartsWith("DNS", StringComparison.Ordinal)
                ? "add --dns-listen=127.0.0.1:0 for a free one"
                : "give another URL to listen on";
            throw new NodeStartException(
                $"The node cannot listen: {exception.Message.TrimEnd('.')}. Stop what uses the port, or {remedy}.", exception);
        }
    }

    private void LogReady()
    {
        if (_foundation.Store.IsWitness)
        {
            Log.Witness(_logger);
        }

        var urls = string.Join(',', ClientUrls.Select(static url => url.OriginalString));
        Log.Ready(_logger, urls);
    }

    private async Task<Exception> LogFailureAsync(bool expectsRemoval)
    {
        var failure = await _foundation.Ended;
        if (!_foundation.Store.Failed.IsCompleted)
        {
            // The other members reject this one, so nothing would complete its pending calls. Their clients continue elsewhere.
            _foundation.Store.Halt();
        }

        if (failure is not MemberRemovedException)
        {
            Log.Failed(_logger, failure);
        }
        else if (!expectsRemoval)
        {
            Log.Removed(_logger);
        }

        return failure;
    }

    private static partial class Log
    {
        [LoggerMessage(EventId = 5000, Level = LogLevel.Information, Message = "ready to serve client requests on {Urls}")]
        public static partial void Ready(ILogger logger, string urls);

        [LoggerMessage(
            EventId = 5031, Level = LogLevel.Information,
            Message = "this member is a witness: it votes and stores the log, has no data, and refuses requests for data")]
        public static partial void Witness(ILogger logger);

        [LoggerMessage(EventId = 5002, Level = LogLevel.Information, Message = "stopping: ending streams and waiting for calls under way")]
        public static partial void Stopping(ILogger logger);

        [LoggerMessage(EventId = 5003, Level = LogLevel.Critical, Message = "the node cannot go on")]
        public static partial void Failed(ILogger logger, Exception failure);

        [LoggerMessage(
            EventId = 5006, Level = LogLevel.Error,
            Message = "the member has been permanently removed from the cluster; the data-dir used by this member must be removed")]
        public static partial void Removed(ILogger logger);

        [LoggerMessage(EventId = 5004, Level = LogLevel.Warning, Message = "{Notice}")]
        public static partial void Notice(ILogger logger, string notice);

        [LoggerMessage(EventId = 5005, Level = LogLevel.Information, Message = "reopened the log files")]
        public static partial void Reopened(ILogger logger);
    }
}
