using Coordination.Raft.Identity;
using Coordination.Raft.Messages;
using Coordination.Replication.Health;
using Coordination.Replication.Hosting;
using Coordination.Replication.Leases;
using Coordination.Replication.Network;
using Coordination.Replication.Reads;
using Coordination.Replication.Space;
using Coordination.Simulation.Allocations;
using Coordination.Simulation.Events;
using Coordination.Simulation.Network;
using Coordination.Simulation.Nodes;
using Coordination.Simulation.StateMachines.Stores;
using Coordination.Simulation.Worlds;

namespace Coordination.Simulation.Replication.Hosts;

/// <summary>
/// Connects the replicas of one start of a machine with those of other machines. It carries messages, snapshots and forwarded commands over
/// the links of the world. Responses to commands can be lost.
/// </summary>
internal sealed class HostedNetwork(WorldServices world, HostedMachine machine, SimulatedScheduler scheduler) : IReplicaNetwork
{
    private readonly Dictionary<SnapshotTransfer, TaskCompletionSource<bool>> _transfers = new(ReferenceEqualityComparer.Instance);

    /// <inheritdoc/>
    public void Send(PartitionId partition, Message message)
    {
        using var scope = AllocationFaults.Leave();
        world.CheckThread();
        world.Network.Send(machine.Index, NodeOf(message.To), (int)partition.Value, message);
    }

    /// <inheritdoc/>
    public Task<bool> SendSnapshotAsync(PartitionId partition, InstallSnapshot message, string directory, CancellationToken cancellation)
    {
        using var scope = AllocationFaults.Leave();
        world.CheckThread();
        var content = machine.Directories.Read(directory);
        var transfer = new SnapshotTransfer(machine.Index, message, new StoreImage(message.Snapshot, content));
        var sent = new TaskCompletionSource<bool>();
        _transfers.Add(transfer, sent);
        world.Network.SendSnapshot(machine.Index, NodeOf(message.To), (int)partition.Value, transfer);
        return sent.Task;
    }

    /// <inheritdoc/>
    public void ReportDisk(ReplicaId member, DiskState state) => Report(member, target => target.Disks?.Receive(machine.Id, state));

    /// <inheritdoc/>
    public void ReportShortage(ReplicaId member, DiskShortage shortage) =>
        Report(member, target => target.Disks?.ReceiveShortage(machine.Id, shortage));

    /// <inheritdoc/>
    public void ReportHealth(ReplicaId member, HealthReport report) => Report(member, target => target.Health?.Receive(machine.Id, report));

    /// <inheritdoc/>
    public bool IsConnected(ReplicaId member) =>
        machine.Peers[NodeOf(member)] is { State: NodeState.Up } target && target.PausedUntil <= world.Now
        && world.Network.IsOpen(machine.Index, target.Index) && world.Network.IsOpen(target.Index, machine.Index);

    /// <inheritdoc/>
    public bool PollCongestion(ReplicaId member) => world.Network.IsCongested(NodeOf(member), machine.Index);

    /// <inheritdoc/>
    public bool PollSlowInput(ReplicaId member) => PollCongestion(member) || world.Network.HasSlowRequests(NodeOf(member), machine.Index);

    /// <summary>Called when a snapshot has arrived, or its transfer has failed.</summary>
    public void EndTransfer(SnapshotTransfer transfer, bool isDelivered)
    {
        if (_transfers.Remove(transfer, out var sent))
        {
            sent.SetResult(isDelivered);
        }
    }

    /// <inheritdoc/>
    public Task<ForwardPosition> ForwardAsync(
        ReplicaId leader, PartitionId partition, IReadOnlyList<ReadOnlyMemory<byte>> commands)
    {
        using var scope = AllocationFaults.Leave();
        world.CheckThread();
        var target = machine.Peers[NodeOf(leader)];
        var forward = new Forward(machine, scheduler, (int)partition.Value, commands);
        var patience = world.Options.TickMicroseconds * (long)world.Options.Core.ElectionTimeoutTicks;
        long end = 1 + world.HostRandom.Next((int)(2 * patience));
        if (world.Network.TryPass(machine.Index, target.Index, out var delay))
        {
            // If a sent command has no response in time, its outcome stays unknown, even if it never arrived.
            end += patience;
            delay += world.Network.QueueRequest(machine.Index, target.Index, commands.Sum(static command => command.Length));
            var arrival = new Arrival(target, forward);
            world.Schedule(delay, EventKind.Run, target.Index, -1, target.Incarnation, arrival);
            scheduler.After(end, () => forward.End(new ForwardPosition(ForwardEnd.Unknown, 0, 0)));
        }
        else
        {
            // The link breaks before or after the command was written to it.
            var known = world.HostRandom.NextBool() ? default : new ForwardPosition(ForwardEnd.Unknown, 0, 0);
            scheduler.After(end, () => forward.End(known));
        }

        return forward.Answer;
    }

    public Task<LeaseAnswer> AskAsync(ReplicaId leader, PartitionId partition, LeaseQuestion question) =>
        CallAsync(leader, partition, leases => leases.AnswerAsync(question).AsTask(), new LeaseAnswer(ReadEnd.TimedOut, 0, 0));

    public Task<long[]> RenewAsync(ReplicaId leader, PartitionId partition, long[] leases, bool canWait) =>
        CallAsync(leader, partition, theirs => theirs.AnswerAsync(leases, canWait), []);

    private static int NodeOf(ReplicaId id) => (int)id.Value - 1;

    private void Report(ReplicaId member, Action<HostedMachine> receive)
    {
        var target = machine.Peers[NodeOf(member)];
        if (IsConnected(member) && world.Network.TryPass(machine.Index, target.Index, out var delay))
        {
            scheduler.After(delay, () => receive(target));
        }
    }

    private void After(long delay, Action action) => scheduler.After(delay, action);

    /// <summary>Calls the leases of another member. A stopped one refuses, and a lost request or response never completes.</summary>
    private Task<T> CallAsync<T>(ReplicaId leader, PartitionId partition, Func<PartitionLeases, Task<T>> call, T refusal)
    {
        var (target, answer) = (machine.Peers[NodeOf(leader)], new TaskCompletionSource<T>());
        if (target.Find((int)partition.Value) is not { } replica)
        {
            return Task.FromResult(refusal);
        }

        if (world.Network.TryPass(machine.Index, target.Index, out var delay))
        {
            target.Network!.After(delay, () => _ = AnswerAsync());
        }

        return answer.Task;

        async Task AnswerAsync()
        {
            var result = await call(replica.Replica.Leases);
            world.CheckThread();
            if (world.Network.TryPass(target.Index, machine.Index, out var back))
            {
                After(back, () => answer.SetResult(result));
            }
        }
    }

    private sealed class Arrival(HostedMachine target, Forward forward) : IThreadPoolWorkItem
    {
        public void Execute()
        {
            try
            {
                target.Accept(forward);
            }
            catch (OutOfMemoryException)
            {
                // The machine continues. The sender gets no response.
            }
        }
    }
}
