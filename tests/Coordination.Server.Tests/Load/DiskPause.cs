using Coordination.Processes;

namespace Coordination.Server.Tests.Load;

/// <summary>Blocks the syncs of a server with strace.</summary>
internal static class DiskPause
{
    /// <summary>Delays each sync by a number of seconds, or until a task has ended.</summary>
    public static async Task RunAsync(ServerProcess server, int seconds, Func<Task> until)
    {
        var folder = Directory.CreateTempSubdirectory("strace-");
        await using (var strace = ServerProcess.Start(
            new ServerCommand(await DebianPackage.Require("strace", "strace", TestContext.Current.CancellationToken)), folder,
            ["-f", "--trace=fdatasync", "--signal=none", $"--inject=fdatasync:delay_enter={seconds}s", $"-p{server.FindId()}"]))
        {
            await Eventually.Holds(() => strace.Output.Contains(" attached", StringComparison.Ordinal), () => strace.Output);
            await until();
        }

        folder.Delete(recursive: true);
    }
}
