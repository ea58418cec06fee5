using Coordination.Replication.Network;
using Coordination.Replication.Observing;
using Coordination.Replication.Repairs;
using Coordination.Replication.Watching;
using Coordination.StateMachine.Metadata;
using Coordination.Storage.State;

namespace Coordination.Replication.Hosting;

/// <summary>The options of a <see cref="PartitionHost"/>.</summary>
public sealed record PartitionHostOptions
{
    /// <summary>Gets the data directory. It is created if it does not exist, and locked by the host.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>Gets the id of the cluster.</summary>
    public required ulong ClusterId { get; init; }

    /// <summary>Gets the lowest term of partition 0. It must not decrease between starts, because the log may not have it yet.</summary>
    public ulong FirstTerm { get; init; }

    /// <summary>Gets the id of the member, which is also the id of its replicas.</summary>
    public required ulong MemberId { get; init; }

    /// <summary>
    /// Gets the first members of partition 0 in a new data directory, including <see cref="MemberId"/>. The value must be the same on all
    /// of them. The default is only this member. An existing directory has its members in the log.
    /// </summary>
    public IReadOnlyList<ulong> Members { get; init; } = [];

    /// <summary>Gets the witnesses among the <see cref="Members"/>. The value must be the same on all of them.</summary>
    public IReadOnlyList<ulong> Witnesses { get; init; } = [];

    /// <summary>
    /// Gets a value that indicates whether partition 0 in a new data directory belongs to a group that exists. It then begins empty, and
    /// <see cref="Members"/> has no effect: the leader adds this member to the group, and sends it the data.
    /// </summary>
    public bool JoinsGroup { get; init; }

    /// <summary>
    /// Gets a value that indicates whether this member becomes the only one of all its groups in an existing data directory, because the
    /// other members cannot return. Stop those that still run, since they could form a majority.
    /// </summary>
    public bool TakesOver { get; init; }

    /// <summary>Gets the connection to the other members; null if there are none.</summary>
    public IReplicaNetwork? Network { get; init; }

    /// <summary>
    /// Gets a value that indicates whether writes are acknowledged only when they are on disk. If it is false, a crash of the machine (but
    /// not of the process) loses acknowledged writes. The default is true.
    /// </summary>
    public bool SyncWrites { get; init; } = true;

    /// <summary>
    /// Gets the maximum memory of all partitions' stores, for cached blocks and for commits that are not on disk yet. At least
    /// <see cref="StoreMemory.BytesMin"/>. The default is 128 MiB.
    /// </summary>
    public long StoreMemoryBytes { get; init; } = 128L << 20;

    /// <summary>
    /// Gets the maximum size of values in memory for all partitions. Each gets an equal share of at most
    /// <see cref="PartitionReplicaOptions.CachedValueBytes"/>. The default is 256 MiB.
    /// </summary>
    public long ValueCacheBytes { get; init; } = 256L << 20;

    /// <summary>
    /// Gets the memory for the keys, versions and leases of all partitions, at which the alarm NOSPACE is raised. It must leave enough of
    /// the process's memory for everything else, also during a start. The default is no limit.
    /// </summary>
    public long StateMemoryBytesMax { get; init; } = long.MaxValue;

    /// <summary>Gets the memory for the logs of all partitions together. The default is no limit.</summary>
    public long LogMemoryBytesMax { get; init; } = long.MaxValue;

    /// <summary>
    /// Gets the memory for the states and for the changes of a single command. The default is no limit.
    /// </summary>
    public long ChangeMemoryBytesMax { get; init; } = long.MaxValue;

    /// <summary>
    /// Gets a callback that returns whether the partitions can share a database, given the cluster's metadata. Earlier releases cannot open
    /// such a data directory. The default is true.
    /// </summary>
    public Func<MetadataSnapshot, bool> CanShareDatabase { get; init; } = static _ => true;

    /// <summary>
    /// Gets a callback that completes when all other members also skip the damaged entries that this member is about to skip. It receives
    /// the entries and the cluster's metadata as of before them. The host opens only afterwards. The default does not wait.
    /// </summary>
    public Func<IReadOnlyList<SkippedEntry>, MetadataSnapshot, Task> ConfirmSkipped { get; init; } = static (_, _) => Task.CompletedTask;

    /// <summary>
    /// Gets a task that completes when the member's client ports are open. Until then its replicas do not count the time of leases, because
    /// a cluster that starts has a leader before clients can renew them. The default is complete.
    /// </summary>
    public Task Listening { get; init; } = Task.CompletedTask;

    /// <summary>Gets an optional function that creates the observer of each replica. It receives the number of the partition.</summary>
    public Func<uint, IReplicaObserver>? CreateObserver { get; init; }

    /// <summary>Gets the options of the replicas.</summary>
    public PartitionReplicaOptions Replica { get; init; } = new();

    /// <summary>Gets the options of watches.</summary>
    public WatchHubOptions Watches { get; init; } = new();

    /// <summary>Gets the clock that drives the ticks. Unlike the clock of leases, it need not continue during a suspend.</summary>
    public TimeProvider TickTime { get; init; } = TimeProvider.System;

    /// <summary>
    /// Gets an optional callback that receives the duration of each sync of the log, for metrics. It runs on the thread that writes the
    /// log, so it must be fast.
    /// </summary>
    public Action<TimeSpan>? LogSynced { get; init; }
}
