using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Reads;
using Coordination.Replication;
using Coordination.Replication.Watching;
using Coordination.Simulation.Network;
using Coordination.Simulation.StateMachines;

namespace Coordination.Simulation.Worlds;

/// <summary>
/// The properties of a world, drawn from the seed by <see cref="WorldOptionsDraw"/>. Times are in microseconds of simulated time.
/// </summary>
internal sealed record WorldOptions
{
    /// <summary>Gets the seed.</summary>
    public required ulong Seed { get; init; }

    /// <summary>Gets the number of nodes.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>Gets the number of partitions.</summary>
    public int Partitions { get; init; } = 1;

    /// <summary>Gets the number of initial voters. The other nodes are spare.</summary>
    public int InitialVoters { get; init; } = 3;

    /// <summary>Gets a value that indicates whether the last initial voter of each partition is a witness.</summary>
    public bool HasWitness { get; init; }

    /// <summary>Gets a value that indicates whether the nodes are in <see cref="Sites"/>, which fail as a whole.</summary>
    public bool HasSites { get; init; }

    /// <summary>Gets a value that indicates whether partial failures follow the other faults.</summary>
    public bool HasPartialFailures { get; init; }

    /// <summary>Gets a value that indicates whether the run is one membership change with a pair of faults.</summary>
    public bool HasFaultPair { get; init; }

    /// <summary>Gets the first fault of that pair; null if the seed decides.</summary>
    public FaultPairs.LastingFaultKind? FirstFault { get; init; }

    /// <summary>Gets a value that indicates whether members watch their health and their disk space, and act on both.</summary>
    public bool WatchesHealth { get; init; }

    /// <summary>Returns whether all replicas of a node are witnesses.</summary>
    public bool IsWitness(int node) => HasWitness && Replicas == ReplicaKind.Production && node == InitialVoters - 1;

    /// <summary>Gets the kind of faults.</summary>
    public FaultProfile Profile { get; init; }

    /// <summary>Gets the kind of state machine.</summary>
    public StateMachineKind State { get; init; }

    /// <summary>Gets the owner of the cores.</summary>
    public ReplicaKind Replicas { get; init; }

    /// <summary>Gets the options of production replicas.</summary>
    public PartitionReplicaOptions Replica { get; init; } = new();

    /// <summary>Gets a value that indicates whether the run continues until all leases have ended, which takes long.</summary>
    public bool EndsLeases { get; init; }

    /// <summary>Gets the options of their watches.</summary>
    public WatchHubOptions Watches { get; init; } = new();

    /// <summary>Gets the maximum time between an input and the pass of a production replica that processes it.</summary>
    public int PassDelay { get; init; } = 50;

    /// <summary>Gets the number of steps in the phase with faults.</summary>
    public long Steps { get; init; } = 30_000;

    /// <summary>Gets the duration of a tick of an exact clock.</summary>
    public int TickMicroseconds { get; init; } = 10_000;

    /// <summary>Gets the maximum deviation of a clock in percent.</summary>
    public int DriftPercent { get; init; } = 10;

    /// <summary>Gets the options of every core. Id, incarnation and seed are set at each start.</summary>
    public RaftOptions Core { get; init; } = new() { Id = new ReplicaId(1), Incarnation = 1, Seed = 1 };

    /// <summary>Gets the behaviour of the links.</summary>
    public NetworkOptions Network { get; init; } = new();

    /// <summary>Gets the size of a segment of the write-ahead log.</summary>
    public int SegmentBytes { get; init; } = 64 * 1024;

    /// <summary>Gets the maximum time before buffered records are written as one batch.</summary>
    public int BatchDelay { get; init; } = 200;

    /// <summary>Gets the maximum duration of an ordinary sync.</summary>
    public int SyncDelay { get; init; } = 1_000;

    /// <summary>Gets the maximum number of written batches without a sync.</summary>
    public int BatchesInFlight { get; init; } = 1;

    /// <summary>Gets the maximum time between committing and applying.</summary>
    public int ApplyDelay { get; init; } = 200;

    /// <summary>Gets the mean time between flushes of a node's state machines.</summary>
    public int FlushInterval { get; init; } = 100_000;

    /// <summary>Gets the maximum number of entries that a compaction keeps in the log although it could remove them.</summary>
    public int CompactionLag { get; init; } = 50;

    /// <summary>Gets the mean time between operations of clients.</summary>
    public int ClientInterval { get; init; } = 3_000;

    /// <summary>Gets the maximum padding of a command in bytes.</summary>
    public int MaxPadding { get; init; } = 32;

    /// <summary>Gets the mean time between faults; 0 for none.</summary>
    public int FaultInterval { get; init; }

    /// <summary>Gets the maximum duration of a fault.</summary>
    public int FaultDuration { get; init; } = 500_000;

    /// <summary>Gets the mean time between membership changes; 0 for none.</summary>
    public int OperatorInterval { get; init; }

    /// <summary>
    /// Gets a value that indicates whether the members of partitions with production replicas change like those of a cluster, and not like
    /// the replicas of other partitions.
    /// </summary>
    public bool ChangesLikeClusters { get; init; }

    /// <summary>Gets a value that indicates whether replicas get reports, correct or not, that their leader's process has ended.</summary>
    public bool ReportsGoneLeaders { get; init; }

    /// <summary>Gets the number of leaders that are killed, one after the other, at the end of the run.</summary>
    public int Failovers { get; init; }

    /// <summary>Gets a value that indicates whether allocations of the product's code can fail.</summary>
    public bool FailsAllocations { get; init; }

    /// <summary>Gets a value that indicates whether bits may flip on disks.</summary>
    public bool BitFlips { get; init; }

    /// <summary>Gets a value that indicates whether syncs succeed without effect, to verify that the checkers notice it.</summary>
    public bool DisksLie { get; init; }

    /// <summary>
    /// Gets a value that indicates whether the clocks meet the requirements of leases: no pauses, no jumps, little drift.
    /// </summary>
    public bool ClocksAreSound => Core.ReadConfirmation == ReadConfirmation.Lease;

    /// <summary>Returns a line that describes the world.</summary>
    public override string ToString() =>
        $"seed={Seed} nodes={Nodes} voters={InitialVoters} partitions={Partitions} profile={Profile} replicas={Replicas} state={State} "
        + $"steps={Steps} election={Core.ElectionTimeoutTicks} reads={Core.ReadConfirmation} quiesce={Core.QuiesceAfterTicks} "
        + $"news={ReportsGoneLeaders} {(HasWitness ? "witness " : string.Empty)}{(ChangesLikeClusters ? "members=cluster " : string.Empty)}"
        + $"{(HasSites ? "sites " : string.Empty)}append={Core.MaxAppendBytes} inflight={Core.MaxInflightAppends} "
        + $"uncommitted={Core.MaxUncommittedBytes}{(HasPartialFailures ? " partial-failures" : string.Empty)}"
        + $"{(WatchesHealth ? " health" : string.Empty)}{(HasFaultPair ? " fault-pairs" : string.Empty)}";
}
