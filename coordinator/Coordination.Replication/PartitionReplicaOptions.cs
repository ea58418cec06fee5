using Coordination.Raft;
using Coordination.Replication.Health;
using Coordination.Replication.Hosting;

namespace Coordination.Replication;

/// <summary>The options of a node's replicas.</summary>
public sealed record PartitionReplicaOptions
{
    /// <summary>The timeout of a request beyond two election timeouts, as in etcd.</summary>
    private static readonly TimeSpan RequestTimeoutBase = TimeSpan.FromSeconds(5);

    /// <summary>Gets the duration of a tick, which is the interval of heartbeats. Default 100 ms.</summary>
    public TimeSpan TickInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Gets the ticks without a leader after which a follower starts an election. Default 10.</summary>
    public int ElectionTimeoutTicks { get; init; } = 10;

    /// <summary>
    /// Gets the ticks without work after which a partition sleeps, without heartbeats and election timers. Default 0 (never). If you set
    /// it, you must call <see cref="PartitionHost.Unreachable"/>. Partition 0 never sleeps, so that a silent leader is noticed, nor do
    /// partitions with leases.
    /// </summary>
    public int QuiesceAfterTicks { get; init; }

    /// <summary>Gets the timeout of proposals and reads. Default 7 s, that of an election timeout of 1 s.</summary>
    public TimeSpan RequestTimeout { get; init; } = RequestTimeoutOf(TimeSpan.FromSeconds(1));

    /// <summary>Gets the number of committed but unapplied entries at which proposals are rejected. Default 5,000, as in etcd.</summary>
    public int ApplyLagMax { get; init; } = 5_000;

    /// <summary>Gets the maximum number of pending proposals. Default 65,536.</summary>
    public int PendingProposalsMax { get; init; } = 65_536;

    /// <summary>
    /// Gets the maximum size of a leader's entries that are not committed yet. Further proposals are rejected. Default 64 MiB.
    /// </summary>
    public long UncommittedBytesMax { get; init; } = 64L << 20;

    /// <summary>Gets the memory for the keys and values that one write returns. The default is no limit.</summary>
    public long ResultBytesMax { get; init; } = long.MaxValue;

    /// <summary>Gets the maximum number of pending reads. Default 65,536.</summary>
    public int PendingReadsMax { get; init; } = 65_536;

    /// <summary>Gets the number of applied entries after which the state is made durable and the log is cut. Default 10,000.</summary>
    public long FlushEntries { get; init; } = 10_000;

    /// <summary>Gets the size of applied entries after which the state is made durable and the log is cut. Default 32 MiB.</summary>
    public long FlushBytes { get; init; } = 32L << 20;

    /// <summary>Gets the number of applied entries that stay in the log for slow followers. Default 5,000.</summary>
    public long CatchUpEntries { get; init; } = 5_000;

    /// <summary>
    /// Gets the size of the log, which is also in memory, at which it is cut regardless of slow followers. They get a snapshot. Default
    /// 64 MiB.
    /// </summary>
    public long LogBytesMax { get; init; } = 64L << 20;

    /// <summary>
    /// Gets the same limit while a member receives a snapshot. Beyond it, the entries that the member still needs move to a temporary
    /// file. Default 512 MiB.
    /// </summary>
    public long RetainedLogBytesMax { get; init; } = 512L << 20;

    /// <summary>
    /// Gets a value that indicates whether the replicas of this member are witnesses. They vote and store the log, but have no keys and
    /// leases, only the cluster's metadata. The memberships of the groups must say the same.
    /// </summary>
    public bool IsWitness { get; init; }

    /// <summary>
    /// Gets the size of the log at which a witness removes entries that another member may still need. That member then cannot become the
    /// leader until it got the entries from a member with a state machine. The partitions of a host share the size, because the log is also
    /// in memory. Default 512 MiB.
    /// </summary>
    public long WitnessLogBytesMax { get; init; } = 512L << 20;

    /// <summary>Gets a function that returns the number of partitions of the host; null for one.</summary>
    internal Func<int>? CountPartitions { get; init; }

    /// <summary>Gets a function that returns the size of all logs of the host; null for a single log.</summary>
    internal Func<long>? SumLogBytes { get; init; }

    /// <summary>Gets the maximum size of a partition's value cache in bytes. Default 64 MiB.</summary>
    public long CachedValueBytes { get; init; } = 64L << 20;

    /// <summary>
    /// Gets a function that returns this partition's current share of the memory that all partitions of a host use. It limits
    /// <see cref="CachedValueBytes"/> and <see cref="FlushBytes"/>, whose entries stay in memory until the state is durable. Null if no
    /// memory is shared.
    /// </summary>
    internal Func<long>? MemoryShare { get; init; }

    /// <summary>Gets a function that returns whether a state can stay in memory while its successor is loaded; null if it can.</summary>
    internal Func<bool>? HasMemoryForTwoStates { get; init; }

    /// <summary>Gets the disks of all members; null if their space is not limited.</summary>
    internal MemberDisks? Disks { get; init; }

    /// <summary>Gets the handling of stalled disks and cut links; null without it.</summary>
    internal MemberHealth? Health { get; init; }

    /// <summary>Gets the space on the host's disks; null if it is not limited.</summary>
    internal DiskSpace? Disk => Disks?.Own;

    /// <summary>
    /// Gets the number of changes that a compaction examines in each pass, in addition to as many as the pass has written. A write waits
    /// for several passes. Default 200.
    /// </summary>
    public int CompactionSliceChanges { get; init; } = 200;

    /// <summary>
    /// Gets a value that indicates whether the remaining time of leases is stored through the log, so that a new leader does not extend
    /// them. Default false, as in etcd.
    /// </summary>
    public bool LeaseCheckpoints { get; init; }

    /// <summary>Gets the interval of lease checkpoints. Default 5 minutes, as in etcd.</summary>
    public TimeSpan LeaseCheckpointInterval { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>Gets a function that returns whether expiries get their <see cref="Leases.LeaseEndMarks"/>. Default never.</summary>
    public Func<bool>? MarksExpiry { get; init; }

    /// <summary>Gets the duration from which on applying a batch is logged as slow. Default 100 ms.</summary>
    public TimeSpan WarningApplyDuration { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Gets the optional callback for the duration of each commit to the store, for metrics. It runs on the replica's loop, so it must be
    /// fast.
    /// </summary>
    public Action<TimeSpan>? StateCommitted { get; init; }

    /// <summary>Gets the scheduler of the replicas' work.</summary>
    internal IReplicaScheduler Scheduler { get; init; } = ThreadPoolScheduler.Instance;

    /// <summary>
    /// Gets the optional callback that receives each <see cref="Ready"/> before it is processed. The simulator uses it to check replicas.
    /// </summary>
    internal Action<RaftNode, Ready>? ReadyTaken { get; init; }

    /// <summary>Returns the timeout of requests, with which they survive the election of another leader.</summary>
    public static TimeSpan RequestTimeoutOf(TimeSpan electionTimeout) => RequestTimeoutBase + (2 * electionTimeout);
}
