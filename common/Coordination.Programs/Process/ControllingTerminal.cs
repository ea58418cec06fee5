using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Coordination.Programs;

/// <summary>Helpers for job control. They also work when the standard streams are redirected.</summary>
[SupportedOSPlatform("linux")]
internal static class ControllingTerminal
{
    /// <summary>Returns whether this process has a terminal, and its process group gets that terminal's Ctrl+C.</summary>
    public static bool IsInForeground() => ReadStatus() is [_, _, var own, _, _, var foreground, ..] && own == foreground;

    /// <summary>Returns whether this process has a terminal. A hangup removes it.</summary>
    public static bool Exists() => ReadStatus() is [_, _, _, _, not "0", ..];

    /// <summary>
    /// At SIGCONT, the runtime restores the terminal's settings. In the background, as after <c>bg</c>, the kernel would then stop all
    /// other processes of the group.
    /// </summary>
    public static PosixSignalRegistration LeaveAloneInBackground() =>
        PosixSignalRegistration.Create(PosixSignal.SIGCONT, static context => context.Cancel |= !IsInForeground());

    /// <summary>Returns the state, parent, group, session, terminal and the terminal's group; nothing if they cannot be read.</summary>
    private static string[] ReadStatus()
    {
        try
        {
            // They follow the name of the program, which can contain any character.
            var status = File.ReadAllText("/proc/self/stat");
            return status[(status.LastIndexOf(')') + 2)..].Split(' ');
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
