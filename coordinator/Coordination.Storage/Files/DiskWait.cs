using System.Diagnostics;

namespace Coordination.Storage.Files;

/// <summary>Measures a disk operation while it runs, since one that hangs never reports its duration. Any thread can read it.</summary>
public sealed class DiskWait
{
    private long _began;

    /// <summary>Gets the duration of the current operation so far; zero without one.</summary>
    public TimeSpan Elapsed => Volatile.Read(ref _began) is not 0 and var began ? Stopwatch.GetElapsedTime(began) : TimeSpan.Zero;

    /// <summary>Called before an operation. Operations must not overlap.</summary>
    public void Begin() => Volatile.Write(ref _began, Stopwatch.GetTimestamp());

    /// <summary>Called after the operation.</summary>
    public void End() => Volatile.Write(ref _began, 0);
}
