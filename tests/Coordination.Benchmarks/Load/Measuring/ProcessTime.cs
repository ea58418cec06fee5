using System.Runtime.InteropServices;

namespace Coordination.Benchmarks.Load.Measuring;

/// <summary>
/// The processor time of processes, including their threads that have ended. It is exact, while <see cref="ProcessUsage"/> counts
/// hundredths of a second, which are too coarse for a process at rest.
/// </summary>
internal static partial class ProcessTime
{
    /// <summary>Returns the sum in seconds.</summary>
    /// <exception cref="IOException">A process has ended.</exception>
    public static double ReadSeconds(IEnumerable<int> pids) => pids.Sum(Read);

    private static double Read(int pid)
    {
        Span<long> time = stackalloc long[2];
        return GetClock(pid, out var clock) == 0 && GetTime(clock, time) == 0
            ? time[0] + (time[1] / 1e9)
            : throw new IOException($"The processor time of process {pid} cannot be read.");
    }

    [LibraryImport("libc", EntryPoint = "clock_getcpuclockid")]
    private static partial int GetClock(int pid, out int clock);

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int GetTime(int clock, Span<long> time);
}
