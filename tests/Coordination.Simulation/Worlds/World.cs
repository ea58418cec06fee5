using Coordination.Simulation.Allocations;
using Coordination.Simulation.Checkers;
using Coordination.Simulation.Events;
using Coordination.Simulation.FaultPairs;
using Coordination.Simulation.Faults;
using Coordination.Simulation.Nodes;
using Coordination.Simulation.Replication;
using Coordination.Simulation.Tracing;

namespace Coordination.Simulation.Worlds;

/// <summary>
/// A simulated cluster, created from one seed and run to its end: a phase with clients and faults, then the liveness phase. It owns the
/// event loop. Single-threaded and independent of its environment, so the same seed gives the same run, and worlds can run on several
/// threads.
/// </summary>
internal sealed class World
{
    private const ulong FailoverSeed = 0x7A4E0FE4;
    private const ulong OutageSeed = 0x517E5;
    private const ulong PartialFailureSeed = 0x9A871A1;
    private const int Outages = 6;
    private readonly WorldOptions _options;
    private readonly WorldServices _services;
    private readonly MachinePower _power;
    private readonly IPopulation _population;
    private readonly FaultInjector _faults;
    private bool _isHealing;

    /// <summary>Creates a world. <paramref name="trace"/> records it; null is faster.</summary>
    public World(WorldOptions options, TraceRecorder? trace)
    {
        _options = options;
        _services = new WorldServices(options, trace);
        _power = new MachinePower(_services);
        _population = options.Replicas == ReplicaKind.Production
            ? new ReplicationPopulation(_services, _power)
            : new CorePopulation(_services, _power);
        _faults = new FaultInjector(_services, _population, _power);
    }

    public WorldServices Services => _services;

    public MachinePower Power => _power;

    public IPopulation Population => _population;

    /// <summary>Runs the world to its end, or to the first violated rule.</summary>
    public WorldResult Run() => Run(() =>
    {
        if (_options.HasFaultPair)
        {
            new PairScenario(this).Run();
        }

        RunFaults();
        RunLiveness();
        RunFailovers();
        RunPartialFailures();
    });

    /// <summary>Starts the machines, and runs a scenario instead of the usual phases. It lets time pass with <see cref="Pass"/>.</summary>
    public WorldResult Run(Action scenario)
    {
        Violation? violation = null;
        var caller = SynchronizationContext.Current;
        try
        {
            // Without a context, continuations run in the event that completes their task.
            SynchronizationContext.SetSynchronizationContext(null);
            AllocationFaults.Use(_services.Allocations);
            Begin();
            scenario();
        }
        catch (ViolationException exception)
        {
            violation = new Violation(exception.Rule, exception.Message);
        }
        catch (InvariantViolationException exception)
        {
            violation = new Violation(Rules.Invariant, exception.ToString());
        }
        catch (Exception exception) when (exception is not OutOfMemoryException || _options.FailsAllocations)
        {
            // Any other exception of the core, the log or the host is also a finding. It is reported with its seed, and ends the run.
            violation = new Violation(Rules.Crash, exception.ToString());
        }

        AllocationFaults.Use(null);
        SynchronizationContext.SetSynchronizationContext(caller);
        _services.Statistics.Add(_services.Allocations);
        _services.Statistics.Commits = _services.Checks.Sum(checks => (long)checks.Canonical.LastIndex.Value);
        return new WorldResult(_options, _services.Statistics, violation);
    }

    public void Pass(TimeSpan time)
    {
        _services.Schedule((long)time.TotalMicroseconds, EventKind.LivenessCheck, -1, -1, null);
        while (Step() != EventKind.LivenessCheck)
        {
        }
    }

    private void Begin()
    {
        _services.Trace?.Add(0, $"world {_options}");
        _population.Begin();
        for (var partition = 0; partition < _options.Partitions; partition++)
        {
            ScheduleNext(EventKind.Operator, _options.OperatorInterval, partition);
        }

        ScheduleNext(EventKind.Client, _options.ClientInterval);
        ScheduleNext(EventKind.Fault, _options.FaultInterval);
    }

    private void RunFaults()
    {
        while (_services.Statistics.Steps < _options.Steps)
        {
            Step();
        }
    }

    private void RunLiveness()
    {
        _isHealing = true;
        AllocationFaults.Use(null);
        var random = new SimulationRandom(_options.Seed ^ OutageSeed);
        for (var i = 0; i < Outages && _options is { HasSites: true, HasFaultPair: false }; i++)
        {
            RunToEnd(new OutagePhase(_services, _population, _power, random));
        }

        _services.Trace?.Add(_services.Now, $"liveness: all faults end");
        _power.Heal(_population.Machines);
        RunToEnd(_population.BeginLiveness());
    }

    private void RunFailovers()
    {
        var random = new SimulationRandom(_options.Seed ^ FailoverSeed);
        for (var i = 0; i < _options.Failovers; i++)
        {
            RunToEnd(new FailoverPhase(_services, _population, _power, random));
            RunToEnd(_population.BeginLiveness());
        }
    }

    private void RunPartialFailures()
    {
        if (!_options.HasPartialFailures)
        {
            return;
        }

        var random = new SimulationRandom(_options.Seed ^ PartialFailureSeed);
        foreach (var failure in Enum.GetValues<PartialFailure>().OrderBy(_ => random.NextULong()))
        {
            RunToEnd(new PartialFailurePhase(_services, _population, new PartialFault(_services, _population, _power, random, failure)));
            _power.Heal(_population.Machines);
            RunToEnd(_population.BeginLiveness());
        }
    }

    private void RunToEnd(ILivenessPhase phase)
    {
        while (!phase.IsDone)
        {
            if (Step() == EventKind.LivenessCheck)
            {
                phase.Check();
            }
        }
    }

    private EventKind Step()
    {
        if (!_services.Queue.TryTake(out var item))
        {
            throw new ViolationException(Rules.Crash, "Nothing is left to happen.");
        }

        _services.Now = item.Time;
        _services.Statistics.Steps++;
        _services.Allocations?.BeginEvent();
        if (item.Node < 0)
        {
            ProcessWorldEvent(in item);
            return item.Kind;
        }

        var node = _population.Machines[item.Node];
        try
        {
            ProcessNodeEvent(node, ref item);
        }
        catch (Exception exception) when (_power.StopsMachine(exception))
        {
            _power.OnFailed(node, exception);
        }

        return item.Kind;
    }

    private void ProcessWorldEvent(in SimulationEvent item)
    {
        switch (item.Kind)
        {
            case EventKind.CutLinks:
                if (!_isHealing)
                {
                    _services.Network.Cut(item.Argument);
                }

                break;
            case EventKind.MendLinks:
                _services.Network.Mend(item.Argument);
                break;
            case EventKind.EndLossBurst:
                _services.Network.SetBurst(0);
                break;
            case EventKind.Wake:
                _population.WakeAll();
                break;
            case EventKind.LeaderGone:
                _population.ReportGoneLeaders();
                break;
            case EventKind.LivenessCheck:
                break;
            default:
                if (!_isHealing)
                {
                    ProcessRecurring(in item);
                }

                break;
        }
    }

    private void ProcessRecurring(in SimulationEvent item)
    {
        switch (item.Kind)
        {
            case EventKind.Client:
                ScheduleNext(EventKind.Client, _options.ClientInterval);
                _population.ActAsClient();
                break;
            case EventKind.Operator:
                ScheduleNext(EventKind.Operator, _options.OperatorInterval, item.Partition);
                _population.ActAsOperator(item.Partition);
                break;
            case EventKind.Fault:
                ScheduleNext(EventKind.Fault, _options.FaultInterval);
                _faults.Inject();
                break;
        }
    }

    private void ProcessNodeEvent(Machine node, ref SimulationEvent item)
    {
        if (item.Incarnation != 0 && item.Incarnation != node.Incarnation)
        {
            return;
        }

        switch (item.Kind)
        {
            case EventKind.Restart:
                if (node.State == NodeState.Down)
                {
                    _power.Start(node);
                }

                return;
            case EventKind.EndDiskFault:
                node.HasSlowDisk = false;
                node.Files.Faults.Clear();
                node.Files.Faults.CapacityBytes = long.MaxValue;
                return;
        }

        if (node.State != NodeState.Up)
        {
            _population.OnMissed(in item);
            return;
        }

        if (node.PausedUntil > _services.Now)
        {
            item.Time = node.PausedUntil;
            _services.Queue.Add(ref item);
            return;
        }

        _population.Process(node, in item);
    }

    private void ScheduleNext(EventKind kind, int meanInterval, int partition = -1)
    {
        if (meanInterval > 0)
        {
            _services.Schedule(1 + _services.FaultRandom.Next(2 * meanInterval), kind, -1, partition, null);
        }
    }
}
