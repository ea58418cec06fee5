using System.Collections.ObjectModel;
using System.Net;
using Coordination.Discovery;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.Replication.Watching;
using Coordination.Server.Configuration;
using Coordination.Server.Elastic;
using Coordination.Server.Listening;
using Coordination.Server.Trust;
using Microsoft.Extensions.Logging;

namespace Coordination.Server;

/// <summary>
/// The complete configuration of a node. To configure an embedded node, copy <see cref="Default"/> with other values.
/// </summary>
/// <remarks>
/// A value that only one layer uses is in the record of this layer, with its default. If applications can set it, a property here gives
/// access to it.
/// </remarks>
public sealed record NodeOptions
{
    private static readonly Uri ClientUrl = new("http://localhost:2379");
    private static readonly Uri PeerUrl = new("http://localhost:2380");

    /// <summary>Gets the options of a node without any settings.</summary>
    public static NodeOptions Default { get; } = new();

    /// <summary>Gets the options of the API and the partitions.</summary>
    internal EtcdServiceOptions Api { get; init; } = new();

    /// <summary>Gets the options of the replicas.</summary>
    internal PartitionReplicaOptions Replicas { get; init; } = new();

    /// <summary>Gets the limits for the connections of clients.</summary>
    internal ClientLimits Clients { get; init; } = new();

    /// <summary>Gets an action for the replica of partition 0, before the start waits for a leader. Tests start elections there.</summary>
    internal Action<PartitionReplica>? ReplicaOpened { get; init; }

    /// <summary>Gets the endpoints for the other processes of a cluster that chooses its members itself; otherwise null.</summary>
    internal ElasticEndpoints? Elastic { get; init; }

    /// <summary>Gets the locator of members that have moved; null if only an operator changes addresses.</summary>
    internal MemberLocator? Locator { get; init; }

    /// <summary>Gets the peer URLs at which the start looks for members that have moved; null if it does not.</summary>
    internal IReadOnlyList<Uri>? PeerSeeds { get; init; }

    /// <summary>Gets the settings of the built-in CA; null if the member does not use it.</summary>
    internal TrustOptions? Trust { get; init; }

    /// <inheritdoc cref="EtcdServiceOptions.IsExemptFromQuota"/>
    internal Func<ReadOnlyMemory<byte>, bool>? IsExemptFromQuota
    {
        get => Api.IsExemptFromQuota;
        init => Api = Api with { IsExemptFromQuota = value };
    }

    /// <summary>Gets the name of this member in messages and in <see cref="InitialCluster"/>.</summary>
    public string Name { get; init; } = "default";

    /// <summary>
    /// Gets the zone of this member: a site or other group of machines that can fail together; null for none. Names are case-sensitive.
    /// </summary>
    public string? Zone { get; init; }

    /// <summary>Gets the zone to which the leadership of all partitions moves; null for none. Set the same value on all members.</summary>
    public string? LeaderZone { get; init; }

    /// <summary>Gets the path of the data directory, absolute or relative to the working directory.</summary>
    public string DataDirectory { get; init; } = "default.etcd";

    /// <summary>Gets the folder for the write-ahead log of a new member; null for one in the data directory.</summary>
    public string? LogDirectory { get; init; }

    /// <summary>Gets the URLs to listen on for clients. Hosts are IP addresses or localhost, or the URL is a unix socket.</summary>
    public IReadOnlyList<Uri> ListenClientUrls { get; init; } = [ClientUrl];

    /// <summary>Gets the URLs of this member that clients get; pass them on as <see cref="Uri.OriginalString"/>.</summary>
    public IReadOnlyList<Uri> AdvertiseClientUrls { get; init; } = [ClientUrl];

    /// <summary>Gets the URLs to listen on for other members. Hosts are IP addresses or localhost, or the URL is a unix socket.</summary>
    public IReadOnlyList<Uri> ListenPeerUrls { get; init; } = [PeerUrl];

    /// <summary>Gets the URLs of this member for other members; pass them on as <see cref="Uri.OriginalString"/>.</summary>
    public IReadOnlyList<Uri> InitialAdvertisePeerUrls { get; init; } = [PeerUrl];

    /// <summary>Gets additional URLs to listen on, which serve only metrics and health. Default none.</summary>
    public IReadOnlyList<Uri> ListenMetricsUrls { get; init; } = [];

    /// <summary>
    /// Gets the settings of the DNS server, with which programs find services. It is off by default, because everyone who can reach its
    /// ports can read the registry.
    /// </summary>
    public DnsOptions Dns { get; init; } = new();

    /// <summary>
    /// Gets the addresses that offer lists of services over HTTP. Default none, because everyone who can reach them can read the registry.
    /// </summary>
    public IReadOnlyList<IPEndPoint> ListsListen { get; init; } = [];

    /// <summary>Gets the addresses that offer Consul's HTTP API, without TLS. Default none.</summary>
    public IReadOnlyList<IPEndPoint> ConsulListen { get; init; } = [];

    /// <summary>Gets the name of the datacenter in Consul's API. Default <c>dc1</c>.</summary>
    public string ConsulDatacenter { get; init; } = DiscoveryHostOptions.ConsulDatacenterDefault;

    /// <summary>Gets the name of this member's node in Consul's API. Default null: the name of the member.</summary>
    public string? ConsulNode { get; init; }

    /// <summary>Gets the metadata of this member's node in Consul's API. Default none.</summary>
    public IReadOnlyDictionary<string, string> ConsulNodeMeta { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>
    /// Gets the networks in which this member checks the health of instances that declare a check. Default none: the member connects to
    /// addresses that clients write.
    /// </summary>
    public IReadOnlyList<IPNetwork> CheckNetworks { get; init; } = [];

    /// <summary>
    /// Gets the name of the user whose roles allow DNS and lists to read the registry, and health checks to write it; empty for none. It is
    /// required while authentication is enabled.
    /// </summary>
    public string RegistryUser { get; init; } = string.Empty;

    /// <summary>
    /// Gets the TLS settings for <see cref="ListenClientUrls"/> and <see cref="ListenMetricsUrls"/> with the scheme <c>https</c> or
    /// <c>unixs</c>. Default none.
    /// </summary>
    public TlsOptions ClientTls { get; init; } = new();

    /// <summary>
    /// Gets the TLS settings for <see cref="ListenPeerUrls"/> with the scheme <c>https</c> or <c>unixs</c>, and for connections to other
    /// members. Default none.
    /// </summary>
    public TlsOptions PeerTls { get; init; } = new();

    /// <summary>Gets the initial members of a new cluster with their peer URLs, including this member.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<Uri>> InitialCluster { get; init; } =
        new Dictionary<string, IReadOnlyList<Uri>> { ["default"] = [PeerUrl] };

    /// <summary>Gets the token that distinguishes clusters with the same members.</summary>
    public string InitialClusterToken { get; init; } = "etcd-cluster";

    /// <summary>Gets a value that indicates whether a node without data creates a cluster or joins one.</summary>
    public InitialClusterState InitialClusterState { get; init; }

    /// <summary>
    /// Gets the name of the witness, which votes and stores the log, but has no data; null for none. The value must be the same on all
    /// members of a new cluster.
    /// </summary>
    public string? Witness { get; init; }

    /// <summary>Gets a value that indicates whether this member is the witness.</summary>
    internal bool IsWitness => Witness == Name;

    /// <summary>
    /// Gets how a node without data finds the initial members, in place of <see cref="InitialCluster"/>; null if that lists them.
    /// </summary>
    public DiscoveryOptions? Discovery { get; init; }

    /// <summary>Gets the interval between heartbeats of a leader.</summary>
    public TimeSpan HeartbeatInterval { get => Replicas.TickInterval; init => Replicas = Replicas with { TickInterval = value }; }

    /// <summary>Gets the time without a heartbeat after which a follower starts an election; at least five heartbeat intervals.</summary>
    public TimeSpan ElectionTimeout { get => Api.ElectionTimeout; init => Api = Api with { ElectionTimeout = value }; }

    /// <summary>
    /// Gets the clock of ticks, leases, compaction and all other background work. Tests can pass a fake one. Sockets, the limits of users,
    /// Orleans and the log keep the system's clock.
    /// </summary>
    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;

    /// <summary>Gets a value that indicates whether a node skips most of its first election timeout.</summary>
    public bool InitialElectionTickAdvance { get; init; } = true;

    /// <summary>Gets a value that indicates whether elections start with a pre-vote, which does not disturb a healthy leader.</summary>
    public bool PreVote { get; init; } = true;

    /// <summary>Gets the time after which the replicas of an unreachable member are moved to other members; null for never.</summary>
    public TimeSpan? ReplaceReplicasAfter { get => Api.ReplaceReplicasAfter; init => Api = Api with { ReplaceReplicasAfter = value }; }

    /// <summary>Gets the time after which an unreachable member is removed, and a learner gets its vote; null for never.</summary>
    public TimeSpan? ReplaceMembersAfter { get => Api.ReplaceMembersAfter; init => Api = Api with { ReplaceMembersAfter = value }; }

    /// <summary>
    /// Gets a value that indicates whether changes of members need enough started and connected members. The default is true.
    /// </summary>
    public bool StrictMemberChecks { get => Api.StrictMemberChecks; init => Api = Api with { StrictMemberChecks = value }; }

    /// <summary>
    /// Gets a value that indicates whether this start removes all other members from the cluster, because they cannot return. Without
    /// data, it has no effect.
    /// </summary>
    public bool ForceNewCluster { get; init; }

    /// <summary>
    /// Gets a value that indicates whether a start with <see cref="ForceNewCluster"/> continues above all revisions that lost writes can
    /// have had, so that fencing tokens grow. This compacts the history.
    /// </summary>
    public bool RaiseRevisions { get; init; }

    /// <summary>
    /// Gets a value that indicates whether the node runs an Orleans silo. The default is true, and false for
    /// <see cref="CoordinatorNode.StartEmbeddedAsync"/>. An application that has a silo must not run a second one.
    /// </summary>
    public bool RunsSilo { get; init; } = true;

    /// <summary>Gets the Orleans clients that can connect to the silo. The default is <see cref="OrleansGateway.Loopback"/>.</summary>
    public OrleansGateway OrleansGateway { get; init; }

    /// <summary>Gets the maximum number of learners in the cluster. The default is 1.</summary>
    public int LearnersMax { get => Api.LearnersMax; init => Api = Api with { LearnersMax = value }; }

    /// <summary>
    /// Gets the maximum number of members that vote in partition 0, at least 3. The default is 0: five if the cluster has other partitions,
    /// and otherwise all members. Set the same value on all members.
    /// </summary>
    public int VotersMax { get => Api.VotersMax; init => Api = Api with { VotersMax = value }; }

    /// <summary>Gets the number of applied entries between snapshots.</summary>
    public long SnapshotCount { get => Replicas.FlushEntries; init => Replicas = Replicas with { FlushEntries = value }; }

    /// <summary>Gets the number of entries that are kept before a snapshot for slow followers.</summary>
    public long SnapshotCatchUpEntries { get => Replicas.CatchUpEntries; init => Replicas = Replicas with { CatchUpEntries = value }; }

    /// <summary>Gets the maximum size of the store in bytes; null for no limit.</summary>
    public long? QuotaBytes { get => Api.QuotaBytes; init => Api = Api with { QuotaBytes = value }; }

    /// <summary>
    /// Gets the memory in bytes that the server program may use; 0 for all memory of the machine or container. Applications with a node set
    /// the limits of .NET instead.
    /// </summary>
    public long MemoryLimitBytes { get; init; }

    /// <summary>
    /// Gets the memory in bytes that all partitions share for caches and write buffers; 0 for an eighth of the machine's or container's
    /// memory, at least 64 MiB and at most 1 GiB.
    /// </summary>
    public long StoreMemoryBytes { get; init; }

    /// <summary>
    /// Gets the memory in bytes for the timelines of locks, elections and services; 0 to record none. The node uses at most a 64th of its
    /// heap. The default is 16 MiB.
    /// </summary>
    public long TimelineBytes { get; init; } = 16L << 20;

    /// <summary>Gets the age at which entries leave the timelines. The default is a week.</summary>
    public TimeSpan TimelineRetention { get; init; } = TimeSpan.FromDays(7);

    /// <summary>Gets the maximum size of a request in bytes.</summary>
    public int MaxRequestBytes { get => Api.MaxRequestBytes; init => Api = Api with { MaxRequestBytes = value }; }

    /// <summary>Gets the maximum number of operations in a transaction.</summary>
    public int MaxTransactionOperations
    {
        get => Api.MaxTransactionOperations;
        init => Api = Api with { MaxTransactionOperations = value };
    }

    /// <summary>Gets the maximum number of open HTTP/2 streams on one client connection.</summary>
    public uint MaxConcurrentStreams
    {
        get => Clients.MaxConcurrentStreams;
        init => Clients = Clients with { MaxConcurrentStreams = value };
    }

    /// <summary>Gets the shortest expected interval between pings of a client.</summary>
    public TimeSpan KeepAliveMinTime { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Gets the idle time after which the server pings a client; zero for never.</summary>
    public TimeSpan KeepAliveInterval { get => Clients.KeepAliveInterval; init => Clients = Clients with { KeepAliveInterval = value }; }

    /// <summary>Gets the timeout of a ping, which closes the connection; zero for none.</summary>
    public TimeSpan KeepAliveTimeout { get => Clients.KeepAliveTimeout; init => Clients = Clients with { KeepAliveTimeout = value }; }

    /// <summary>Gets a value that indicates whether etcd's calls are also served over HTTP with JSON.</summary>
    public bool HasGateway { get => Api.HasGateway; init => Api = Api with { HasGateway = value }; }

    /// <summary>Gets a value that indicates whether the v2 API is served.</summary>
    public bool HasV2 { get => Api.HasV2; init => Api = Api with { HasV2 = value }; }

    /// <summary>Gets the prefix of the keys that the v2 API reads and writes.</summary>
    public string V2Prefix { get => Api.V2Prefix; init => Api = Api with { V2Prefix = value }; }

    /// <summary>Gets a value that indicates whether the web console is served. The default is true.</summary>
    public bool HasConsole { get; init; } = true;

    /// <summary>Gets the origins whose web pages can use the HTTP API; <c>*</c> for all.</summary>
    public IReadOnlyList<string> AllowedOrigins { get; init; } = ["*"];

    /// <summary>Gets the host names for which the node accepts HTTP requests; <c>*</c> for all.</summary>
    public IReadOnlyList<string> AllowedHosts { get; init; } = ["*"];

    /// <summary>
    /// Gets the format of users' tokens as in <c>--auth-token</c>: <c>simple</c>, or <c>jwt</c> with its options.
    /// </summary>
    public string AuthToken { get; init; } = TokenSettings.Simple;

    /// <summary>Gets the time after which an unused simple token expires, in whole seconds; zero for 300 seconds.</summary>
    public TimeSpan AuthTokenLifetime { get => Api.AuthTokenLifetime; init => Api = Api with { AuthTokenLifetime = value }; }

    /// <summary>Gets the audience of the service account tokens with which pods sign in; null to accept none.</summary>
    public string? KubernetesAudience { get; init; }

    /// <summary>Gets the URL of the API server whose keys sign those tokens.</summary>
    public string KubernetesApi { get; init; } = "https://kubernetes.default.svc";

    /// <summary>Gets the folder with the files <c>token</c> and <c>ca.crt</c>, with which this member calls the API server.</summary>
    public string KubernetesAccountDirectory { get; init; } = "/var/run/secrets/kubernetes.io/serviceaccount";

    /// <summary>Gets the cost of hashing a password with bcrypt, from 4 to 31. Each step doubles the time.</summary>
    public int PasswordHashCost { get => Api.PasswordHashCost; init => Api = Api with { PasswordHashCost = value }; }

    /// <summary>Gets the limits for each user. Default none.</summary>
    public UserLimitOptions UserLimits
    {
        get => new(Api.UserRequestsPerSecond, Api.UserBytesPerSecond, Api.UserWatchesMax);
        init => Api = Api with
        {
            UserRequestsPerSecond = value.RequestsPerSecond,
            UserBytesPerSecond = value.BytesPerSecond,
            UserWatchesMax = value.Watches,
        };
    }

    /// <summary>Gets the names of users without limits.</summary>
    public IReadOnlyList<string> UnlimitedUsers { get => Api.UnlimitedUsers; init => Api = Api with { UnlimitedUsers = value }; }

    /// <summary>Gets the outputs of the audit log, as in <see cref="LogOutputs"/>; none for no audit log.</summary>
    public IReadOnlyList<string> AuditLogOutputs { get; init; } = [];

    /// <summary>Gets the settings of automatic compaction.</summary>
    public AutoCompactionOptions AutoCompaction { get; init; } = new(Period: null, Revisions: null);

    /// <summary>Gets the interval of progress notifications for idle watches that request them.</summary>
    public TimeSpan WatchProgressNotifyInterval { get; init; } = new WatchHubOptions().ProgressNotifyInterval;

    /// <summary>
    /// Gets a value that indicates whether the remaining time of leases is checkpointed, so that a change of leader does not extend them.
    /// </summary>
    public bool LeaseCheckpoint { get => Replicas.LeaseCheckpoints; init => Replicas = Replicas with { LeaseCheckpoints = value }; }

    /// <summary>
    /// Gets a value that indicates whether checkpoints of leases survive a restart; implies <see cref="LeaseCheckpoint"/>.
    /// </summary>
    public bool LeaseCheckpointPersist { get; init; }

    /// <summary>
    /// Gets a value that indicates whether the node compares its data with the other members before it serves clients, and does not start
    /// if there is a difference. The default is false.
    /// </summary>
    public bool InitialCorruptCheck { get; init; }

    /// <summary>Gets the interval at which the leader compares the data of all members; null for never, which is the default.</summary>
    public TimeSpan? CorruptCheckInterval { get => Api.CorruptCheckInterval; init => Api = Api with { CorruptCheckInterval = value }; }

    /// <summary>
    /// Gets the interval at which the leader looks for a compaction, after which it compares the data of all members; null for never, which
    /// is the default.
    /// </summary>
    public TimeSpan? CompactHashCheckInterval
    {
        get => Api.HasCompactHashCheck ? Api.CompactHashCheckInterval : null;
        init => Api = Api with
        {
            HasCompactHashCheck = value is not null,
            CompactHashCheckInterval = value ?? Api.CompactHashCheckInterval,
        };
    }

    /// <summary>
    /// Gets a value that indicates whether writes are acknowledged before they are on disk. A crash of the machine then loses data.
    /// </summary>
    public bool UnsafeNoFsync { get; init; }

    /// <summary>Gets the duration from which applying a batch of requests is logged as slow.</summary>
    public TimeSpan WarningApplyDuration
    {
        get => Replicas.WarningApplyDuration;
        init => Replicas = Replicas with { WarningApplyDuration = value };
    }

    /// <summary>Gets the duration from which a unary request is logged as slow.</summary>
    public TimeSpan WarningUnaryRequestDuration
    {
        get => Api.WarningUnaryRequestDuration;
        init => Api = Api with { WarningUnaryRequestDuration = value };
    }

    /// <summary>Gets the lowest level that is logged.</summary>
    public LogLevel LogLevel { get; init; } = LogLevel.Information;

    /// <summary>Gets the format of log messages.</summary>
    public LogFormat LogFormat { get; init; }

    /// <summary>Gets the outputs of log messages: <c>default</c>, <c>stdout</c>, <c>stderr</c>, or paths of files.</summary>
    public IReadOnlyList<string> LogOutputs { get; init; } = ["default"];

    /// <summary>Gets the rules for replacing large log files; null if the node does not replace them.</summary>
    public LogRotationOptions? LogRotation { get; init; }

    /// <summary>Gets the level of detail of the metrics.</summary>
    public MetricsDetail MetricsDetail
    {
        get => Api.MeasuresCallDurations ? MetricsDetail.Extensive : MetricsDetail.Basic;
        init => Api = Api with { MeasuresCallDurations = value == MetricsDetail.Extensive };
    }

    /// <summary>Gets the settings of tracing; null for no traces.</summary>
    public TracingOptions? Tracing { get; init; }
}
