namespace Coordination.Benchmarks.Locks;

/// <summary>A row of the tables: a workload, its callers, and the processes that they are divided among.</summary>
internal sealed record LockRow(string Name, LockWorkload Workload, int Callers, int Processes)
{
    public static LockRow[] All { get; } =
    [
        new("64 names", LockWorkload.OwnName, 64, 1),
        new("one hot lock", LockWorkload.OneName, 32, 1),
        new("one caller", LockWorkload.OwnName, 1, 1),
        new("64 names, 8 processes", LockWorkload.OwnName, 64, 8),
        new("one hot lock, 8 processes", LockWorkload.OneName, 32, 8),
    ];
}
