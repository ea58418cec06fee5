using Coordination.Raft.Identity;
using Coordination.Simulation.Nodes;
using Coordination.Simulation.Replication.Hosts;
using Coordination.Simulation.StateMachines.Stores;
using Coordination.Simulation.Worlds;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Model;

namespace Coordination.Simulation.Replication.Clients;

/// <summary>
/// The clients of production replicas. They write, read, renew leases and watch at any member, without waiting for responses before the
/// next operation.
/// </summary>
internal sealed class ReplicationClients(WorldServices world, MachinePower power, IReadOnlyList<HostedMachine> machines)
{
    private const int LeaseIds = 4;
    private readonly RandomCommands _commands = new(new StandardRandom(world.ClientRandom));

    /// <summary>Executes one operation of a client.</summary>
    public void Act()
    {
        var random = world.ClientRandom;
        var partition = random.Next(world.Options.Partitions);
        var machine = machines[random.Next(machines.Count)];
        if (!power.IsResponsive(machine) || machine.Find(partition) is not { HasKeys: true } replica)
        {
            return;
        }

        switch (random.Next(1000))
        {
            case < 550:
                Write(replica);
                break;
            case < 850:
                replica.Calls.Read(_commands.Range(replica.State.View.Revision));
                break;
            case < 930:
                replica.Calls.Renew(1 + random.Next(LeaseIds));
                break;
            case < 935 when world.Options.Profile != FaultProfile.Calm:
                MoveLeadership(replica);
                break;
            default:
                replica.Watchers.Act(_commands.Range(0).Range);
                break;
        }
    }

    /// <summary>Writes a key, which is valid in every state.</summary>
    public static void Put(HostedReplica replica) =>
        Propose(replica, new PutCommand(new PutOperation("end"u8.ToArray(), "end"u8.ToArray())));

    /// <summary>Clears the active alarms.</summary>
    public static void Disarm(HostedReplica replica)
    {
        foreach (var alarm in replica.State.Alarms)
        {
            Propose(replica, new AlarmCommand(AlarmAction.Deactivate, alarm.Member, alarm.Kind));
        }
    }

    /// <summary>Proposes a command at a replica.</summary>
    public static void Propose(HostedReplica replica, Command command) => replica.Calls.Propose(command);

    private void MoveLeadership(HostedReplica replica)
    {
        var target = new ReplicaId(1 + (ulong)world.ClientRandom.Next(machines.Count));
        _ = replica.Loop.QueryCoreAsync(node => node.TransferLeadership(target));
        world.Statistics.Transfers++;
    }

    private void Write(HostedReplica replica)
    {
        var view = replica.State.View;
        var command = _commands.NextCommand(view.Revision, view.Metadata.Version);
        while (command is LeaseCheckpointCommand)
        {
            // Only leaders propose these commands.
            command = _commands.NextCommand(view.Revision, view.Metadata.Version);
        }

        // Use a short time to live, so that leases end within a run.
        Propose(replica, command is LeaseGrantCommand grant ? grant with { TtlSeconds = 1 + (grant.TtlSeconds % 3) } : command);
    }
}
