using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Replication.Health;
using Coordination.Replication.Hosting;
using Coordination.Replication.Snapshots;
using Coordination.Simulation.Checkers;
using Coordination.Simulation.Events;
using Coordination.Simulation.Nodes;
using Coordination.Simulation.Replication.Checks;
using Coordination.Simulation.Worlds;
using Coordination.Storage.Wal;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Simulation.Replication.Hosts;

/// <summary>
/// A machine that runs production replicas, at most one of each partition, on one log. It replaces <c>PartitionHost</c>, with a simulated
/// disk, clock and network.
/// </summary>
internal sealed class HostedMachine : Machine
{
    private const string LogDirectory = "/node/wal";
    private const string StatesFolder = "/node/state";
    private readonly WorldServices _world;
    private readonly PartitionHistory[] _histories;
    private readonly WalModel _model;
    private readonly SortedList<int, HostedReplica> _replicas = [];
    private SimulatedScheduler? _scheduler;
    private NodeLog? _log;
    private bool _hasBegun;

    /// <summary>Creates a stopped machine.</summary>
    public HostedMachine(WorldServices world, PartitionHistory[] histories, int index)
        : base(world, index)
    {
        _world = world;
        _histories = histories;
        _model = new WalModel(world.Checks);
        Directories = new SimulatedDirectories(world, this);
    }

    /// <summary>Gets or sets all machines.</summary>
    public IReadOnlyList<HostedMachine> Peers { get; set; } = [];

    /// <summary>Gets the directories of the stores.</summary>
    public SimulatedDirectories Directories { get; }

    /// <summary>Gets the running replicas by partition; empty if the machine is stopped.</summary>
    public IEnumerable<HostedReplica> Replicas => _replicas.Values;

    /// <summary>Gets the log of a running machine.</summary>
    public NodeLog Log => _log ?? throw new InvalidOperationException($"Node {Index} is {State}.");

    /// <summary>Gets the network of the running replicas.</summary>
    public HostedNetwork? Network { get; private set; }

    /// <summary>Gets the handling of partial failures; null unless <see cref="WorldOptions.WatchesHealth"/>.</summary>
    public MemberHealth? Health { get; private set; }

    /// <summary>Gets the disk space of all members; null like <see cref="Health"/>.</summary>
    public MemberDisks? Disks { get; private set; }

    /// <summary>Gets the id of the member.</summary>
    public ulong Id => (ulong)Index + 1;

    /// <summary>Gets or sets the observer of the cores' output.</summary>
    public Action<HostedReplica, Ready>? ReadyTaken { get; set; }

    /// <summary>Returns the running replica of a partition, or null.</summary>
    public HostedReplica? Find(int partition) => _replicas.GetValueOrDefault(partition);

    /// <inheritdoc/>
    public override void Start()
    {
        Incarnation++;
        var options = new WalOptions { ClusterId = 1, ReplicaNodeId = (ulong)Index + 1, SegmentBytes = _world.Options.SegmentBytes };
        var log = WriteAheadLog.Open(Files, LogDirectory, options, out var recovery);
        _world.Statistics.Recoveries++;
        _model.OnRecovered(Index, recovery);
        _log = new NodeLog(_world, this, log, _model);
        _scheduler = new SimulatedScheduler(_world, this);
        Network = new HostedNetwork(_world, this, _scheduler);
        if (_world.Options is { WatchesHealth: true, Replica: var timing })
        {
            var clock = new SimulatedClock(_world, this, _scheduler);
            Disks = new MemberDisks(Id, new DiskSpace(ReadFreeBytes, static () => 0, clock, NullLogger.Instance), Network, clock);
            Disks.Own.Changed = Disks.Report;
            Health = new MemberHealth(Id, Network, Disks, timing, timing.ElectionTimeoutTicks, NullLogger.Instance);
        }

        foreach (var (partition, recovered) in _hasBegun || recovery.Partitions.Count > 0 ? recovery.Partitions : Begin())
        {
            Open((int)partition.Value, recovered);
        }

        _hasBegun = true;
        ReplicaStorage.DeleteOthers(Directories, StatesFolder, _replicas.Values.Select(static replica => replica.PartitionId));
        Directories.RequireSynced(after: "its start");

        State = NodeState.Up;
        _world.Trace?.Add(_world.Now, $"n{Index} starts{(recovery.Cut is { } cut ? $", cut {cut}" : string.Empty)}");
        foreach (var replica in _replicas.Values)
        {
            replica.Loop.Start();
        }

        _world.Schedule(_world.HostRandom.Next(TickPeriod), EventKind.Tick, Index, -1, Incarnation);
    }

    /// <inheritdoc/>
    public override void Stop()
    {
        Incarnation++;
        State = NodeState.Down;
        PausedUntil = 0;
        _log = null;
        Network = null;
        _scheduler = null;
        _replicas.Clear();
        Directories.Crash();
    }

    /// <inheritdoc/>
    public override void Tick()
    {
        foreach (var replica in _replicas.Values)
        {
            replica.Loop.Tick();
        }

        if (Health is not null && Find(0) is { Loop.IsStopped: false })
        {
            var hosted = Replicas.Aggregate(HostedPartitions.None, static (all, replica) => all.With(replica.Hosted));
            Health.OnTick(
                hosted.All,
                new DiskSample(TimeSpan.FromMicroseconds(Log.Waited), LogDirectory, TimeSpan.FromMicroseconds(Log.LastSyncDuration)));
            Disks!.OnTick(hosted);
        }
    }

    /// <inheritdoc/>
    public override bool TryCampaign(int partition) => false;

    /// <summary>Called when the connections to another machine show that its process has ended.</summary>
    public void OnProcessEnded(int other)
    {
        foreach (var replica in _replicas.Values)
        {
            replica.Loop.Unreachable(new ReplicaId((ulong)other + 1), isGone: true);
        }
    }

    /// <summary>Called when another member's command arrives.</summary>
    public void Accept(Forward forward)
    {
        if (Find(forward.Partition) is { } replica)
        {
            replica.Accept(forward);
        }
        else if (_world.Network.TryPass(Index, forward.Sender.Index, out var delay))
        {
            forward.SenderScheduler.After(delay, () => forward.End(default));
        }
    }

    /// <summary>Creates a missing replica of an existing partition.</summary>
    public void Join(int partition, Term floor)
    {
        var record = new ReplicaRecord(new ReplicaId((ulong)Index + 1), Index);
        var start = RestoredState.Joining(floor);
        _world.Trace?.Add(_world.Now, $"{record} joins p{partition} with floor {floor}");
        Log.Create(partition, record, start.Snapshot, start.HardState);
        Log.Flush();
        Open(partition, new RecoveredPartition(start.HardState, start.Snapshot, []));
        _replicas[partition].Loop.Start();
    }

    /// <summary>Creates the replica of a member that never had one of the partition.</summary>
    public void JoinAsNew(int partition) => Join(partition, floor: default);

    /// <summary>Drops a stopped replica.</summary>
    public void Drop(HostedReplica replica)
    {
        _world.Trace?.Add(_world.Now, $"{replica} is dropped");
        _replicas.Remove(replica.Partition);
        Log.Drop(replica.Partition, replica.Record);
        Log.Flush();
        _world.Checks[replica.Partition].Directory.Put(new ReplicaRecord(replica.Record.Id, Index));
        replica.Delete();
    }

    /// <summary>Called after a piece of work was executed.</summary>
    public void AfterWork(IThreadPoolWorkItem item)
    {
        for (var i = 0; i < _replicas.Count; i++)
        {
            _replicas.GetValueAtIndex(i).AfterWork(item);
        }
    }

    private long ReadFreeBytes() =>
        ((long)Space << 10) + (SimulatedDurableStore.NominalBytes * Replicas.Count(static replica => !replica.Content.HasKeys));

    private void Open(int partition, RecoveredPartition recovered)
    {
        var record = _model.Present(partition)
            ?? throw new ViolationException(Rules.Recovery, $"n{Index} has a replica of p{partition} that it was never given.");
        _replicas.Add(partition, new HostedReplica(_world, this, _histories[partition], _scheduler!, record, recovered));
    }

    /// <summary>The first start, in which the initial members create all partitions.</summary>
    private SortedDictionary<PartitionId, RecoveredPartition> Begin()
    {
        var begun = new SortedDictionary<PartitionId, RecoveredPartition>();
        for (var partition = 0; partition < _histories.Length && Index < _world.Options.InitialVoters; partition++)
        {
            var founders = Enumerable.Range(1, _world.Options.InitialVoters).Select(static id => new ReplicaId((ulong)id));
            var start = RestoredState.NewGroup(founders, _world.Checks[partition].Canonical.Membership.Witnesses).Snapshot;
            Log.Create(partition, _world.Checks[partition].Directory.All[Index], start);
            begun.Add(new PartitionId((uint)partition), new RecoveredPartition(default, start, []));
        }

        Log.Flush();
        return begun;
    }
}
