using Coordination.Simulation.Files;
using Coordination.Simulation.Worlds;

namespace Coordination.Simulation.Nodes;

/// <summary>
/// A machine with a disk, a drifting clock, and a process that may run. Derived classes implement the process. Only <see cref="World"/>
/// calls it, with one event at a time.
/// </summary>
internal abstract class Machine
{
    /// <summary>Creates a stopped machine.</summary>
    protected Machine(WorldServices world, int index)
    {
        Index = index;
        var drift = world.Options.DriftPercent;
        Files.Faults.SyncsLie = world.Options.DisksLie;
        TickPeriod = world.Options.TickMicroseconds * (100 - drift + world.HostRandom.Next((2 * drift) + 1)) / 100;
    }

    /// <summary>Gets the machine's number.</summary>
    public int Index { get; }

    /// <summary>Gets the disk.</summary>
    public SimulatedFileSystem Files { get; protected set; } = new();

    /// <summary>Gets the number of starts and crashes. Events of an earlier one are cancelled.</summary>
    public int Incarnation { get; protected set; } = 1;

    /// <summary>Gets the machine's state.</summary>
    public NodeState State { get; protected set; }

    /// <summary>Gets or sets the time until which the process is paused.</summary>
    public long PausedUntil { get; set; }

    /// <summary>Gets or sets a value that indicates whether the disk is very slow.</summary>
    public bool HasSlowDisk { get; set; }

    /// <summary>Gets or sets a value that indicates whether syncs of the log do not complete.</summary>
    public bool HasHungDisk { get; set; }

    /// <summary>Gets or sets the free space while all replicas have their keys.</summary>
    public FreeSpace Space { get; set; } = FreeSpace.Plenty;

    /// <summary>Gets or sets the additional duration of each sync.</summary>
    public int SyncLag { get; set; }

    /// <summary>Gets the duration of a tick.</summary>
    public int TickPeriod { get; }

    /// <summary>Starts the process from the content of the disk.</summary>
    public abstract void Start();

    /// <summary>Stops the process immediately. Its memory is lost. The caller decides what the disk loses.</summary>
    public abstract void Stop();

    /// <summary>Called with each tick of the clock.</summary>
    public abstract void Tick();

    /// <summary>Makes the replica of a partition start an election. Returns false without a replica.</summary>
    public abstract bool TryCampaign(int partition);
}
