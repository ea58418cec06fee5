using System.Diagnostics.CodeAnalysis;
using Coordination.Api;
using Coordination.Api.Access;
using Coordination.Api.Administration;
using Coordination.Api.Admission;
using Coordination.Api.Applications;
using Coordination.Api.Audit;
using Coordination.Api.Calls;
using Coordination.Api.Etcd;
using Coordination.Api.Grains;
using Coordination.Api.Json;
using Coordination.Api.Local;
using Coordination.Api.Locking;
using Coordination.Api.Locking.Waiters;
using Coordination.Api.Locking.Writes;
using Coordination.Api.Recipes;
using Coordination.Api.Requests;
using Coordination.Api.Timelines;
using Coordination.Api.Timelines.Serving;
using Coordination.Api.Unary;
using Coordination.Api.V2;
using Coordination.Api.Watching;
using Coordination.Partitioning.Access;
using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Corruption;
using Coordination.Partitioning.Leases;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Routing;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.Replication;
using Coordination.Replication.Hosting;
using Coordination.Replication.Network;
using Coordination.Server.Cluster;
using Coordination.Server.Configuration;
using Coordination.Server.Discovery;
using Coordination.Server.Http;
using Coordination.Server.Identity;
using Coordination.Server.Keeping;
using Coordination.Server.Kubernetes;
using Coordination.Server.Metrics;
using Coordination.Server.Trust;
using Coordination.Silo.Partitions;
using Grpc.AspNetCore.Server;
using Grpc.AspNetCore.Server.Model;
using Grpc.Reflection;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Coordination.Server.Hosting;

/// <summary>
/// Lists every service of a node. The container of the web application creates them when they are needed, and disposes them before the <see
/// cref="NodeFoundation"/>. Only what must be open before the node can read its store is a part of the foundation instead.
/// </summary>
internal static class NodeServices
{
    /// <summary>Adds all services. The server must have been added before, since one of them stands in front of it.</summary>
    public static void Add(IServiceCollection services, NodeOptions options, NodeFoundation foundation)
    {
        services.AddSingleton(options);
        services.AddSingleton(LayerOptions.OfApi(options, foundation.Directory));
        services.AddSingleton(options.TimeProvider);
        services.AddSingleton(LayerOptions.CreateClientMemory(options, foundation.Store, foundation.Loggers));
        AddFoundation(services, options, foundation);
        AddPartitions(services);
        AddKeepers(services, options, foundation);
        AddAccessControl(services);
        services.AddSingleton<IServiceAccounts>(_ => new ServiceAccounts(options, foundation.Loggers.CreateLogger<ServiceAccounts>()));
        AddCalls(services);
        AddApi(services);
        AddHttp(services, foundation);
        AddOptional(services, options, foundation);
    }

    /// <summary>Starts the background tasks, which end with the application, and the measurements.</summary>
    public static void Start(IServiceProvider services, NodeOptions options, NodeFoundation foundation)
    {
        foundation.Replicas.Answer(services.GetRequiredService<IPartitionCalls>());
        _ = services.GetRequiredService<LeaderMonitor>().EndAfterAsync(Task.WhenAny(foundation.Members.Departure.Task, foundation.Ended));
        services.GetRequiredService<PeerMetrics>();
        services.GetRequiredService<SpaceMetrics>();
        StartPartitions(services, foundation);
        services.GetService<AuthorityKeeper>();
        services.GetService<SettingKeeper>();
        services.GetService<VoteRequest>();
        services.GetService<SecretPublisher>();
        services.GetService<TimelineCopies>();
        services.GetRequiredService<IServiceAccounts>();
        foundation.Metrics.Observe(foundation.Store, foundation.Members, options, services.GetRequiredService<CallMetrics>());
        foundation.Metrics.Observe(foundation.Silo);
        foundation.Metrics.Observe(services.GetRequiredService<MemberReplacement>());
        foundation.Metrics.Observe(foundation.Store.IsWitness ? null : services.GetRequiredService<PartitionDirector>());
        StoreMemoryMetrics.Observe(foundation.Meters, foundation.Store);
        ClientMemoryMetrics.Observe(foundation.Meters, services.GetRequiredService<ClientMemory>());
        if (!foundation.Store.IsWitness)
        {
            UsageMetrics.Observe(
                foundation.Meters, services.GetRequiredService<ApplicationAccounts>(), services.GetRequiredService<UsageService>());
        }
    }

    /// <summary>Adds what identifies users, and the services that administer them.</summary>
    internal static void AddAccessControl(IServiceCollection services)
    {
        services.AddSingleton<AccessControl>();
        services.AddSingleton(static provider => new CallerIdentification(
            provider.GetRequiredService<AccessControl>(), provider.GetRequiredService<SignedInUsers>(),
            provider.GetRequiredService<ApplicationAccounts>(),
            () => provider.GetRequiredService<PartitionStores>().ConfirmUsersAsync(),
            () => provider.GetRequiredService<UserDirectory>().ReadAsync()));
        services.AddSingleton<SignedInUsers>();
        services.AddSingleton<Passwords>();
        services.AddSingleton<GuessLimit>();
        services.AddSingleton<SignIns>();
        services.AddSingleton<BasicSignIn>();
        services.AddSingleton<AccessMetrics>();
        services.AddSingleton<UserLimits>();
        services.AddSingleton<HttpWaits>();
        services.AddSingleton<ApplicationAccounts>();
        services.AddSingleton<KeyUses>();
        services.AddSingleton<AuditLog>();
        services.AddSingleton<AuditReader>();
        services.AddSingleton(static provider => new MemberKeys(
            provider.GetRequiredService<PartitionReplica>().Metadata, provider.GetRequiredService<NodeIdentity>().MemberId));
        services.AddSingleton<ITokenFormat, SimpleTokens>();
        services.AddSingleton(static provider => new UserDirectory(
            provider.GetRequiredService<PartitionReplica>().Metadata, provider.GetRequiredService<ClusterMembers>(),
            provider.GetRequiredService<LocalPartition>().Space, provider.GetRequiredService<PartitionReplica>()));
        services.AddSingleton<UserService>();
        services.AddSingleton<RoleService>();
    }

    private static void AddFoundation(IServiceCollection services, NodeOptions options, NodeFoundation foundation)
    {
        services.AddSingleton(foundation.Loggers);
        services.AddSingleton(foundation.Meters);
        services.AddSingleton(foundation.Exporter);
        services.AddSingleton(foundation.Store);
        services.AddSingleton(foundation.Store.Default);
        services.AddSingleton(foundation.Replicas);
        services.AddSingleton(foundation.Watches);
        services.AddSingleton(foundation.Partitions);
        services.AddSingleton(foundation.MapEditor);
        services.AddSingleton(foundation.Members);
        services.AddSingleton<IPartitionHosting>(new OwnReplicas(foundation.Silo, options.TimeProvider));
        services.AddSingleton(new NodeIdentity(foundation.Store.ClusterId, foundation.Store.MemberId));
        services.AddSingleton(provider => new ExpectedCluster(
            provider.GetRequiredService<NodeIdentity>(), provider.GetRequiredService<LeaderMonitor>(),
            foundation.Directory.Identity.Incarnation));
        services.AddSingleton<IReplicaRequests>(provider => new ReplicaRequests(
            foundation.Silo, provider.GetRequiredService<IPartitionHosting>(), foundation.Replicas, foundation.Members,
            options.ElectionTimeout, provider.GetRequiredService<TimeProvider>()));
        services.AddSingleton(_ => new FormatKeeper(
            foundation.Directory, foundation.Store.Default, options.TimeProvider, foundation.Loggers.CreateLogger<FormatKeeper>()));
        services.AddSingleton<PeerMetrics>();
        services.AddSingleton(provider => new SpaceMetrics(
            foundation.Meters, foundation.Store, options, provider.GetRequiredService<TimeProvider>()));
    }

    /// <summary>Adds the way to the partitions, for this member's clients and for other members.</summary>
    private static void AddPartitions(IServiceCollection services)
    {
        services.AddSingleton<PartitionStores>();
        services.AddSingleton<ILocalPartitions, LocalPartitions>();
        services.AddSingleton(static provider => provider.GetRequiredService<PartitionStores>().Home);
        services.AddSingleton(static provider => (LocalPartition)provider.GetRequiredService<ILocalPartition>());
        services.AddSingleton<PartitionAlarms>();
        services.AddSingleton<PartitionParts>();
        services.AddSingleton<SharedLeases>();
        services.AddSingleton<LeaseHolders>();
        services.AddSingleton<PartitionRouter>();
        services.AddSingleton<MemberEditor>();
        services.AddSingleton<MemberRemoval>();
        services.AddSingleton<DependentPartitions>();
        services.AddSingleton<ReplicaRoom>();
        services.AddSingleton<RespondingMembers>();
        services.AddSingleton<ClusterGroup>();
        services.AddSingleton<ClusterDirector>();
        services.AddSingleton<MemberReplacement>();
        services.AddSingleton<IDirectorRule>(static provider => provider.GetRequiredService<MemberReplacement>());
        services.AddSingleton<IDirectorRule, VoterKeeper>();
        services.AddSingleton<IDirectorRule>(static provider => provider.GetRequiredService<PartitionDirector>());
        services.AddSingleton<IDirectorRule, MemberDrain>();
        services.AddSingleton<PartitionCalls>();
        services.AddMemberCalls();
        services.AddSingleton<LeaseRevocations>();
        services.AddSingleton<WatchFeeds>();
        services.AddSingleton<PartitionChanges>();
        services.AddSingleton<LostPartitions>();
        services.AddSingleton<PartitionPictures>();
        services.AddSingleton<LeaderMoves>();
        services.AddSingleton<PartitionCreation>();
        services.AddSingleton<PartitionRemoval>();
        services.AddSingleton<PartitionJoin>();
        services.AddSingleton<PartitionRepair>();
        services.AddSingleton<RevisionRaise>();
        services.AddSingleton<GroupChange>();
        services.AddSingleton<SpaceBudget>();
        services.AddSingleton<PartitionMover>();
        services.AddSingleton<LeaderBalance>();
        services.AddSingleton<PartitionDirector>();
        services.AddSingleton<MemberHistories>();
        services.AddSingleton<CorruptionAlarms>();
        services.AddSingleton<CorruptionChecks>();
    }

    private static void AddKeepers(IServiceCollection services, NodeOptions options, NodeFoundation foundation) =>
        services.AddSingleton(provider =>
        {
            var data = foundation.Store.IsWitness ? null : new KeeperServices.ForData(
                provider.GetRequiredService<PartitionMover>(), provider.GetRequiredService<LeaderBalance>(),
                provider.GetRequiredService<SpaceBudget>(), provider.GetRequiredService<ClusterGroup>());
            return new ReplicaKeepers(new KeeperServices(
                foundation.Store, foundation.Partitions, foundation.ReplicaLifecycle, data, foundation.Silo.TryCallGrainAsync, options,
                foundation.Loggers.CreateLogger<ReplicaKeeper>()));
        });

    /// <summary>Adds what surrounds every call.</summary>
    private static void AddCalls(IServiceCollection services)
    {
        services.AddGrpc();
        services.Configure<GrpcServiceOptions>(static grpc => grpc.IgnoreUnknownServices = true);
        services.AddSingleton<CallMetrics>();
        services.AddSingleton<ClientVersions>();
        services.AddSingleton<ServiceMetrics>();
        services.AddSingleton(static provider =>
        {
            var replica = provider.GetRequiredService<PartitionReplica>();
            return new LeaderMonitor(
                () => replica.HasLeader, provider.GetRequiredService<EtcdServiceOptions>().ElectionTimeout,
                provider.GetRequiredService<TimeProvider>());
        });
        services.AddSingleton<LongBypass>();
        services.AddSingleton<WitnessCalls>();
        services.AddSingleton(static provider => OverloadGate.ForThreadPool(provider.GetRequiredService<ILogger<OverloadGate>>()));
        services.AddSingleton<CallBoundary>();
        services.AddSingleton<UnaryCatalog>();
        services.AddSingleton<LocalMethods>();
        services.AddSingleton<GrainMethods>();
        services.AddSingleton<GrainApi>();
        services.AddSingleton<HttpRoutes>();
        services.AddSingleton<LocalClients>();
        services.AddSingleton(static provider => provider.GetRequiredService<LocalClients>().Anonymous);
        services.AddSingleton(typeof(ServicePerUser<>));
        services.AddSingleton<CallSetup>();
        AddUnaryServer(services);
    }

    /// <summary>Adds the services that clients call.</summary>
    private static void AddApi(IServiceCollection services)
    {
        services.AddV2();
        services.AddSingleton<HealthService>();
        services.AddSingleton<AlarmService>();
        services.AddSingleton<SnapshotService>();
        services.AddSingleton<DowngradeService>();
        services.AddSingleton<WatchService>();
        services.AddSingleton<LockStreamService>();
        services.AddSingleton<WaiterTables>();
        services.AddSingleton<MergedWrites>();
        services.AddSingleton<SessionTokens>();
        services.AddSingleton<SessionSocketEndpoint>();
        AddService<CompactionService, KeyValueMethods>(services);
        services.AddSingleton<LeaseAccess>();
        services.AddSingleton<ApplicationReplicas>();
        services.AddSingleton<ByteBudgets>();
        services.AddSingleton<LeaseBudgets>();
        services.AddSingleton<RecentWrites>();
        AddService<UsageService, UsageMethods>(services);
        AddService<LeaseService, LeaseMethods>(services);
        AddService<ClusterService, ClusterMethods>(services);
        AddService<MaintenanceService, MaintenanceMethods>(services);
        AddService<AuthService, AuthMethods>(services);
        AddService<LockService, LockMethods>(services);
        AddService<ElectionService, ElectionMethods>(services);
        AddService<SessionService, SessionMethods>(services);
        AddService<HolderService, HolderMethods>(services);
        AddService<PartitionsService, PartitionsMethods>(services);
        services.AddSingleton<RevisionTimes>();
        AddService<FolderService, FolderMethods>(services);
        AddService<RegistryService, RegistryMethods>(services);
        AddService<QueueService, QueueMethods>(services);
        AddService<DocumentService, DocumentMethods>(services);
        AddService<AuditService, AuditMethods>(services);
        services.AddSingleton<LeaseEndNotes>();
        services.AddSingleton<TimelinePeers>();
        AddService<TimelineService, TimelineMethods>(services);
        services.AddSingleton<JoinService>();
        services.AddSingleton<ProxyJoinService>();
        services.AddSingleton<TokenCheck>();
        AddService<TrustService, TrustMethods>(services);
        services.AddSingleton<ReflectionService>();
        services.AddSingleton<IServiceMethods, GeneratedMethods>();
        services.AddSingleton<IServiceMethodProvider<ApiService>, ApiMethods>();
    }

    private static void AddHttp(IServiceCollection services, NodeFoundation foundation)
    {
        services.AddRouting();
        services.AddSingleton<BrowserAccess>();
        services.AddSingleton<HealthMetrics>();
        services.AddSingleton<NodeHealth>();
        services.AddSingleton<HealthEndpoint>();
        services.AddSingleton(provider =>
        {
            var calls = provider.GetRequiredService<CallMetrics>();
            return new NodeHistory(() => NodeTotals.Read(foundation.Store, calls), provider.GetRequiredService<TimeProvider>());
        });
        services.AddSingleton(provider => new HistoryEndpoint(
            provider.GetRequiredService<NodeHistory>(), foundation.Store, foundation.Replicas.Network,
            () => foundation.CertificateExpiries));
    }

    /// <summary>Adds what only some nodes have.</summary>
    private static void AddOptional(IServiceCollection services, NodeOptions options, NodeFoundation foundation)
    {
        if (foundation.Audit is { } audit)
        {
            services.AddSingleton<IAuditOutput>(audit);
        }

        if (foundation.Timelines is { } timelines)
        {
            services.AddSingleton(timelines);
            services.AddSingleton<TimelineCopies>();
        }

        if (TokenSettings.FindJwt(options.AuthToken) is { } jwt)
        {
            services.AddSingleton<ITokenFormat>(provider => new JwtTokens(jwt, provider.GetRequiredService<TimeProvider>()));
        }

        if (foundation.Certificate is { } certificate)
        {
            services.AddSingleton(certificate);
            services.AddSingleton<FirstStart>();
            services.AddSingleton<AuthorityKeeper>();
            services.AddSingleton<SettingKeeper>();
            services.AddSingleton<VoteRequest>();
            services.AddSingleton<IDirectorRule, AbandonedJoins>();
        }

        if (options.Trust?.Pod is not null)
        {
            services.AddSingleton<SecretPublisher>();
        }

        services.AddDiscovery(options);
        if (options.Tracing is { } tracing)
        {
            services.AddTracing(tracing, foundation.Directory.Identity.MemberId);
        }
    }

    /// <summary>Lets unary calls skip ASP.NET's pipeline.</summary>
    private static void AddUnaryServer(IServiceCollection services)
    {
        var behind = services.Last(static service => service.ServiceType == typeof(IServer));
        services.Remove(behind);
        services.AddSingleton<IServer>(provider => new UnaryServer(
            (IServer)ActivatorUtilities.CreateInstance(provider, behind.ImplementationType ?? throw new InvalidOperationException(
                "The services of etcd's API are added after the server that they stand in front of.")),
            provider.GetRequiredService<UnaryCatalog>(), provider.GetRequiredService<ExpectedCluster>()));
    }

    /// <summary>Starts the background tasks that keep the partitions as their map describes them.</summary>
    private static void StartPartitions(IServiceProvider provider, NodeFoundation foundation)
    {
        foundation.Silo.Hosting.Keepers = provider.GetRequiredService<ReplicaKeepers>();
        if (provider.GetRequiredService<EtcdServiceOptions>().IsWitness)
        {
            // The other tasks work only on leaders that accept commands.
            return;
        }

        provider.GetRequiredService<LeaseRevocations>();
        provider.GetRequiredService<ClusterDirector>();
        provider.GetRequiredService<CorruptionChecks>();
    }

    private static void AddService<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TService,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TMethods>(IServiceCollection services)
        where TService : class
        where TMethods : class, IServiceMethods
    {
        services.AddSingleton<TService>();
        services.AddSingleton<IServiceMethods, TMethods>();
    }
}
