using System.Diagnostics.Metrics;
using Coordination.Api.Timelines;
using Coordination.Partitioning.Members;
using Coordination.Replication.Directories;
using Coordination.Server.Bootstrap;
using Coordination.Server.Cluster;
using Coordination.Server.Identity;
using Coordination.Server.Incarnations;
using Coordination.Server.Logging;
using Coordination.Server.Metrics;
using Coordination.Server.Tls;
using Coordination.Server.Trust;

namespace Coordination.Server.Hosting;

/// <summary>
/// The member that this node runs, before it is connected to others: loggers, meters, the locked data directory, certificates and ports.
/// </summary>
internal sealed class LocalMember : IAsyncDisposable
{
    private readonly ServiceProvider _services;
    private readonly Client.ThreadPoolWatchdog _watchdog;

    private LocalMember(
        NodeOptions options, NodeLogging logging, ServiceProvider services, DataDirectory directory, NodeTls tls, MemberListReader reader)
    {
        _services = services;
        Options = options.PeerSeeds is null
            ? options
            : options with { Locator = new(options.InitialAdvertisePeerUrls[0].OriginalString, options.TimeProvider) };
        Logging = logging;
        Directory = directory;
        Tls = tls;
        Reader = reader;
        Ports = new NodePorts(options, tls);
        Incarnation = new LocalIncarnation(
            directory, new SecondClusterMark(directory), reader, options.TimeProvider, logging.Loggers.CreateLogger<LocalIncarnation>());
        Members = new ClusterMembers(
            directory.Identity, directory.IsNew, options.TimeProvider, logging.Loggers.CreateLogger<ClusterMembers>());
        Timelines = LayerOptions.FindTimelines(options, directory) is { } timelines
            ? new TimelineKeeper(timelines, options.TimeProvider, logging.Loggers.CreateLogger<TimelineKeeper>())
            : null;
        _watchdog = new(tolerance: TimeSpan.Zero, logging.Loggers.CreateLogger("Coordination.Replication"));
    }

    /// <summary>Gets the configuration, with the initial members that discovery has found.</summary>
    public NodeOptions Options { get; }

    public TimeProvider Time => Options.TimeProvider;

    public NodeLogging Logging { get; }

    public ILoggerFactory Loggers => Logging.Loggers;

    public IMeterFactory Meters => _services.GetRequiredService<IMeterFactory>();

    public NodeMetrics Metrics => _services.GetRequiredService<NodeMetrics>();

    public PrometheusExporter Exporter => _services.GetRequiredService<PrometheusExporter>();

    public DataDirectory Directory { get; }

    public StoredIdentity Identity => Directory.Identity;

    public LocalIncarnation Incarnation { get; }

    public NodeTls Tls { get; }

    /// <summary>Gets the issuer of this member's certificate; null without the built-in CA.</summary>
    public MemberCertificate? Certificate { get; private init; }

    /// <summary>Gets what asks other members for the list of members.</summary>
    public MemberListReader Reader { get; }

    public NodePorts Ports { get; }

    public ClusterMembers Members { get; }

    /// <summary>Gets the keeper of the timelines; null if this member records none.</summary>
    public TimelineKeeper? Timelines { get; }

    /// <summary>Gets a value that indicates whether this start removes all other members from the cluster.</summary>
    public bool TakesOver => Options.ForceNewCluster && !Directory.IsNew;

    /// <summary>Finds or creates the identity of this member. Owns <paramref name="logging"/>, even if it fails.</summary>
    /// <exception cref="NodeStartException">A part cannot be opened; the message names it.</exception>
    public static async Task<LocalMember> OpenAsync(NodeOptions options, NodeLogging logging, CancellationToken cancellationToken)
    {
        var services = BuildServices();
        DataDirectory? directory = null;
        MemberCertificate? certificate = null;
        NodeTls? tls = null;
        try
        {
            TakeoverMark.Check(options);
            options = await MemberDiscovery.FindAsync(options, logging.Loggers, cancellationToken);
            options = await Enrollment.PrepareAsync(options, logging.Loggers, cancellationToken);
            directory = DataDirectory.Open(options);
            certificate = options.Trust is { } trust ? new(options, trust, logging.Loggers.CreateLogger<MemberCertificate>()) : null;
            tls = NodeTls.Open(
                options, directory.Path, FindPeerUrls(options, directory), logging.Loggers, services.GetRequiredService<IMeterFactory>(),
                options.TimeProvider);
            var reader = new MemberListReader(tls.Outgoing);
            var identity = directory.HasIdentity
                ? directory.Identity
                : await new ClusterJoin(options, reader, options.TimeProvider, logging.Loggers.CreateLogger<ClusterJoin>())
                    .FindIdentityAsync(cancellationToken);
            var patient = reader.WithLongestTimeout();
            if (directory.IsNew && identity.HasJoined)
            {
                // Only the leader may know that this member has run. Initial members check later, because they need their peer port.
                await new BootstrapCheck(identity, patient, options.TimeProvider, logging.Loggers.CreateLogger<BootstrapCheck>())
                    .RunAsync(agreement: null, cancellationToken);
            }

            if (!directory.HasIdentity)
            {
                directory.Join(identity);
            }

            return new LocalMember(options, logging, services, directory, tls, reader) { Certificate = certificate };
        }
        catch
        {
            // Releases what was opened; the caller handles the exception.
            await CloseAsync(logging, services, directory, certificate, tls);
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _watchdog.Dispose();
        await (Timelines?.DisposeAsync() ?? ValueTask.CompletedTask);
        await CloseAsync(Logging, _services, Directory, Certificate, Tls);
    }

    private static ServiceProvider BuildServices()
    {
        var services = new ServiceCollection()
            .AddMetrics()
            .AddSingleton<NodeMetrics>()
            .AddSingleton<ProcessMetrics>()
            .AddSingleton<PrometheusExporter>()
            .BuildServiceProvider();

        // Created first, so that they see all measurements.
        services.GetRequiredService<PrometheusExporter>();
        services.GetRequiredService<ProcessMetrics>();
        return services;
    }

    /// <summary>Returns the URLs of all members, as far as this node knows them before it is connected.</summary>
    private static IEnumerable<Uri> FindPeerUrls(NodeOptions options, DataDirectory directory) => directory.HasIdentity
        ? directory.Identity.Members.SelectMany(static member => member.PeerUrls).Select(static url => new Uri(url))
        : options.InitialCluster.Values.SelectMany(static urls => urls);

    private static async ValueTask CloseAsync(
        NodeLogging logging, ServiceProvider services, DataDirectory? directory, MemberCertificate? certificate, NodeTls? tls)
    {
        try
        {
            await (certificate?.DisposeAsync() ?? ValueTask.CompletedTask);
            await (tls?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
        finally
        {
            directory?.Dispose();
            await services.DisposeAsync();
            logging.Dispose();
        }
    }
}
