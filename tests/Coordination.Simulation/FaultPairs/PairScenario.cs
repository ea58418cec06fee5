using Coordination.Raft.Identity;
using Coordination.Replication.Members;
using Coordination.Simulation.Checkers;
using Coordination.Simulation.Nodes;
using Coordination.Simulation.Replication.Clients;
using Coordination.Simulation.Replication.Hosts;
using Coordination.Simulation.StateMachines;
using Coordination.Simulation.Worlds;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.Simulation.FaultPairs;

/// <summary>
/// One membership change with two lasting faults, at the product's timing. Consecutive seeds take all pairs in turn. While the faults last,
/// leadership must settle, a healthy majority must serve, and a change to healthy members must complete. Times are in ticks.
/// </summary>
internal sealed class PairScenario(World world)
{
    public const int TimeoutTicks = 10;
    public const int LastTick = 90 * TimeoutTicks;

    private const int ChangeTick = 22 * TimeoutTicks;
    private const int QuietTicks = 12 * TimeoutTicks;

    private static readonly LastingFaultKind[] Kinds = Enum.GetValues<LastingFaultKind>();

    private readonly WorldServices _services = world.Services;
    private readonly SimulationRandom _random = world.Services.OperatorRandom;
    private readonly HostedMachine[] _machines = [.. world.Population.Machines.Cast<HostedMachine>()];
    private readonly Dictionary<HostedReplica, Task?> _changes = [];
    private readonly WantedMembers?[] _wanted = new WantedMembers?[world.Services.Options.Partitions];
    private LogIndex[] _floors = [];

    /// <summary>Gets the number of consecutive seeds that have all ordered pairs.</summary>
    public static int PairCount => Kinds.Length * Kinds.Length;

    /// <summary>Gets the partition whose members change: that of the cluster, or another one whose replica moves.</summary>
    private int Changed => _wanted.Length - 1;

    /// <summary>Returns a world with one spare machine. Short logs make members that return need snapshots.</summary>
    public static WorldOptions Describe(ulong seed, WorldOverrides overrides)
    {
        var random = new SimulationRandom(seed ^ 0xFA17);
        var voters = overrides.HasSites || (!overrides.HasWitness && random.Chance(600)) ? 5 : 3;
        voters = overrides.Nodes is { } nodes && !overrides.HasSites ? (nodes <= 4 ? 3 : 5) : voters;
        var hasWitness = overrides.HasSites || overrides.HasWitness || random.Chance(300);
        return new WorldOptions
        {
            Seed = seed,
            Nodes = voters + 1,
            InitialVoters = voters,
            Partitions = overrides.Partitions ?? (random.Chance(300) ? 2 : 1),
            HasWitness = hasWitness,
            HasSites = hasWitness && voters == Sites.Voters,
            Replicas = ReplicaKind.Production,
            State = StateMachineKind.Store,
            Profile = FaultProfile.Churn,
            HasFaultPair = true,
            FirstFault = overrides.FirstFault,
            WatchesHealth = true,
            Steps = 0,
            TickMicroseconds = 100_000,
            DriftPercent = 3,
            SyncDelay = random.Next(1_000, 40_000),
            ClientInterval = 0,
            Network = new() { IsOrdered = true },
            Replica = new() { FlushEntries = 6, CatchUpEntries = 2 },
        };
    }

    public void Run()
    {
        Prepare();
        var (pair, change) = ((int)(_services.Options.Seed % (ulong)PairCount), DrawChange());
        LastingFault[] faults =
            [DrawFault(_services.Options.FirstFault ?? Kinds[pair % Kinds.Length]), DrawFault(Kinds[pair / Kinds.Length])];
        var checker = new PairChecker(_services, _machines, faults);
        Array.ForEach(_machines, machine => machine.ReadyTaken = checker.OnReady);
        for (; checker.Tick < ChangeTick + QuietTicks || FindMissing(checker, faults) is not null; checker.Tick++)
        {
            if (checker.Tick == LastTick && FindMissing(checker, faults) is var (rule, text))
            {
                throw checker.Violation(rule, text);
            }

            _wanted[Changed] = checker.Tick == ChangeTick ? change() : _wanted[Changed];
            _floors = checker.Tick % QuietTicks == 0 ? [.. _services.Checks.Select(static checks => checks.Canonical.LastIndex)] : _floors;
            Array.ForEach(faults, fault => fault.OnTick(checker.Tick));
            Step();
        }

        Array.ForEach(_machines, static machine => machine.ReadyTaken = null);
        world.Power.Heal(_machines);
        StepUntilReached(Changed);
    }

    /// <summary>A replica can move only to a member of the cluster.</summary>
    private void Prepare()
    {
        for (var partition = 0; partition <= Changed; partition++)
        {
            _machines[^1].JoinAsNew(partition);
            _wanted[partition] = new([.. _machines[..^1].Select(static one => one.Id)], partition < Changed ? [_machines[^1].Id] : []);
            StepUntilReached(partition);
        }
    }

    /// <summary>The change often removes the leader of its time, which the faults may have made the only good one.</summary>
    private Func<WantedMembers> DrawChange()
    {
        var (voters, added) = (_wanted[Changed]!.Voters, _machines[^1].Id);
        ulong? drawn = _random.Chance(400) ? null : voters[_random.Next(voters.Count - 1)];
        var kind = Changed > 0 || _services.Options.HasWitness ? 0 : _random.Next(4);
        return () =>
        {
            var leaving = drawn ?? FindLeader(Changed)?.Node.Id.Value ?? voters[0];
            ulong[] staying = [.. voters.Except([leaving])];
            return kind switch
            {
                0 => new([.. staying, added], []) { IsMove = Changed > 0 },
                1 => new([.. staying, added], [leaving]),
                2 => new([.. voters, added], []),
                _ => new(staying, []),
            };
        };
    }

    /// <summary>A fault begins long before the change, shortly before it, or between its steps.</summary>
    private LastingFault DrawFault(LastingFaultKind kind) => new(
        world, kind,
        _machines[_random.Chance(kind == LastingFaultKind.CleanStop ? 800 : 300)
            ? FindLeader(Changed)!.Machine.Index
            : _random.Next(_machines.Length)],
        _random.Chance(700) ? _random.Next(ChangeTick - (6 * TimeoutTicks)) : ChangeTick - TimeoutTicks + _random.Next(2 * TimeoutTicks));

    private (string Rule, string Text)? FindMissing(PairChecker checker, LastingFault[] faults)
    {
        var mustServe = Enumerable.Range(0, _wanted.Length).All(checker.MustServe);
        if (mustServe && !HaveHealthyMembersServed(checker))
        {
            return (Rules.MajorityServes, "No healthy member serves all partitions");
        }

        if (mustServe && faults.All(static fault => !fault.IsIntermittent)
            && FindLeader(Changed) is { } leader && !checker.IsHealthy(leader.Node.Id))
        {
            return (Rules.HealthyLeader, $"{leader} leads");
        }

        var voters = _wanted[Changed]!.Voters.Select(static id => new ReplicaId(id)).ToList();
        if (mustServe && voters.All(one => checker.IsHealthy(one) && voters.All(other => checker.AreLinked(one, other)))
            && !IsReached(Changed)
            && CanLeaderReach(Changed, voters.Where(id => !_services.Options.IsWitness((int)id.Value - 1)), checker))
        {
            return (Rules.MembersNotReached, $"The healthy members [{string.Join(' ', voters)}] are not the voters");
        }

        if (mustServe && faults[0].Victim != faults[1].Victim && faults.FirstOrDefault(one => HoldsUpClients(one, checker)) is { } stuck)
        {
            return (Rules.ReplicaBehind, $"n{stuck.Victim.Index} neither serves its clients nor sends them away");
        }

        var isRestless = faults.Any(static fault => fault.Kind == LastingFaultKind.CrashLoop) && !mustServe;
        return checker.Tick - checker.LastMoveTick < QuietTicks && !isRestless ? (Rules.NeedlessElections, "Leadership still moves") : null;
    }

    /// <summary>One member must serve all partitions, unless the only majority of one is beyond a cut link from partition 0.</summary>
    private bool HaveHealthyMembersServed(PairChecker checker)
    {
        var healthy = Array.FindAll(_machines, machine => checker.IsHealthy(new(machine.Id)));
        return CanLeaderReach(0, checker.FindLeaders(_services.Checks[Changed].Canonical.Membership), checker)
            ? healthy.Any(machine => machine.Replicas.All(HasServed))
            : Enumerable.Range(0, _wanted.Length).All(partition => healthy.Any(machine => HasServed(machine.Find(partition)!)));
    }

    private bool CanLeaderReach(int partition, IEnumerable<ReplicaId> members, PairChecker checker) =>
        FindLeader(partition) is not { } leader || members.Any(member => checker.AreLinked(leader.Node.Id, member));

    /// <summary>A member that lacks space must make room for a snapshot if that is safe, or leave its clients to others.</summary>
    private bool HoldsUpClients(LastingFault fault, PairChecker checker) =>
        fault.Victim.Find(0) is { } replica && _services.Checks[0].Canonical.Membership.IsMember(replica.Node.Id)
        && _machines.All(other => checker.AreLinked(replica.Node.Id, new(other.Id))) && fault.Kind switch
        {
            LastingFaultKind.NoRoomForSnapshot => !_services.Options.HasWitness && !HasServed(replica),
            LastingFaultKind.ExhaustedDisk => replica.Node.Membership.IsMember(replica.Node.Id) && !replica.Replica.IsBypassed,
            _ => false,
        };

    private bool HasServed(HostedReplica replica) =>
        LogIndex.Min(replica.Calls.LastApplied, replica.Calls.LastRead) > _floors[replica.Partition];

    private HostedReplica? FindLeader(int partition) =>
        (world.Population.FindLeaderMachine(partition) as HostedMachine)?.Find(partition) is { IsWitness: false } leader ? leader : null;

    private bool IsReached(int partition) => FindLeader(partition) is { } one && _wanted[partition]!.AreReached(one.Replica.GetMembers());

    private void StepUntilReached(int partition)
    {
        for (var tick = 0; !Enumerable.Range(0, partition + 1).All(IsReached); tick++)
        {
            if (tick == 2 * LastTick)
            {
                throw new ViolationException(Rules.MembersNotReached, $"p{partition} does not get its members without faults.");
            }

            Step();
        }
    }

    /// <summary>Acts as the transport, the clients and the leaders' keepers do, and lets a tick pass.</summary>
    private void Step()
    {
        foreach (var machine in _machines.Where(world.Power.IsResponsive))
        {
            foreach (var replica in machine.Replicas)
            {
                if (replica.Node.Leader is { IsSome: true } leader && !machine.Network!.IsConnected(leader))
                {
                    replica.OnLeaderUnreachable(isGone: _machines[leader.Value - 1].State == NodeState.Down);
                }

                if (replica is { HasKeys: true, Calls.Count: 0 } && _random.Chance(120) && replica.Replica.HasDiskSpace(1))
                {
                    ReplicationClients.Put(replica);
                    replica.Calls.Read(new(KeyRange.Between([], null)));
                }

                if (replica.Replica.IsLeader && _wanted[replica.Partition] is { } wanted && !wanted.AreReached(replica.Replica.GetMembers())
                    && _changes.GetValueOrDefault(replica) is not { IsCompleted: false })
                {
                    _changes[replica] = replica.Replica.Planner.Reconcile(wanted)?.End;
                }
            }
        }

        world.Pass(TimeSpan.FromMicroseconds(_services.Options.TickMicroseconds));
    }
}
