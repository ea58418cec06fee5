using System.Globalization;
using Coordination.Ctl.Tests.Backups;

namespace Coordination.Ctl.Tests.Running;

/// <summary>Runs shell scripts with <c>coordctl run</c>.</summary>
internal static class Script
{
    /// <summary>Waits without end, and runs traps when their signals arrive.</summary>
    public const string Idle = "while :; do sleep 600 & wait; done";

    /// <param name="server">The server.</param>
    /// <param name="flags">The flags, with spaces in between.</param>
    /// <param name="script">The script.</param>
    /// <param name="launcher">The command that starts coordctl.</param>
    public static RunningProgram Run(SharedServer server, string flags, string script, params string[] launcher) => new(
        "env",
        [
            .. launcher, CtlProgram.Path, $"--endpoints={server.Url}", .. CtlProgram.Patience, "run", .. flags.Split(' '),
            "--", "sh", "-c", script,
        ]);

    /// <summary>Returns the numbers in the next line that contains a text.</summary>
    public static async Task<long[]> PrintsNumbers(this RunningProgram program, string text) =>
        [.. (await program.Prints(text))[text.Length..].Split(' ').Select(static word => long.Parse(word, CultureInfo.InvariantCulture))];
}
