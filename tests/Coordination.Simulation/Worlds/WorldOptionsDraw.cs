using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Reads;
using Coordination.Replication;
using Coordination.Simulation.FaultPairs;
using Coordination.Simulation.Network;
using Coordination.Simulation.StateMachines;

namespace Coordination.Simulation.Worlds;

/// <summary>
/// Draws the properties of a world from a seed. Values that the caller sets are kept, and all other ones depend only on the seed.
/// </summary>
internal static class WorldOptionsDraw
{
    private const int StorePerMille = 250;
    private const int FailoverPerMille = 125;

    /// <summary>
    /// The factor by which clients are less active if groups are to sleep. Otherwise, clients of production replicas leave them no idle
    /// time.
    /// </summary>
    private const int BusyFactor = 10;

    private static readonly int[] NodeCounts = [1, 3, 3, 3, 5, 5, 7];

    /// <summary>Returns the options for a seed.</summary>
    public static WorldOptions Draw(ulong seed, WorldOverrides overrides)
    {
        if (overrides.HasFaultPair)
        {
            return PairScenario.Describe(seed, overrides);
        }

        var random = new SimulationRandom(seed ^ 0x5EED0F0711015);
        var nodes = NodeCounts[random.Next(NodeCounts.Length)];
        nodes = overrides.Nodes ?? nodes;
        var partitions = 1 + random.Next(4);
        partitions = overrides.Partitions ?? partitions;
        var profile = (FaultProfile)random.Next((int)FaultProfile.Failover);
        var hasWitness = overrides.HasWitness || overrides.HasSites;
        profile = overrides.Profile ?? (IsFailover(seed) && !hasWitness && !overrides.HasPartialFailures ? FaultProfile.Failover : profile);
        var spare = nodes >= 3 && random.NextBool() ? random.Next(nodes / 2 + 1) : 0;
        long steps = random.Next(20_000, 60_000);
        var options = new WorldOptions
        {
            Seed = seed,
            Nodes = nodes,
            Partitions = partitions,
            InitialVoters = nodes - spare,
            Profile = profile,
            State = overrides.State ?? DrawState(seed),
            Steps = overrides.Steps ?? steps,
            Core = DrawCore(random, profile),
            SegmentBytes = 4096 << random.Next(6),
            BatchesInFlight = 1 + random.Next(3),
            BatchDelay = random.Next(1, 1_000),
            SyncDelay = random.Next(100, 10_000),
            ApplyDelay = random.Next(1, 5_000),
            FlushInterval = random.Next(20_000, 400_000),
            CompactionLag = random.NextBool() ? random.Next(5) : random.Next(200),
            ClientInterval = random.Next(1_000, 20_000),
            MaxPadding = random.NextBool() ? 1 : random.Next(1, 300),
            DriftPercent = random.Next(20),
            ReportsGoneLeaders = new SimulationRandom(seed ^ 0x60DE0FF1CE).NextBool(),
        };
        options = ApplyProfile(options, random);
        var voters = overrides.HasSites ? Sites.Voters : 3;
        options = hasWitness
            ? options with
            {
                HasWitness = true,
                HasSites = overrides.HasSites,
                Nodes = Math.Max(voters, options.Nodes),
                InitialVoters = voters,
            }
            : options;
        options = options.ClocksAreSound ? options with { DriftPercent = 5 } : options;
        options = overrides.Replicas == ReplicaKind.Production ? DrawLogMemory(DrawProduction(options)) : options;
        options = options is { HasWitness: true, Replicas: ReplicaKind.Production }
            ? options with { Nodes = voters, InitialVoters = voters, OperatorInterval = 0 }
            : options;
        options = options with { FailsAllocations = overrides.FailsAllocations };
        options = overrides.HasPartialFailures ? WithPartialFailures(options) : DrawHealth(options);
        return profile == FaultProfile.Failover ? DrawFailover(options) : options;
    }

    /// <summary>
    /// Half of the worlds with production replicas and faults watch their health. The others try Raft with changes that no planner would
    /// allow. Members report to those of partition 0, and simulated operators change each partition separately, so they get only one.
    /// </summary>
    private static WorldOptions DrawHealth(WorldOptions options) =>
        options is { Replicas: ReplicaKind.Production, FailsAllocations: false, Profile: not (FaultProfile.Calm or FaultProfile.Failover) }
        && new SimulationRandom(options.Seed ^ 0x4EA174).NextBool()
            ? options with { WatchesHealth = true, Partitions = options.OperatorInterval > 0 ? 1 : options.Partitions }
            : options;

    /// <summary>In every third world, the entries that follow a snapshot leave the leader's memory at once.</summary>
    private static WorldOptions DrawLogMemory(WorldOptions options) => options.Seed % 3 != 0 ? options : options with
    {
        Replica = options.Replica with { LogBytesMax = 0, RetainedLogBytesMax = 0, FlushEntries = 5 + (options.Replica.FlushEntries % 16) },
    };

    /// <summary>At least three voters, which do not change, and the server's ratio of request timeout to election timeout.</summary>
    private static WorldOptions WithPartialFailures(WorldOptions options) => options with
    {
        // A calm world allows only one election.
        Profile = options.Profile == FaultProfile.Calm ? FaultProfile.Lossy : options.Profile,
        HasPartialFailures = true,
        WatchesHealth = true,
        Nodes = Math.Max(3, options.Nodes),
        InitialVoters = Math.Max(3, options.Nodes),
        OperatorInterval = 0,
        ChangesLikeClusters = false,
        EndsLeases = false,
        Replica = options.Replica with { RequestTimeout = options.Replica.TickInterval * (7 * options.Core.ElectionTimeoutTicks) },
    };

    /// <summary>Uses a separate generator, because the worlds of the other profiles are older and must not change.</summary>
    private static bool IsFailover(ulong seed) => new SimulationRandom(seed ^ 0xFA110FE4).Chance(FailoverPerMille);

    /// <summary>
    /// There are no other faults, all voters are running, and election timeouts are a hundred times longer than an election. Lease reads
    /// are off, because they would delay the replacement of a leader until its lease has ended.
    /// </summary>
    private static WorldOptions DrawFailover(WorldOptions options)
    {
        var random = new SimulationRandom(options.Seed ^ 0x7A4E0FE4);

        // Sleeping production replicas find their leader again after an election timeout, which is too long here.
        var quiesceAfterTicks = random.Chance(300) && options.Replicas == ReplicaKind.Core ? 3 : 0;
        return options with
        {
            InitialVoters = options.Nodes,
            OperatorInterval = 0,
            FaultInterval = 0,
            ReportsGoneLeaders = false,
            EndsLeases = false,
            Steps = options.Steps / 10,
            Failovers = options.Nodes < 3 ? 0 : random.Next(5, 15),
            Core = options.Core with
            {
                ElectionTimeoutTicks = 1_000,
                HeartbeatTicks = 1,
                ReadConfirmation = ReadConfirmation.Quorum,
                QuiesceAfterTicks = quiesceAfterTicks,
            },
            Replica = options.Replica with
            {
                ElectionTimeoutTicks = 1_000,
                QuiesceAfterTicks = quiesceAfterTicks,
                RequestTimeout = options.Replica.TickInterval * 100,
            },
        };
    }

    /// <summary>Uses a separate generator, so that the other properties of a world do not depend on the state machine.</summary>
    private static StateMachineKind DrawState(ulong seed) =>
        new SimulationRandom(seed ^ 0x57A7E0FA11).Chance(StorePerMille) ? StateMachineKind.Store : StateMachineKind.Registers;

    /// <summary>
    /// Adapts a world to production replicas: they never use lease reads, partition 0 never sleeps, and tasks that run after thousands of
    /// entries run after a few.
    /// </summary>
    private static WorldOptions DrawProduction(WorldOptions options)
    {
        var random = new SimulationRandom(options.Seed ^ 0x9E911CA5);
        var tick = TimeSpan.FromMicroseconds(options.TickMicroseconds);
        var sleeps = options.Core.QuiesceAfterTicks > 0;
        var members = new SimulationRandom(options.Seed ^ 0x3E3BE25C0);
        var changesMembers = options.Nodes > 1 && options.OperatorInterval > 0 && members.Chance(700);
        var changesLikeClusters = changesMembers && new SimulationRandom(options.Seed ^ 0xC1057E2).NextBool();
        return options with
        {
            ChangesLikeClusters = changesLikeClusters,
            Replicas = ReplicaKind.Production,
            State = StateMachineKind.Store,
            InitialVoters = changesMembers ? 1 + members.Next(options.Nodes) : options.Nodes,
            OperatorInterval = changesMembers ? members.Next(10_000, 200_000) : 0,
            BitFlips = false,
            Steps = options.Steps / 2,
            ClientInterval = random.Next(200, 5_000) * (sleeps ? BusyFactor : 1),
            FaultInterval = options.FaultInterval / 3,
            FaultDuration = options.FaultDuration / 2,
            EndsLeases = random.Chance(150),
            PassDelay = random.NextBool() ? random.Next(1, 100) : random.Next(1, 5_000),
            Core = options.Core with { ReadConfirmation = ReadConfirmation.Quorum },
            Replica = new PartitionReplicaOptions
            {
                TickInterval = tick,
                ElectionTimeoutTicks = options.Core.ElectionTimeoutTicks,
                QuiesceAfterTicks = sleeps ? options.Core.HeartbeatTicks + 1 : 0,
                RequestTimeout = tick * (options.Core.ElectionTimeoutTicks * random.Next(2, 12)),
                ApplyLagMax = random.Chance(200) ? random.Next(1, 20) : 5_000,
                PendingProposalsMax = random.Chance(200) ? random.Next(1, 10) : 65_536,
                PendingReadsMax = random.Chance(200) ? random.Next(1, 10) : 65_536,
                FlushEntries = random.Next(5, 200),
                CatchUpEntries = random.NextBool() ? random.Next(5) : random.Next(100),
                CachedValueBytes = random.NextBool() ? 0 : 1 << 20,
                CompactionSliceChanges = random.NextBool() ? random.Next(1, 5) : 1_000,
                LeaseCheckpoints = random.Chance(300),
                LeaseCheckpointInterval = TimeSpan.FromMilliseconds(random.Next(200, 3_000)),
            },
        };
    }

    private static RaftOptions DrawCore(SimulationRandom random, FaultProfile profile)
    {
        var election = random.Next(5, 20);
        var isTight = random.NextBool();
        var appendBytes = isTight ? random.Next(1, 400) : 1024 * 1024;
        var usesLease = election >= 10 && random.Chance(250);
        return new RaftOptions
        {
            Id = new ReplicaId(1),
            Incarnation = 1,
            Seed = 1,
            ElectionTimeoutTicks = election,
            HeartbeatTicks = election >= 10 ? random.Next(1, 3) : 1,
            MaxAppendBytes = appendBytes,
            MaxInflightAppends = isTight ? random.Next(1, 5) : 256,
            MaxInflightBytes = isTight ? appendBytes + random.Next(1, 1000) : 16 * 1024 * 1024,
            MaxUncommittedBytes = random.Chance(300) ? random.Next(1, 2000) : 64 * 1024 * 1024,
            MaxApplyBytes = isTight ? random.Next(1, 1000) : 4 * 1024 * 1024,
            MaxPendingReads = random.Chance(200) ? random.Next(1, 10) : 65_536,
            ReadConfirmation = usesLease ? ReadConfirmation.Lease : ReadConfirmation.Quorum,
            // With an election timeout E and the drift allowance D, a leader trusts its lease for E - D ticks of at most 1.05 length, plus
            // one tick of phase. A follower rejects other candidates for at least E - 1 ticks of at least 0.95 length. The first duration
            // must be shorter.
            LeaseDriftTicks = usesLease ? 2 + (election / 5) : 2,
            QuiesceAfterTicks = profile != FaultProfile.Calm && random.Chance(250) ? random.Next(election, 3 * election) : 0,
        };
    }

    private static WorldOptions ApplyProfile(WorldOptions options, SimulationRandom random)
    {
        var faults = random.Next(30_000, 400_000);
        var duration = random.Next(50_000, 1_000_000);
        var changes = random.Next(50_000, 500_000);
        var lossy = new NetworkOptions
        {
            MinDelay = random.Next(10, 1_000),
            MaxDelay = random.Next(1_000, 20_000),
            LossPerMille = random.Next(1, 150),
            DuplicatePerMille = random.Next(0, 100),
            LongDelayPerMille = random.Next(0, 20),
            LongDelay = random.Next(20_000, 5_000_000),
            IsOrdered = random.Chance(300),
            SnapshotFailurePerMille = random.Next(0, 300),
            SnapshotDelay = random.Next(1_000, 100_000),
        };
        var mild = lossy with
        {
            MaxDelay = lossy.MinDelay + random.Next(100, 3_000),
            LossPerMille = random.Next(0, 5),
            DuplicatePerMille = random.Next(0, 10),
            LongDelayPerMille = random.Next(0, 3),
        };
        return options.Profile switch
        {
            FaultProfile.Calm => options,
            FaultProfile.Lossy => options with { Network = lossy, FaultInterval = faults * 4, FaultDuration = duration },
            FaultProfile.Churn => options with
            {
                Network = mild,
                FaultInterval = faults,
                FaultDuration = duration,
                OperatorInterval = changes / 2,
            },
            FaultProfile.Disks => options with
            {
                Network = mild,
                FaultInterval = faults,
                FaultDuration = duration,
                BitFlips = random.NextBool(),
                OperatorInterval = changes,
            },
            FaultProfile.Everything => options with
            {
                Network = random.NextBool() ? lossy : mild,
                FaultInterval = faults,
                FaultDuration = duration,
                OperatorInterval = changes,
                BitFlips = random.Chance(300),
            },
            _ => options with
            {
                Network = mild,
                FaultInterval = faults,
                FaultDuration = duration,
                OperatorInterval = random.NextBool() ? changes * 2 : 0,
            },
        };
    }
}
