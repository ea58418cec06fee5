using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl.Backups.Restoring;

/// <summary>The command <c>backup export</c>.</summary>
internal static class BackupExportCommand
{
    public static readonly Command Command = new("export", "Writes a saved state as an unencrypted snapshot, also for etcd", RunAsync)
    {
        Arguments = "<place> <filename>",
        ArgumentsMax = 2,
        Flags = RestorePoint.Flags,
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var path = invocation.Parsed is { Count: 2 } parsed && parsed[1].Length > 0
            ? parsed[1]
            : throw CommandException.BadArguments("backup export needs a place and the name of a new file");
        if (Path.Exists(path))
        {
            throw CommandException.BadArguments($"{path} exists already; name a new file");
        }

        using var point = await RestorePoint.FindAsync(parsed);
        File.Move(await point.WriteSnapshotAsync(), path);
        invocation.Output.Line($"Wrote the state of {point.Time} to {path}.");
        return ExitCode.Success;
    }
}
