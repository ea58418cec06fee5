using System.Diagnostics.Metrics;
using Coordination.Api.Timelines;
using Coordination.Api.Watching;
using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Members;
using Coordination.Replication.Directories;
using Coordination.Replication.Hosting;
using Coordination.Replication.Network;
using Coordination.Server.Cluster;
using Coordination.Server.Elastic;
using Coordination.Server.Identity;
using Coordination.Server.Incarnations;
using Coordination.Server.Logging;
using Coordination.Server.Metrics;
using Coordination.Server.Trust;
using Coordination.StateMachine.Metadata;
using Coordination.Storage.Files;

namespace Coordination.Server.Hosting;

/// <summary>
/// The parts of a node below its client ports: this member, the network, the store, and the silo. Opened first and closed last. Everything
/// else is a service in <see cref="NodeServices"/>.
/// </summary>
internal sealed partial class NodeFoundation : IAsyncDisposable
{
    private readonly LocalMember _member;
    private readonly ClusterNetwork _network;
    private readonly PeerDirectory _peers;
    private readonly IncarnationWatch _watch;

    private NodeFoundation(LocalMember member, ClusterNetwork network, PartitionHost store, PeerDirectory peers, IncarnationWatch watch)
    {
        _member = member;
        _network = network;
        _peers = peers;
        _watch = watch;
        Store = store;
        Partitions = new PartitionMaps(store.Default.Metadata, FindHosts, FindWitness);
        MapEditor = new PartitionMapEditor(store.Default.Metadata, Partitions);
        ReplicaLifecycle = new ReplicaLifecycle(store, MapEditor, member.Time, Loggers.CreateLogger<ReplicaLifecycle>());
        Silo = new NodeSilo(Members, Ports, member.Tls.Outgoing, store, member.Options, Loggers);
    }

    public ILoggerFactory Loggers => _member.Loggers;

    /// <summary>Gets the files of this node's certificates, and when they expire.</summary>
    public IEnumerable<(string File, DateTimeOffset Until)> CertificateExpiries => _member.Tls.Expiries;

    /// <inheritdoc cref="LocalMember.Certificate"/>
    public MemberCertificate? Certificate => _member.Certificate;

    /// <summary>Gets the outputs of the audit log; null if it is disabled.</summary>
    public AuditOutput? Audit => _member.Logging.Audit;

    /// <inheritdoc cref="LocalMember.Timelines"/>
    public TimelineKeeper? Timelines => _member.Timelines;

    public IMeterFactory Meters => _member.Meters;

    public NodeMetrics Metrics => _member.Metrics;

    public PrometheusExporter Exporter => _member.Exporter;

    public DataDirectory Directory => _member.Directory;

    /// <summary>Gets the ports. Those for members are open.</summary>
    public NodePorts Ports => _member.Ports;

    public ClusterMembers Members => _member.Members;

    public PartitionHost Store { get; }

    /// <summary>Gets the connection between the store's replicas and the other members.</summary>
    public ReplicaNetwork Replicas => _network.Replicas;

    /// <summary>Gets the ports for other members; null if there are none.</summary>
    public PeerPort? PeerPort => _network.Port;

    /// <summary>Gets the watches between members.</summary>
    public PeerWatches Watches => _network.Watches;

    /// <summary>Gets the partition map.</summary>
    public PartitionMaps Partitions { get; }

    /// <summary>Gets the access to the partition map in the store.</summary>
    public PartitionMapEditor MapEditor { get; }

    /// <summary>Gets what creates and deletes the replicas of this member.</summary>
    public ReplicaLifecycle ReplicaLifecycle { get; }

    public NodeSilo Silo { get; }

    /// <summary>
    /// Gets a task that completes with the reason when the node cannot continue: the store failed, or this member was removed from the
    /// cluster, or another incarnation has replaced the cluster.
    /// </summary>
    public Task<Exception> Ended => Task.WhenAny(Store.Failed, _watch.Outdated).Unwrap();

    /// <summary>
    /// Opens the peer ports and the store, and waits for a linearizable read, which needs a majority of the members. Owns
    /// <paramref name="logging"/>, even if it fails.
    /// </summary>
    /// <exception cref="NodeStartException">A part cannot be opened; the message names it.</exception>
    public static async Task<NodeFoundation> OpenAsync(
        NodeOptions options, NodeLogging logging, IProgress<StartPhase>? progress, CancellationToken cancellationToken)
    {
        var member = await LocalMember.OpenAsync(options, logging, cancellationToken);
        ClusterNetwork? network = null;
        PartitionHost? store = null;
        PeerDirectory? peers = null;
        IncarnationWatch? watch = null;
        try
        {
            var move = MemberMove.Create(member);
            await (move?.CheckAsync(cancellationToken) ?? Task.CompletedTask);
            await OriginalClusterCheck.RunAsync(member, cancellationToken);
            member.Incarnation.Prepare(member.TakesOver);
            network = await ClusterNetwork.StartAsync(member);
            if (member.Incarnation.IsUndecided)
            {
                progress?.Report(StartPhase.Joining);
                member.Incarnation.Join(await BootstrapAsync(member, cancellationToken));

                // A new network, so that no connection remains that was accepted under the previous id.
                (var previous, network) = (network, null);
                await previous.DisposeAsync();
                network = await ClusterNetwork.StartAsync(member);
            }

            progress?.Report(StartPhase.Recovering);
            store = await OpenStoreAsync(member, network, cancellationToken);
            BootstrapAgreement.DeleteVote(member.Directory.Path);
            network.Attach(store);
            member.Members.Attach(store.Default.Metadata);
            member.Incarnation.Attach(store.Default);
            member.Timelines?.Start(
                new TimelineHost(store, member.Members), RealFileSystem.Instance, member.Directory.Path, store.ClusterId);
            await TakeOverAsync(member, store, cancellationToken);
            peers = new PeerDirectory(
                network.Replicas.Network, store.Default, member.Members, member.Options.Locator?.Locations, member.Time,
                member.Incarnation.Mark, member.Loggers.CreateLogger<PeerDirectory>());
            watch = new IncarnationWatch(member, network.Replicas.Network);
            options.ReplicaOpened?.Invoke(store.Default);

            // A single member waits only until it has applied its own log.
            progress?.Report(member.Identity.Members.Count > 1 ? StartPhase.Joining : StartPhase.Recovering);
            var ended = Task.WhenAny(store.Failed, watch.Outdated).Unwrap();
            Task ReadAsync(CancellationToken stop) => AwaitReadAsync(member, store, stop);
            await StartStep.RunAsync(stop => move?.RunAsync(store.Default, ReadAsync, stop) ?? ReadAsync(stop), ended, cancellationToken);
            await StartStep.RunAsync(watch.CheckAsync, ended, cancellationToken);
            await StartStep.RunAsync(stop => RevisionStart.RunAsync(member, store, stop), ended, cancellationToken);
            return new NodeFoundation(member, network, store, peers, watch);
        }
        catch
        {
            // Releases what was opened; the caller handles the exception.
            await CloseAsync(member, network, store, peers, watch);
            throw;
        }
    }

    /// <summary>Opens the log files again by their names.</summary>
    public void ReopenLogs() => _member.Logging.Reopen();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await ClosingSteps.RunAsync(
            Silo.DisposeAsync, ReplicaLifecycle.DisposeAsync, () => CloseAsync(_member, _network, Store, _peers, _watch));
    }

    /// <summary>Waits for the other members at the first start. Prevents a member that lost its data from starting again.</summary>
    /// <returns>The incarnation that a restored or empty directory has to join; null if its cluster has none.</returns>
    private static async Task<Incarnation?> BootstrapAsync(LocalMember member, CancellationToken cancellationToken) =>
        member.Incarnation.Agreement is { } agreement
            ? await new BootstrapCheck(member.Identity, member.Reader, member.Time, member.Loggers.CreateLogger<BootstrapCheck>())
                .RunAsync(agreement, cancellationToken)
            : await member.Incarnation.AgreeAsync(cancellationToken);

    private static async Task<PartitionHost> OpenStoreAsync(
        LocalMember member, ClusterNetwork network, CancellationToken cancellationToken)
    {
        var path = member.Directory.Path;
        var skipped = new SkippedEntryCheck(
            member.Members, member.Tls.Outgoing, path, member.Time, member.Loggers.CreateLogger<SkippedEntryCheck>());
        var options = LayerOptions.OfStore(member) with
        {
            Network = network.Replicas,
            Listening = member.Ports.ClientsOpened.Task,
            ConfirmSkipped = (entries, metadata) => skipped.RunAsync(entries, metadata, cancellationToken),
        };
        LogFolder.Prepare(path, member.Options.LogDirectory, member.Loggers.CreateLogger<DataDirectory>());
        DataPermissions.Correct(path, member.Loggers.CreateLogger<DataDirectory>());
        try
        {
            // Leases expire while the machine is suspended, as they do for the sessions of clients.
            return await PartitionHost.OpenAsync(
                options, new WatchEventEncoder(), member.Loggers, Client.SuspendAwareTime.For(member.Time));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new NodeStartException($"The data directory {path} cannot be opened: {exception.Message.TrimEnd('.')}.", exception);
        }
    }

    /// <summary>Removes all other members from the cluster, if this start is to do that.</summary>
    private static async Task TakeOverAsync(LocalMember member, PartitionHost store, CancellationToken cancellationToken)
    {
        if (member.TakesOver)
        {
            member.Directory.Store(member.Identity);
            member.Incarnation.Mark.Clear();
            TakeoverMark.Set(member.Directory.Path);
            var takeover = new ClusterTakeover(store, member.Members, member.Loggers.CreateLogger<ClusterTakeover>());
            await StartStep.RunAsync(takeover.RunAsync, store.Failed, cancellationToken);
        }
    }

    /// <summary>Repeats a linearizable read until a leader confirms it.</summary>
    private static async Task AwaitReadAsync(LocalMember member, PartitionHost store, CancellationToken cancellationToken)
    {
        while (!(await store.Default.ReadAsync().AsTask().WaitAsync(cancellationToken)).IsConfirmed)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (store.Default.GetStatus().Leader != 0)
            {
                // A new member receives the data, which has its own messages.
                continue;
            }

            // An added member gets its vote and publishes its name after it has received the data from a leader.
            var voters = member.Members.All.Count(static member => member is { IsVoter: true, Name.Length: > 0 });
            var advice = member.Members.Find(member.Members.SelfId) is { Name.Length: 0 } ? ". This new member has no vote yet"
                : member.Options.Trust is { Pod: null } ? ". If they all have new addresses, list these in --peer-seeds"
                : "";
            LogWaiting(member.Loggers.CreateLogger<NodeFoundation>(), voters, (voters / 2) + 1, advice);
        }
    }

    private static ValueTask CloseAsync(
        LocalMember member, ClusterNetwork? network, PartitionHost? store, PeerDirectory? peers, IncarnationWatch? watch)
    {
        IAsyncDisposable?[] parts = [watch, peers, store, network, member];
        return new(ClosingSteps.RunAsync(parts.OfType<IAsyncDisposable>().Select(static part => (Func<ValueTask>)part.DisposeAsync)));
    }

    /// <summary>Returns the members that can have replicas of all partitions.</summary>
    private IReadOnlyList<ulong> FindHosts(MetadataSnapshot metadata) =>
    [
        .. Members.Read(metadata).Where(static member => member is { IsLearner: false, IsWitness: false })
            .Select(static member => member.Id),
    ];

    private ulong? FindWitness(MetadataSnapshot metadata) => Members.Read(metadata).FirstOrDefault(static member => member.IsWitness)?.Id;

    [LoggerMessage(
        EventId = 5010, Level = LogLevel.Warning,
        Message = "still waiting for a leader: of the {Members} voters of the cluster, {Quorum} have to run and reach each other{Advice}")]
    private static partial void LogWaiting(ILogger logger, int members, int quorum, string advice);
}
