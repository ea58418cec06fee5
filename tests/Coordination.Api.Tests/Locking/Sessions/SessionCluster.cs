using Coordination.Replication.Members;
using Coordination.Simulation.Replication.Hosts;
using Coordination.Simulation.StateMachines;
using Coordination.Simulation.StateMachines.Stores;
using Coordination.Simulation.Worlds;
using Coordination.StateMachine.Commands;
using Google.Protobuf;

namespace Coordination.Api.Tests.Locking.Sessions;

/// <summary>What is wrong with a member.</summary>
internal enum MemberFault
{
    None,
    Frozen,
    Crashed,

    /// <summary>It reaches its clients, but no other member.</summary>
    CutOff,

    /// <summary>Its disk hangs. It forwards renewals, but applies nothing, and its linearizable reads wait.</summary>
    Lagging,

    /// <summary>Only the wake-ups of its waiter table are lost.</summary>
    Mute,
}

/// <summary>The simulator's production replicas of one partition, their faults, and what the checkers' model has committed.</summary>
internal sealed class SessionCluster(World world)
{
    private readonly List<ByteString> _keys = [];
    private long _revision = 1;

    public HostedMachine[] Machines { get; } = [.. world.Population.Machines.Cast<HostedMachine>()];

    public HostedReplica? Leader => ((HostedMachine?)world.Population.FindLeaderMachine(0))?.Find(0);

    /// <summary>Gets the committed keys in the order of their creation.</summary>
    public IReadOnlyList<ByteString> Keys
    {
        get
        {
            while (_revision < Model.GetLastMoment().Revision)
            {
                foreach (var change in Model.ChangesAt(++_revision))
                {
                    _keys.Remove(ByteString.CopyFrom(change.Key));
                    _keys.AddRange(change.Version == 0 ? [] : [ByteString.CopyFrom(change.Key)]);
                }
            }

            return _keys;
        }
    }

    private StoreModel Model => (StoreModel)world.Services.Checks[0].Canonical.Model;

    /// <summary>Returns a world with the product's timing. Short logs make members that return need snapshots.</summary>
    public static WorldOptions Describe(int seed, int size) => new()
    {
        Seed = (ulong)seed,
        Nodes = size == 3 ? 2 * size : size,
        InitialVoters = size,
        Replicas = ReplicaKind.Production,
        State = StateMachineKind.Store,
        WatchesHealth = true,
        TickMicroseconds = 100_000,
        DriftPercent = 3,
        ClientInterval = 0,
        Network = new() { IsOrdered = true },
        Replica = new() { FlushEntries = 4, CatchUpEntries = 1 },
    };

    public bool HasLease(long id) => Model.GetLastMoment().Leases.ContainsKey(id);

    /// <summary>Proposes a command, which is lost without a working leader.</summary>
    public void Propose(Command command) => Leader?.Calls.Propose(command);

    /// <summary>Returns whether the group has the wanted voters. Otherwise the leader begins the next step.</summary>
    public bool TryReach(ulong[] voters)
    {
        var wanted = new WantedMembers([.. voters.Order()], []);
        Leader?.Replica.Planner.Reconcile(wanted);
        return Leader?.Replica is { } current && wanted.AreReached(current.GetMembers()) && voters.Contains(current.Id);
    }

    public void Begin(MemberFault fault, HostedMachine machine, TimeSpan length)
    {
        var network = world.Services.Network;
        switch (fault)
        {
            case MemberFault.Frozen:
                machine.PausedUntil = world.Services.Now + (long)length.TotalMicroseconds;
                break;
            case MemberFault.Crashed:
                world.Power.Kill(machine);
                Array.ForEach(Machines, other => other.OnProcessEnded(machine.Index));
                break;
            case MemberFault.CutOff:
                network.Cut(Machines.Aggregate(
                    0UL, (links, other) => links | network.Link(machine.Index, other.Index) | network.Link(other.Index, machine.Index)));
                break;
            default:
                machine.HasHungDisk = fault == MemberFault.Lagging;
                break;
        }
    }

    public void Heal(HostedMachine[] members)
    {
        Array.ForEach(members, static machine => machine.HasHungDisk = false);
        world.Power.Heal(members);
    }
}
