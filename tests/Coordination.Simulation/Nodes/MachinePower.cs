using Coordination.Simulation.Events;
using Coordination.Simulation.Faults;
using Coordination.Simulation.Network;
using Coordination.Simulation.Worlds;

namespace Coordination.Simulation.Nodes;

/// <summary>Starts and stops machines: crashes, failed disks and restarts.</summary>
internal sealed class MachinePower(WorldServices world)
{
    /// <summary>Returns whether a machine is running and not paused.</summary>
    public bool IsResponsive(Machine machine) => machine.State == NodeState.Up && machine.PausedUntil <= world.Now;

    /// <summary>Starts a machine. If its disk fails in the meantime, it stays down and is started again later.</summary>
    public void Start(Machine machine)
    {
        try
        {
            machine.Start();
        }
        catch (Exception exception) when (StopsMachine(exception))
        {
            OnFailed(machine, exception);
        }
    }

    /// <summary>Returns whether an exception is the expected failure of a machine's disk or memory.</summary>
    public bool StopsMachine(Exception exception) =>
        exception is IOException || (exception is OutOfMemoryException && world.Options.FailsAllocations);

    /// <summary>Stops a machine whose disk or memory failed, as a production node does, and starts it again later.</summary>
    public void OnFailed(Machine machine, Exception exception)
    {
        world.Trace?.Add(world.Now, $"n{machine.Index} stops: {exception.Message}");
        world.Statistics.FailStops++;
        machine.Files.KillProcess();
        machine.Stop();
        ScheduleRestart(machine);
    }

    /// <summary>Crashes a machine or only its process.</summary>
    public void Crash(Machine machine, FaultKind kind)
    {
        if (machine.State != NodeState.Up)
        {
            return;
        }

        world.Trace?.Add(world.Now, $"n{machine.Index} crashes: {kind}");
        if (kind == FaultKind.ProcessKill)
        {
            machine.Files.KillProcess();
        }
        else
        {
            machine.Files.Crash(world.FaultRandom);
        }

        machine.Stop();
        ScheduleRestart(machine);
        ScheduleWake();
        ScheduleLeaderGone();
    }

    /// <summary>Ends the process of a machine, which stays down until it is started.</summary>
    public void Kill(Machine machine)
    {
        world.Trace?.Add(world.Now, $"n{machine.Index} is killed");
        machine.Files.KillProcess();
        machine.Stop();
    }

    /// <summary>Ends all faults, and starts all stopped machines.</summary>
    public void Heal(IReadOnlyList<Machine> machines)
    {
        world.Network.Heal();
        world.Network.Options = new NetworkOptions();
        foreach (var machine in machines)
        {
            machine.HasSlowDisk = false;
            (machine.HasHungDisk, machine.SyncLag, machine.Space) = (false, 0, FreeSpace.Plenty);
            machine.PausedUntil = 0;
            machine.Files.Faults.Clear();
            machine.Files.Faults.CapacityBytes = long.MaxValue;
            if (machine.State == NodeState.Down)
            {
                Start(machine);
            }
        }
    }

    /// <summary>Schedules that the failure detector notices a missing machine and wakes sleeping groups.</summary>
    public void ScheduleWake()
    {
        if (world.Options.Core.QuiesceAfterTicks > 0)
        {
            world.Schedule(world.Options.TickMicroseconds * 10L, EventKind.Wake, -1, -1, null);
        }
    }

    /// <summary>
    /// Schedules that the network reports the end of a leader's process. This is correct after a crash of the leader, and a false report
    /// otherwise.
    /// </summary>
    public void ScheduleLeaderGone()
    {
        if (world.Options.ReportsGoneLeaders)
        {
            world.Schedule(world.GoneLeaderRandom.Next(3 * world.Options.TickMicroseconds), EventKind.LeaderGone, -1, -1, null);
        }
    }

    private void ScheduleRestart(Machine machine) =>
        world.Schedule(
            1_000 + world.FaultRandom.Next(world.Options.FaultDuration + 1), EventKind.Restart, machine.Index, -1, machine.Incarnation);
}
