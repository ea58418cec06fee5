using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Coordination.Programs;

/// <summary>Helpers for job control. They also work when the standard streams are redirected.</summary>
[SupportedOSPlatform("linux")]
internal static class ControllingTerminal
{
    /// <summary>Returns whether this process has a terminal, and its process group gets that terminal's Ctrl+C.</summary>
    public static bool IsInForeground()
    {
        try
        {
            // The name of the program can contain any character. The state, parent, group, session, terminal and its group follow.
            var status = File.ReadAllText("/proc/self/stat");
            return status[(status.LastIndexOf(')') + 2)..].Split(' ') is [_, _, var own, _, _, var foreground, ..] && own == foreground;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>
    /// At SIGCONT, the runtime restores the terminal's settings. In the background, as after <c>bg</c>, the kernel would then stop all
    /// other processes of the group.
    /// </summary>
    public static PosixSignalRegistration LeaveAloneInBackground() =>
        PosixSignalRegistration.Create(PosixSignal.SIGCONT, static context => context.Cancel |= !IsInForeground());
}
