using Coordination.Simulation.Nodes;
using Coordination.Simulation.Replication.Hosts;
using Coordination.Simulation.Worlds;

namespace Coordination.Simulation.FaultPairs;

/// <summary>The faults of which each pair meets a membership change.</summary>
internal enum LastingFaultKind
{
    Crash,
    CleanStop,
    CrashLoop,
    Freeze,
    Isolation,
    CutLink,
    HungDisk,
    SlowDisk,
    FullDisk,
    ExhaustedDisk,
    NoSpaceToApply,

    /// <summary>The member is down until the log is cut, and returns without the space for a second state.</summary>
    NoRoomForSnapshot,
}

/// <summary>A fault of one member that lasts until the end of a <see cref="PairScenario"/>. Times are in ticks.</summary>
internal sealed class LastingFault(World world, LastingFaultKind kind, HostedMachine victim, int start)
{
    private const int Timeout = PairScenario.TimeoutTicks;

    private readonly SimulationRandom _random = world.Services.FaultRandom;
    private bool _isStopped;

    public LastingFaultKind Kind => kind;

    public HostedMachine Victim => victim;

    public int Start => start;

    /// <summary>Gets a value that indicates whether the victim is healthy at times, so that no other member can be sure.</summary>
    public bool IsIntermittent => kind is LastingFaultKind.CrashLoop or LastingFaultKind.NoRoomForSnapshot;

    public void OnTick(int tick)
    {
        var age = tick - start;
        if (age == 0)
        {
            world.Services.Trace?.Add(world.Services.Now, $"fault {this}");
            Begin();
        }
        else if (kind == LastingFaultKind.CleanStop && age > 0 && !_isStopped
            && (age >= 2 * Timeout || !victim.Replicas.Any(static replica => replica.Replica.IsLeader)))
        {
            _isStopped = true;
            world.Power.Kill(victim);
        }
        else if (kind == LastingFaultKind.CrashLoop ? age > 0 && _random.Next(2 * Timeout) == 0 : IsIntermittent && age == 4 * Timeout)
        {
            if (victim.State == NodeState.Down)
            {
                world.Power.Start(victim);
            }
            else if (kind == LastingFaultKind.CrashLoop)
            {
                world.Power.Kill(victim);
            }
        }
    }

    public override string ToString() => $"{kind} at n{victim.Index} from tick {start}";

    private void Begin()
    {
        var (options, all) = (world.Services.Options, Enumerable.Range(0, world.Services.Options.Nodes));
        switch (kind)
        {
            case LastingFaultKind.Crash:
                world.Power.Kill(victim);
                break;
            case LastingFaultKind.CleanStop:
                victim.Replicas.ToList().ForEach(
                    static replica => replica.Loop.CallCore(node => replica.Replica.Planner.StartTransfer(node, isLeaving: true, [])));
                break;
            case LastingFaultKind.Freeze:
                victim.PausedUntil = world.Services.Now + ((PairScenario.LastTick - start) * (long)options.TickMicroseconds);
                break;
            case LastingFaultKind.Isolation:
                Cut([victim.Index], all);
                break;
            case LastingFaultKind.CutLink when options.HasSites && _random.NextBool():
                Cut(all.Where(node => Sites.Contains(Sites.NodesOf(0), node)), all.Where(node => Sites.Contains(Sites.NodesOf(1), node)));
                break;
            case LastingFaultKind.CutLink:
                Cut([victim.Index], [(victim.Index + 1 + _random.Next(options.Nodes - 1)) % options.Nodes]);
                break;
            case LastingFaultKind.HungDisk:
                victim.HasHungDisk = true;
                break;
            case LastingFaultKind.SlowDisk:
                victim.SyncLag = _random.Next(2 * Timeout, 5 * Timeout) * options.TickMicroseconds;
                break;
            case LastingFaultKind.FullDisk:
                LimitSpace(FreeSpace.Full);
                break;
            case LastingFaultKind.ExhaustedDisk:
                LimitSpace(FreeSpace.Exhausted);
                break;
            case LastingFaultKind.NoSpaceToApply:
                LimitSpace(FreeSpace.None);
                break;
            case LastingFaultKind.NoRoomForSnapshot:
                world.Power.Kill(victim);
                LimitSpace(FreeSpace.Tight);
                break;
        }
    }

    private void LimitSpace(FreeSpace space) => victim.Space = space < victim.Space ? space : victim.Space;

    private void Cut(IEnumerable<int> here, IEnumerable<int> there)
    {
        var network = world.Services.Network;
        foreach (var (near, far) in here.SelectMany(near => there.Except([near]).Select(far => (near, far))))
        {
            network.Cut(network.Link(near, far) | network.Link(far, near));
        }
    }
}
