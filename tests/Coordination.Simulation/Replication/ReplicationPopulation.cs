using Coordination.Raft.Identity;
using Coordination.Raft.Messages;
using Coordination.Raft.Roles;
using Coordination.Simulation.Allocations;
using Coordination.Simulation.Events;
using Coordination.Simulation.Network;
using Coordination.Simulation.Nodes;
using Coordination.Simulation.Replication.Checks;
using Coordination.Simulation.Replication.Clients;
using Coordination.Simulation.Replication.Hosts;
using Coordination.Simulation.Worlds;

namespace Coordination.Simulation.Replication;

/// <summary>
/// Machines with complete production replicas, their clients, and in some worlds operators that change the members of the partitions.
/// Called by <see cref="World"/>.
/// </summary>
internal sealed class ReplicationPopulation : IPopulation
{
    private readonly WorldServices _world;
    private readonly MachinePower _power;
    private readonly HostedMachine[] _machines;
    private readonly PartitionHistory[] _histories;
    private readonly ReplicationClients _clients;
    private readonly IPartitionOperator[] _operators;

    /// <summary>Creates the stopped machines.</summary>
    public ReplicationPopulation(WorldServices world, MachinePower power)
    {
        _world = world;
        _power = power;
        _machines = new HostedMachine[world.Options.Nodes];
        _histories = new PartitionHistory[world.Options.Partitions];
        for (var i = 0; i < _histories.Length; i++)
        {
            _histories[i] = new PartitionHistory(world, i, _machines);
        }

        for (var i = 0; i < _machines.Length; i++)
        {
            _machines[i] = new HostedMachine(world, _histories, i) { Peers = _machines };
        }

        _clients = new ReplicationClients(world, power, _machines);
        _operators =
        [
            .. Enumerable.Range(0, world.Options.Partitions).Select<int, IPartitionOperator>(i => world.Options.ChangesLikeClusters
                ? new ClusterOperator(world, power, _machines, i)
                : new MembersOperator(world, power, _machines, i)),
        ];
    }

    /// <inheritdoc/>
    public IReadOnlyList<Machine> Machines => _machines;

    /// <inheritdoc/>
    public void Begin()
    {
        foreach (var machine in _machines)
        {
            machine.Start();
        }
    }

    /// <inheritdoc/>
    public Machine? FindLeaderMachine(int partition) => _machines
        .Where(machine => _power.IsResponsive(machine) && machine.Find(partition)?.Node.Role == ReplicaRole.Leader)
        .MaxBy(machine => machine.Find(partition)?.Node.Term);

    /// <inheritdoc/>
    public void WakeAll() => ForEachReplica(static replica => replica.OnLeaderUnreachable(isGone: false));

    /// <inheritdoc/>
    public void ReportGoneLeaders() => ForEachReplica(replica =>
    {
        if (_world.GoneLeaderRandom.NextBool())
        {
            replica.OnLeaderUnreachable(isGone: true);
        }
    });

    /// <inheritdoc/>
    public void ActAsClient() => _clients.Act();

    /// <inheritdoc/>
    public void ActAsOperator(int partition) => _operators[partition].Act();

    /// <inheritdoc/>
    public bool TryFlipBit(Machine machine) => false;

    /// <inheritdoc/>
    public void Process(Machine machine, in SimulationEvent item)
    {
        var node = _machines[machine.Index];
        switch (item.Kind)
        {
            case EventKind.WriteBatch:
                node.Log.OnWrite();
                break;
            case EventKind.SyncBatch:
                node.Log.OnSync(item.Argument);
                break;
            case EventKind.Run when item.Subject is IThreadPoolWorkItem work:
                using (AllocationFaults.Enter())
                {
                    work.Execute();
                }

                node.AfterWork(work);
                break;
            default:
                ReceiveInput(node, in item);
                break;
        }
    }

    /// <inheritdoc/>
    public void OnMissed(in SimulationEvent item)
    {
        if (item is { Kind: EventKind.DeliverSnapshot, Subject: SnapshotTransfer transfer })
        {
            _world.Network.EndSnapshot(item.Partition, transfer, isDelivered: false);
        }
    }

    /// <inheritdoc/>
    public ILivenessPhase BeginLiveness()
    {
        WakeAll();
        var liveness = new ReplicationLiveness(_world, _machines, _histories, _operators);
        liveness.Begin();
        return liveness;
    }

    /// <summary>
    /// Gives input to a machine. If there is no memory for a message, the machine closes the connection and continues, and the sender
    /// notices it.
    /// </summary>
    private void ReceiveInput(HostedMachine node, in SimulationEvent item)
    {
        try
        {
            using (AllocationFaults.Enter())
            {
                ProcessInput(node, in item);
            }
        }
        catch (OutOfMemoryException) when (item.Subject is Message lost)
        {
            _world.Schedule(1, EventKind.PeerUnreachable, (int)lost.From.Value - 1, item.Partition, null, lost.To.Value);
        }
        catch (OutOfMemoryException) when (item.Kind == EventKind.DeliverSnapshot)
        {
            OnMissed(in item);
        }
    }

    private void ProcessInput(HostedMachine node, in SimulationEvent item)
    {
        switch (item.Kind)
        {
            case EventKind.Tick:
                _world.Schedule(node.TickPeriod, EventKind.Tick, node.Index, -1, node.Incarnation);
                node.Tick();
                break;
            case EventKind.ProcessEnded:
                node.OnProcessEnded((int)item.Argument);
                break;
            case EventKind.Deliver when item.Subject is Message message:
                node.Find(item.Partition)?.Loop.Receive(message);
                break;
            case EventKind.DeliverSnapshot when item.Subject is SnapshotTransfer transfer:
                _world.Network.EndSnapshot(item.Partition, transfer, isDelivered: node.Find(item.Partition)?.TryReceive(transfer) == true);
                break;
            case EventKind.SnapshotTransferDone when item.Subject is SnapshotTransfer transfer:
                node.Network?.EndTransfer(transfer, isDelivered: true);
                break;
            case EventKind.SnapshotTransferFailed when item.Subject is SnapshotTransfer transfer:
                node.Network?.EndTransfer(transfer, isDelivered: false);
                break;
            case EventKind.PeerUnreachable:
                node.Find(item.Partition)?.Loop.Lost(new ReplicaId(item.Argument));
                break;
            default:
                break;
        }
    }

    private void ForEachReplica(Action<HostedReplica> act)
    {
        foreach (var machine in _machines.Where(_power.IsResponsive))
        {
            foreach (var replica in machine.Replicas)
            {
                act(replica);
            }
        }
    }
}
