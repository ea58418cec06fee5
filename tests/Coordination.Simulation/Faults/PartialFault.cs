using Coordination.Raft.Roles;
using Coordination.Simulation.Nodes;
using Coordination.Simulation.Replication.Clients;
using Coordination.Simulation.Replication.Hosts;
using Coordination.Simulation.Worlds;
using Coordination.StateMachine.Commands;

namespace Coordination.Simulation.Faults;

/// <summary>Injects one <see cref="PartialFailure"/> for a <see cref="PartialFailurePhase"/>, and knows who must serve during it.</summary>
internal sealed class PartialFault(
    WorldServices world, IPopulation population, MachinePower power, SimulationRandom random, PartialFailure kind)
{
    private const int LargeBytes = 20_000;
    private const int BurstWrites = 30;

    private readonly int _timeout = world.Options.Core.ElectionTimeoutTicks * world.Options.TickMicroseconds;
    private readonly HostedMachine _victim = (HostedMachine)(
        (random.Chance(700) ? population.FindLeaderMachine(random.Next(world.Options.Partitions)) : null)
        ?? population.Machines[random.Next(population.Machines.Count)]);

    public PartialFailure Kind => kind;

    /// <summary>Gets the number of members with data that need not serve.</summary>
    public int Excused { get; private set; }

    /// <summary>Gets a value that indicates whether no other member would be a better leader.</summary>
    public bool NeedsNoElection => kind is PartialFailure.AllDisksSlow or PartialFailure.GreedyClient
        || (kind == PartialFailure.SlowLinks && world.Network.Slow.Links == ulong.MaxValue);

    public void Begin()
    {
        world.Trace?.Add(world.Now, $"partial failure: {this}");
        Excused = kind is PartialFailure.HungDisk or PartialFailure.SlowDisk or PartialFailure.CrashLoop or PartialFailure.GreedyClient
            or PartialFailure.SlowLeader or PartialFailure.SlowReceiver && !world.Options.IsWitness(_victim.Index) ? 1 : 0;
        switch (kind)
        {
            case PartialFailure.HungDisk:
                _victim.HasHungDisk = true;
                break;
            case PartialFailure.SlowDisk:
                _victim.SyncLag = random.Next(2 * _timeout, 5 * _timeout);
                break;
            case PartialFailure.AllDisksSlow:
                population.Machines.ToList().ForEach(machine => machine.SyncLag = random.Next(_timeout, 3 * _timeout / 2));
                break;
            case PartialFailure.CutLink:
                Cut();
                break;
            case PartialFailure.CutLinkAndHungDisk:
                // Without the witness, neither side would have a majority.
                Cut();
                _victim.HasHungDisk = !world.Options.IsWitness(_victim.Index);
                Excused = Math.Max(Excused, 1);
                break;
            case PartialFailure.SlowLinks:
                world.Network.Slow = (random.NextBool() ? ulong.MaxValue : Between(1 << _victim.Index, ~0), 3 * _timeout / LargeBytes);
                Write(1, LargeBytes);
                break;
            case PartialFailure.SlowLeader:
                var links = population.Machines.Aggregate(0UL, (all, other) => all | world.Network.Link(_victim.Index, other.Index));
                world.Network.Slow = (links, 7 * _timeout / LargeBytes);
                break;
            case PartialFailure.SlowReceiver:
                world.Network.SlowReceiver = (_victim.Index, 7 * _timeout / LargeBytes);
                break;
            case PartialFailure.OldMember:
                _victim.PausedUntil = world.Now + random.Next(3 * _timeout, 6 * _timeout);
                break;
        }
    }

    /// <summary>Called once per election timeout.</summary>
    public void Continue()
    {
        if (kind == PartialFailure.GreedyClient && random.Chance(300))
        {
            Write(BurstWrites, 100);
        }
        else if (kind == PartialFailure.SlowLeader
            && _victim.Replicas.FirstOrDefault(static one => one.Node.Role == ReplicaRole.Leader && !one.IsWitness) is { } leader)
        {
            ReplicationClients.Propose(leader, new PutCommand(new PutOperation("end"u8.ToArray(), new byte[LargeBytes])));
        }
        else if (kind == PartialFailure.SlowReceiver)
        {
            var led = _victim.Replicas.FirstOrDefault(static one => one.Node.Role == ReplicaRole.Leader && !one.IsWitness)?.Partition;
            var followers = population.Machines.Cast<HostedMachine>().Where(machine => machine != _victim)
                .SelectMany(static machine => machine.Replicas).Where(replica => replica.Partition == led && !replica.IsWitness);
            foreach (var follower in followers.ToList())
            {
                ReplicationClients.Propose(follower, new PutCommand(new PutOperation("end"u8.ToArray(), new byte[LargeBytes])));
            }
        }
        else if (kind == PartialFailure.CrashLoop && _victim.State == NodeState.Down)
        {
            power.Start(_victim);
        }
        else if (kind == PartialFailure.CrashLoop && random.NextBool())
        {
            power.Kill(_victim);
        }
    }

    public override string ToString() => $"{kind} at n{_victim.Index}";

    private void Cut()
    {
        var nodes = population.Machines.Count;
        if (world.Options.HasSites && random.Chance(700))
        {
            world.Network.Cut(Between(Sites.NodesOf(0), Sites.NodesOf(1)));
            Excused = 2;
            return;
        }

        // Both ends serve if a member with data reaches them.
        world.Network.Cut(Between(1 << _victim.Index, 1 << ((_victim.Index + 1 + random.Next(nodes - 1)) % nodes)));
        Excused = world.Options.HasWitness && nodes == 3 ? 1 : 0;
    }

    /// <summary>Returns the links in both directions between two sets of nodes.</summary>
    private ulong Between(int here, int there) => (
        from near in population.Machines
        from far in population.Machines
        where Sites.Contains(here, near.Index) && Sites.Contains(there, far.Index)
        select world.Network.Link(near.Index, far.Index) | world.Network.Link(far.Index, near.Index))
        .Aggregate(0UL, static (links, link) => links | link);

    private void Write(int count, int bytes)
    {
        var replica = _victim.Find(random.Next(world.Options.Partitions))!;
        for (var i = 0; i < count && !replica.IsWitness; i++)
        {
            ReplicationClients.Propose(replica, new PutCommand(new PutOperation("end"u8.ToArray(), new byte[bytes])));
        }
    }
}
