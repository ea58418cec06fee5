using System.ComponentModel;
using System.Runtime.Versioning;
using static Coordination.Ctl.Running.Processes.Libc;

namespace Coordination.Ctl.Running.Processes;

/// <summary>A timer of the kernel that kills this process, also while it is frozen. Thread-safe.</summary>
[SupportedOSPlatform("linux")]
internal sealed class KillTimer
{
    private const long NanosecondsPerSecond = 1_000_000_000;

    private readonly nint _timer;

    // A struct sigevent: a value of 8 bytes, the signal, and zeros for SIGEV_SIGNAL.
    public KillTimer() => Check(timer_create(CLOCK_BOOTTIME, [0, 0, SIGKILL, .. new int[OpaqueLength]], out _timer));

    /// <param name="deadline">The nanoseconds since boot; 0 for never.</param>
    public void Set(long deadline) =>
        Check(timer_settime(_timer, TIMER_ABSTIME, [0, 0, deadline / NanosecondsPerSecond, deadline % NanosecondsPerSecond], 0));

    private static void Check(int result)
    {
        if (result != 0)
        {
            throw new Win32Exception();
        }
    }
}
