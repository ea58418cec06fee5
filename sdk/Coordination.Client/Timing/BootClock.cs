using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Coordination.Client;

/// <summary>
/// Reads the system's monotonic clock that also runs while the machine is suspended. .NET's timestamps come from <c>CLOCK_MONOTONIC</c> on
/// Linux and from <c>CLOCK_UPTIME_RAW</c> on macOS, and both stand still then. On Windows .NET's own timestamps include a suspend.
/// </summary>
internal static partial class BootClock
{
    /// <summary><c>CLOCK_BOOTTIME</c> of Linux.</summary>
    private const int LinuxBootTime = 7;

    /// <summary><c>CLOCK_MONOTONIC</c> of macOS, which counts a suspend, unlike the clock of that name on Linux.</summary>
    private const int MacMonotonic = 6;

    private static readonly int ClockId = OperatingSystem.IsMacOS() ? MacMonotonic : LinuxBootTime;

    /// <summary>Gets a value that indicates whether this system has such a clock, in addition to the one that .NET reads.</summary>
    public static bool IsSupported { get; } = (OperatingSystem.IsLinux() || OperatingSystem.IsMacOS()) && TryGetTime();

    /// <summary>Returns the nanoseconds since the system started.</summary>
    /// <exception cref="PlatformNotSupportedException">The system has no such clock.</exception>
    public static long GetNanoseconds()
    {
        if (OperatingSystem.IsWindows())
        {
            throw new PlatformNotSupportedException();
        }

        _ = GetTime(ClockId, out var time);
        return ((long)time.Seconds * 1_000_000_000) + time.Nanoseconds;
    }

    [UnsupportedOSPlatform("windows")]
    private static bool TryGetTime()
    {
        try
        {
            return GetTime(ClockId, out _) == 0;
        }
        catch (Exception missing) when (missing is DllNotFoundException or EntryPointNotFoundException)
        {
            return false;
        }
    }

    /// <summary>Usually needs no system call, and is then faster than the transition for the garbage collector would be.</summary>
    [UnsupportedOSPlatform("windows")]
    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    [SuppressGCTransition]
    private static partial int GetTime(int clock, out Timespec time);

    /// <summary>C's <c>struct timespec</c>, whose fields have the size of a pointer.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly struct Timespec
    {
        public readonly nint Seconds;
        public readonly nint Nanoseconds;
    }
}
