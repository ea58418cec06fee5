using Coordination.Simulation.Allocations;
using Coordination.Simulation.Faults;

namespace Coordination.Simulation.Worlds;

/// <summary>The statistics of one or many worlds for the summary.</summary>
internal sealed class WorldStatistics
{
    private static readonly int KindCount = Enum.GetValues<FaultKind>().Length;
    private readonly long[] _faults = new long[KindCount];

    /// <summary>Gets the number of worlds.</summary>
    public long Seeds { get; set; } = 1;

    /// <summary>Gets the number of processed events.</summary>
    public long Steps { get; set; }

    /// <summary>Gets the number of sent messages.</summary>
    public long Messages { get; set; }

    /// <summary>Gets the number of committed entries.</summary>
    public long Commits { get; set; }

    /// <summary>Gets the number of won elections.</summary>
    public long Elections { get; set; }

    /// <summary>Gets the number of writes that were acknowledged to clients.</summary>
    public long WritesAcknowledged { get; set; }

    /// <summary>Gets the number of answered reads.</summary>
    public long ReadsAnswered { get; set; }

    /// <summary>Gets the number of installed snapshots.</summary>
    public long SnapshotsInstalled { get; set; }

    /// <summary>Gets the number of times that a replica discarded its keys to make room for a snapshot.</summary>
    public long Discards { get; set; }

    /// <summary>Gets the number of committed membership changes.</summary>
    public long MembershipChanges { get; set; }

    /// <summary>Gets the number of dropped production replicas of removed members.</summary>
    public long ReplicasDropped { get; set; }

    /// <summary>Gets the number of started leadership transfers.</summary>
    public long Transfers { get; set; }

    /// <summary>Gets the number of logs that were recovered after a crash.</summary>
    public long Recoveries { get; set; }

    /// <summary>Gets the number of nodes that stopped because their disk failed.</summary>
    public long FailStops { get; set; }

    /// <summary>Gets the number of nodes that refused to start because their log was damaged.</summary>
    public long DamageDetected { get; set; }

    /// <summary>Gets the number of times that a group went to sleep.</summary>
    public long Quiesced { get; set; }

    /// <summary>Gets the number of complete comparisons with the naive state machine.</summary>
    public long Comparisons { get; set; }

    /// <summary>Gets the number of state machines' commits that were lost in crashes.</summary>
    public long CommitsLost { get; set; }

    /// <summary>Gets the number of leaders that were killed and replaced after the liveness phase.</summary>
    public long Failovers { get; private set; }

    /// <summary>
    /// Gets the maximum number of ticks from the time when all other machines knew of a leader's end until the next leader was elected.
    /// </summary>
    public double SlowestFailover { get; private set; }

    /// <summary>Gets the number of faults of all kinds.</summary>
    public long Faults => _faults.Sum();

    /// <summary>Gets the number of faults of one kind.</summary>
    public long this[FaultKind kind] => _faults[(int)kind];

    /// <summary>Gets the points of the product's code at which an allocation was reached.</summary>
    public HashSet<int> AllocationsReached { get; } = [];

    /// <summary>Gets the points of the product's code at which an allocation failed.</summary>
    public HashSet<int> AllocationsFailed { get; } = [];

    /// <summary>Gets the number of failed allocations.</summary>
    public long FailedAllocations { get; private set; }

    /// <summary>Adds the failed allocations of a world.</summary>
    public void Add(AllocationPlan? allocations)
    {
        if (allocations is not null)
        {
            AllocationsReached.UnionWith(allocations.Reached);
            AllocationsFailed.UnionWith(allocations.Failed);
            FailedAllocations += allocations.Failures;
        }
    }

    /// <summary>Counts a fault.</summary>
    public void Count(FaultKind kind) => _faults[(int)kind]++;

    /// <summary>Called when a leader was replaced.</summary>
    public void OnFailover(double ticks)
    {
        Failovers++;
        SlowestFailover = Math.Max(SlowestFailover, ticks);
    }

    /// <summary>Adds the statistics of another world.</summary>
    public void Add(WorldStatistics other)
    {
        Seeds += other.Seeds;
        Steps += other.Steps;
        Messages += other.Messages;
        Commits += other.Commits;
        Elections += other.Elections;
        WritesAcknowledged += other.WritesAcknowledged;
        ReadsAnswered += other.ReadsAnswered;
        SnapshotsInstalled += other.SnapshotsInstalled;
        MembershipChanges += other.MembershipChanges;
        ReplicasDropped += other.ReplicasDropped;
        Discards += other.Discards;
        Transfers += other.Transfers;
        Recoveries += other.Recoveries;
        FailStops += other.FailStops;
        DamageDetected += other.DamageDetected;
        Quiesced += other.Quiesced;
        Comparisons += other.Comparisons;
        CommitsLost += other.CommitsLost;
        AllocationsReached.UnionWith(other.AllocationsReached);
        AllocationsFailed.UnionWith(other.AllocationsFailed);
        FailedAllocations += other.FailedAllocations;
        Failovers += other.Failovers;
        SlowestFailover = Math.Max(SlowestFailover, other.SlowestFailover);
        for (var i = 0; i < _faults.Length; i++)
        {
            _faults[i] += other._faults[i];
        }
    }
}
