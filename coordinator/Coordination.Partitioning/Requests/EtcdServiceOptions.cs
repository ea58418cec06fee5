using Coordination.Replication;

namespace Coordination.Partitioning.Requests;

/// <summary>What the services of etcd's API allow.</summary>
internal sealed record EtcdServiceOptions
{
    /// <summary>etcd's default quota, in bytes.</summary>
    public const long QuotaBytesDefault = 2L * 1024 * 1024 * 1024;

    /// <summary>What a message may have beyond the request in it; etcd's figure.</summary>
    public const int MessageOverheadBytes = 512 * 1024;

    private static readonly TimeSpan AuthTokenLifetimeDefault = TimeSpan.FromSeconds(300);

    /// <summary>The folder of the node's data; snapshots are put together in it.</summary>
    public string DataDirectory { get; init; } = string.Empty;

    /// <summary>Most operations in each list of a transaction (<c>--max-txn-ops</c>).</summary>
    public int MaxTransactionOperations { get; init; } = 128;

    /// <summary>Largest request as the log would hold it, in bytes (<c>--max-request-bytes</c>).</summary>
    public int MaxRequestBytes { get; init; } = 1536 * 1024;

    /// <summary>The largest message that is accepted, in bytes: the largest request and its overhead.</summary>
    public int MessageBytesMax => MaxRequestBytes + MessageOverheadBytes;

    /// <summary>
    /// Gets the maximum size of large writes that are not applied yet. Further ones are rejected. The default is no limit.
    /// </summary>
    public long PendingRequestBytesMax { get; init; } = long.MaxValue;

    /// <summary>Size in bytes from which on the store refuses to grow (<c>--quota-backend-bytes</c>); null for never.</summary>
    public long? QuotaBytes { get; init; } = QuotaBytesDefault;

    /// <summary>Gets a function that selects the keys which transactions can write although the quota is used up; null for none.</summary>
    public Func<ReadOnlyMemory<byte>, bool>? IsExemptFromQuota { get; init; }

    /// <summary>Gets the age from which history is compacted when space is short; null if that never happens.</summary>
    public TimeSpan? SelfCompactionAge { get; init; }

    /// <summary>From what duration on a unary request is logged as slow.</summary>
    public TimeSpan WarningUnaryRequestDuration { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>Gets a value that indicates whether a histogram shows how long calls take (<c>--metrics=extensive</c>).</summary>
    public bool MeasuresCallDurations { get; init; }

    /// <summary>How long a leader may be silent before another is elected.</summary>
    public TimeSpan ElectionTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// After how much silence a member is not waited for, and its replicas go to other members (<c>--replace-replicas-after</c>); null
    /// for never.
    /// </summary>
    public TimeSpan? ReplaceReplicasAfter { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>Gets the time after which an unreachable member is replaced by a learner; null for never.</summary>
    public TimeSpan? ReplaceMembersAfter { get; init; }

    /// <summary>Gets the maximum number of voters of partition 0 (<c>--max-voters</c>); 0 for the default.</summary>
    public int VotersMax { get; init; }

    /// <summary>
    /// Gets the interval at which the leader compares the data of all members (<c>--corrupt-check-time</c>); null for never.
    /// </summary>
    public TimeSpan? CorruptCheckInterval { get; init; }

    /// <summary>Gets a value that indicates whether the leader compares the data of all members after compactions.</summary>
    public bool HasCompactHashCheck { get; init; }

    /// <summary>Gets the interval at which the leader looks for such a compaction (<c>--compact-hash-check-time</c>).</summary>
    public TimeSpan CompactHashCheckInterval { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>How long a request may take: etcd's figure.</summary>
    public TimeSpan RequestTimeout => PartitionReplicaOptions.RequestTimeoutOf(ElectionTimeout);

    /// <summary>Gets a value that indicates whether the v2 API is served (<c>--enable-v2</c>).</summary>
    public bool HasV2 { get; init; }

    /// <summary>Gets the prefix of the keys that have the v2 API's nodes (<c>--experimental-enable-v2v3</c>).</summary>
    public string V2Prefix { get; init; } = string.Empty;

    /// <summary>
    /// Gets the time for which an unused simple token of a user stays valid (<c>--auth-token-ttl</c>). Zero stands for the default, as in
    /// etcd.
    /// </summary>
    public TimeSpan AuthTokenLifetime
    {
        get;
        init => field = value == TimeSpan.Zero ? AuthTokenLifetimeDefault : value;
    } = AuthTokenLifetimeDefault;

    /// <summary>Gets the cost of hashing a password, as a power of two (<c>--bcrypt-cost</c>).</summary>
    public int PasswordHashCost { get; init; } = 10;

    /// <summary>Gets a value that indicates whether this member is a witness, which has no data for clients.</summary>
    public bool IsWitness { get; init; }

    /// <summary>
    /// Gets a value that indicates whether changes of members need enough started and connected members (<c>--strict-reconfig-check</c>).
    /// </summary>
    public bool StrictMemberChecks { get; init; } = true;

    /// <summary>Gets the maximum number of learners in the cluster (<c>--max-learners</c>).</summary>
    public int LearnersMax { get; init; } = 1;

    /// <summary>Gets the number of requests that a user can send in a second (<c>--user-requests-per-second</c>); 0 for no limit.</summary>
    public int UserRequestsPerSecond { get; init; }

    /// <summary>Gets the bytes of messages for a user in a second (<c>--user-bytes-per-second</c>); 0 for no limit.</summary>
    public int UserBytesPerSecond { get; init; }

    /// <summary>Gets the number of watches that a user can have (<c>--user-watches</c>); 0 for no limit.</summary>
    public int UserWatchesMax { get; init; }

    /// <summary>Gets the names of users without limits (<c>--unlimited-users</c>).</summary>
    public IReadOnlyList<string> UnlimitedUsers { get; init; } = [];

    /// <summary>Whether etcd's calls are served by plain HTTP with JSON, too (<c>--enable-grpc-gateway</c>).</summary>
    public bool HasGateway { get; init; } = true;
}
