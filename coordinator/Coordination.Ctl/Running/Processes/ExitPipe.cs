using System.Runtime.Versioning;
using static Coordination.Ctl.Running.Processes.Libc;

namespace Coordination.Ctl.Running.Processes;

/// <summary>
/// Makes the kernel kill other processes when this one ends, in any way. When one end of a pipe is closed, the kernel sends the signal for
/// asynchronous I/O to the owner of the other end. This process holds both ends, and they are closed in any order when it ends.
/// </summary>
[SupportedOSPlatform("linux")]
internal static class ExitPipe
{
    /// <summary>Returns the ends of a new pipe, or null at the limit of open files. Later children must not inherit them.</summary>
    /// <param name="victim">The id of a process, or the negated id of a process group.</param>
    public static int[]? TryOpen(int victim)
    {
        var ends = new int[2];
        if (pipe(ends) != 0)
        {
            return null;
        }

        // The size of all pipes of a user is limited, and this one carries no data.
        _ = fcntl(ends[0], F_SETPIPE_SZ, 1);
        foreach (var end in ends)
        {
            // Fails only if the victim has ended already.
            _ = fcntl(end, F_SETOWN, victim);
            _ = fcntl(end, F_SETSIG, SIGKILL);
            _ = fcntl(end, F_SETFL, O_ASYNC);
        }

        return ends;
    }

    /// <summary>Closes a pipe without a signal.</summary>
    public static void Close(int[] ends)
    {
        Array.ForEach(ends, static end => _ = fcntl(end, F_SETFL, 0));
        Array.ForEach(ends, static end => _ = close(end));
    }
}
