using Coordination.Ctl.CommandLine;
using Coordination.Replication.Repairs;
using Coordination.Snapshots;

namespace Coordination.Ctl.Backups.Restoring;

/// <summary>The command <c>backup export</c>.</summary>
internal static class BackupExportCommand
{
    public static readonly Command Command = new("export", "Writes a saved state as an unencrypted snapshot, also for etcd", RunAsync)
    {
        Arguments = "<place> <filename>",
        ArgumentsMax = 2,
        Flags = [.. RestorePoint.Flags, BackupRestoreCommand.BumpRevision],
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

        var added = BackupRestoreCommand.FindRevisionsAdded(parsed);
        using var point = await RestorePoint.FindAsync(parsed);
        using var scratch = new ScratchFolder();
        var snapshot = await point.WriteSnapshotAsync();
        File.Move(added == 0 ? snapshot : Raise(snapshot, added, scratch), path);
        invocation.Output.Line($"Wrote the state of {point.Time} to {path}.");
        return ExitCode.Success;
    }

    /// <summary>Returns the path of a copy that has the new revision already, because etcd does not raise it at its start.</summary>
    private static string Raise(string snapshot, long? added, ScratchFolder scratch)
    {
        var path = scratch.NewPath();
        RaisedSnapshot.Write(
            snapshot, scratch.NewPath(), path, known => (known + added) ?? RevisionFloor.After(known, TimeProvider.System.GetUtcNow()));
        return path;
    }
}
