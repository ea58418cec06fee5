using Coordination.Simulation.Worlds;

namespace Coordination.Simulation.CommandLine;

/// <summary>The parsed command line.</summary>
internal sealed record SimulationArguments
{
    /// <summary>Gets the first seed; null to derive it from the clock.</summary>
    public ulong? FirstSeed { get; init; }

    /// <summary>Gets the last seed; null if only the time limits the run.</summary>
    public ulong? LastSeed { get; init; }

    /// <summary>Gets the time limit, or null.</summary>
    public TimeSpan? MaxTime { get; init; }

    /// <summary>Gets the options that are the same in all worlds.</summary>
    public WorldOverrides Overrides { get; init; } = new(Replicas: ReplicaKind.Production);

    /// <summary>Gets the number of worlds that run concurrently.</summary>
    public int Threads { get; init; } = 1;

    /// <summary>Gets a value that indicates whether every line of the trace is printed.</summary>
    public bool PrintsTrace { get; init; }

    /// <summary>Gets a value that indicates whether a line is printed for each seed.</summary>
    public bool PrintsSeeds { get; init; }

    /// <summary>Gets a value that indicates whether the run continues after a violation.</summary>
    public bool KeepsGoing { get; init; }

    /// <summary>Gets a value that indicates whether only the help text is printed.</summary>
    public bool ShowsHelp { get; init; }
}
