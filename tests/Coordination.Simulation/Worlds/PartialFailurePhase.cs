using Coordination.Raft.Identity;
using Coordination.Replication.Health;
using Coordination.Simulation.Checkers;
using Coordination.Simulation.Events;
using Coordination.Simulation.Faults;
using Coordination.Simulation.Replication.Clients;
using Coordination.Simulation.Replication.Hosts;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.Simulation.Worlds;

/// <summary>
/// Checks that the healthy members serve while a partial failure lasts. After some time to react, each of them must complete a write and a
/// read in every partition, as a lock needs several, and the leaders must be stable. Times are in election timeouts.
/// </summary>
internal sealed class PartialFailurePhase : ILivenessPhase
{
    private const int FaultTime = 4;
    private const int ReactedTime = FaultTime + 12;
    private const int EarliestEnd = ReactedTime + 6;
    private const int LatestEnd = ReactedTime + 60;

    private readonly WorldServices _world;
    private readonly HostedMachine[] _machines;
    private readonly PartialFault _fault;
    private LogIndex[] _floors = [];
    private long _elections;
    private int _time;

    public PartialFailurePhase(WorldServices world, IPopulation population, PartialFault fault)
    {
        _world = world;
        _machines = [.. population.Machines.Cast<HostedMachine>()];
        _fault = fault;

        // After an earlier fault of its disk, the member between the ends of a link does not take over yet. And followers
        // leave a slow leader only once in that time.
        _time = fault.Kind is PartialFailure.CutLink or PartialFailure.CutLinkAndHungDisk or PartialFailure.SlowLeader
            or PartialFailure.SlowReceiver
            ? -MemberHealth.ProbationPeriods
            : 0;
        ScheduleCheck();
    }

    /// <inheritdoc/>
    public bool IsDone { get; private set; }

    /// <inheritdoc/>
    public void Check()
    {
        if (++_time == FaultTime)
        {
            _elections = _world.Statistics.Elections;
            _fault.Begin();
        }
        else if (_time == ReactedTime)
        {
            _floors = [.. _world.Checks.Select(static checks => checks.Canonical.LastIndex)];
            _elections = _fault.NeedsNoElection ? _elections : _world.Statistics.Elections;
        }
        else if (_time >= EarliestEnd && HasServed())
        {
            End();
            return;
        }

        if (_time >= FaultTime)
        {
            _fault.Continue();
            ActAtReplicas();
        }

        ScheduleCheck();
    }

    private void ScheduleCheck() => _world.Schedule(
        (long)_world.Options.Core.ElectionTimeoutTicks * _world.Options.TickMicroseconds, EventKind.LivenessCheck, -1, -1, null);

    private bool HasServed()
    {
        var failing = _machines.Where(machine => !_world.Options.IsWitness(machine.Index))
            .Where(machine => machine.Replicas.Count(HasServed) < _floors.Length).Select(static machine => $"n{machine.Index}").ToList();
        return failing.Count > _fault.Excused && _time >= LatestEnd
            ? throw new ViolationException(Rules.MajorityServes, $"{string.Join(", ", failing)} do not serve during {_fault}.")
            : failing.Count <= _fault.Excused;
    }

    /// <summary>If all disks are slow, requests may time out, but the replica must make progress.</summary>
    private bool HasServed(HostedReplica replica) => _floors.Length > 0 && _floors[replica.Partition] < (
        _fault.Kind == PartialFailure.AllDisksSlow ? replica.Applied : LogIndex.Min(replica.Calls.LastApplied, replica.Calls.LastRead));

    /// <summary>Reports unreachable leaders as the transport does. Each replica has a client that waits for its responses.</summary>
    private void ActAtReplicas()
    {
        foreach (var machine in _machines.Where(machine => machine.PausedUntil <= _world.Now))
        {
            foreach (var replica in machine.Replicas)
            {
                if (replica.Node.Leader.IsSome && !machine.Network!.IsConnected(replica.Node.Leader))
                {
                    replica.OnLeaderUnreachable(isGone: false);
                }

                if (!replica.IsWitness && replica.Calls.Count == 0 && !HasServed(replica) && _world.ClientRandom.NextBool())
                {
                    ReplicationClients.Put(replica);
                    replica.Calls.Read(new(KeyRange.Between([], null)));
                }
            }
        }
    }

    private void End()
    {
        var elections = _world.Statistics.Elections - _elections;
        if (elections > 0 && _fault.Kind != PartialFailure.CrashLoop)
        {
            throw new ViolationException(Rules.NeedlessElections, $"There were {elections} needless elections during {_fault}.");
        }

        IsDone = true;
    }
}
