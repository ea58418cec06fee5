using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Raft.Members;
using Coordination.Simulation.Checkers;
using Coordination.Simulation.Events;
using Coordination.Simulation.Nodes;
using Quorum = Coordination.Simulation.Checkers.Quorum;

namespace Coordination.Simulation.Worlds;

/// <summary>
/// Stops a site, or the witness and one other node, and starts all other nodes at the same moment. Each partition whose running voters are
/// a majority must then commit new commands. In a series of such phases, one site and the witness commit writes alone, and the other site
/// has to continue from them. The witness and single members also fall so far behind that they need snapshots.
/// </summary>
internal sealed class OutagePhase : ILivenessPhase
{
    private const int TimeoutsWithoutProgress = 100;
    private const int CommandsMax = 60;
    private const int ClientsPerTick = 4;
    private readonly WorldServices _world;
    private readonly IPopulation _population;
    private readonly SimulationRandom _random;
    private readonly LogIndex[] _counted;
    private readonly int[] _missing;
    private readonly int _stopped;
    private long _lastProgress;
    private ulong _reached;

    /// <summary>Chooses the nodes, and stops them.</summary>
    public OutagePhase(WorldServices world, IPopulation population, MachinePower power, SimulationRandom random)
    {
        _world = world;
        _population = population;
        _random = random;
        _stopped = random.Chance(700) ? Sites.NodesOf(random.Next(2)) : (1 << Sites.WitnessNode) | (1 << random.Next(Sites.WitnessNode));
        _counted = [.. world.Checks.Select(static checks => checks.Canonical.LastIndex)];
        _missing = [.. world.Checks.Select(_ => 1 + random.Next(CommandsMax))];
        _lastProgress = world.Now;
        power.Heal(population.Machines);
        foreach (var machine in population.Machines.Where(machine => machine.State == NodeState.Up && IsStopped(machine.Index)))
        {
            power.Kill(machine);
        }

        population.WakeAll();
        ScheduleCheck();
    }

    /// <inheritdoc/>
    public bool IsDone { get; private set; }

    /// <inheritdoc/>
    public void Check()
    {
        var waiting = Enumerable.Range(0, _missing.Length).Where(IsWaiting).ToList();
        if (waiting.Count == 0)
        {
            IsDone = true;
            return;
        }

        if (IsTimeUp(waiting))
        {
            var stopped = _population.Machines.Where(machine => IsStopped(machine.Index)).Select(static machine => $"n{machine.Index}");
            throw new ViolationException(
                Rules.OutageSurvived,
                $"p{waiting[0]} commits nothing without {string.Join(", ", stopped)}, although the other voters are a majority of "
                + $"{_world.Checks[waiting[0]].Canonical.Membership}.");
        }

        for (var i = 0; i < ClientsPerTick; i++)
        {
            _population.ActAsClient();
        }

        // The next outage can begin in the middle of a change. Production replicas with a witness keep their members.
        if (_world.Options.OperatorInterval > 0 && _random.Chance(100))
        {
            _population.ActAsOperator(_random.Next(_missing.Length));
        }

        ScheduleCheck();
    }

    private bool IsStopped(int node) => Sites.Contains(_stopped, node);

    private void ScheduleCheck() => _world.Schedule(_world.Options.TickMicroseconds, EventKind.LivenessCheck, -1, -1, null);

    private bool IsWaiting(int partition)
    {
        var checks = _world.Checks[partition];
        while (_counted[partition] < checks.Canonical.LastIndex)
        {
            _counted[partition] = _counted[partition].Next();
            _missing[partition] -= checks.Canonical[_counted[partition]].Entry.Kind == EntryKind.Command ? 1 : 0;
        }

        return _missing[partition] > 0 && CanContinue(checks);
    }

    /// <summary>Returns whether the running replicas suffice for the committed membership, and for all later ones in their logs.</summary>
    private bool CanContinue(PartitionChecks checks)
    {
        var running = checks.Directory.All.Where(record => !record.IsGone && !IsStopped(record.Node)).ToList();
        return Suffice(checks.Canonical.Membership) && running.All(record =>
            record.Memberships.LatestIndex <= checks.Canonical.MembershipIndex || Suffice(record.Memberships.Latest));

        bool Suffice(Membership membership) =>
            Quorum.Has(membership, membership, (id, _) => running.Exists(record => record.Id == id && !NeedsSnapshot(membership, record)));

        // During some joint memberships, the snapshot for a witness waits for a member that is down (docs/adr/0017-witnesses.md).
        bool NeedsSnapshot(Membership membership, ReplicaRecord replica) =>
            membership.IsJoint && membership.IsWitness(replica.Id) && !IsSmallChange(membership, replica.Id)
            && running.Exists(other => other.Log.BaseIndex > replica.Commit);

        // The witness stays, at most one voter leaves, and all new voters run.
        bool IsSmallChange(Membership joint, ReplicaId witness) =>
            joint.OutgoingVoters.Contains(witness) && joint.OutgoingVoters.Except(joint.Voters).Count() <= 1
            && joint.Voters.Except(joint.OutgoingVoters).All(id => running.Exists(record => record.Id == id));
    }

    /// <summary>A replica that is far behind may need long, so the time counts from the last change of a commit index.</summary>
    private bool IsTimeUp(List<int> waiting)
    {
        var reached = waiting.SelectMany(partition => _world.Checks[partition].Directory.All)
            .Aggregate(0UL, static (sum, record) => sum + record.Commit.Value);
        _lastProgress = reached == _reached ? _lastProgress : _world.Now;
        _reached = reached;
        var timeout = (long)_world.Options.Core.ElectionTimeoutTicks * _world.Options.TickMicroseconds;
        return _world.Now - _lastProgress > TimeoutsWithoutProgress * timeout;
    }
}
