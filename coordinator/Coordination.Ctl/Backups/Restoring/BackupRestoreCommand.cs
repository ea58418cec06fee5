using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Maintenance;
using Coordination.Snapshots;

namespace Coordination.Ctl.Backups.Restoring;

/// <summary>The command <c>backup restore</c>.</summary>
internal static class BackupRestoreCommand
{
    /// <summary>Without it, revisions continue at the clock: clients and fencing tokens can have later ones than the backup.</summary>
    public static readonly Flag BumpRevision = Flag.Number(
        "bump-revision", "skip this number of revisions, and compact the history; 0 keeps both [default: up to the clock]");

    public static readonly Command Command = new("restore", "Creates the data directory of a member of a new cluster", RunAsync)
    {
        Arguments = "<place>",
        ArgumentsMax = 1,
        Description = "Run the command for each member, with the same --at and --initial-cluster.",
        Flags = [.. RestorePoint.Flags, .. SnapshotRestoreCommand.NodeFlags, BumpRevision],
    };

    /// <summary>Reads the settings of a new member. The path of the snapshot is still empty.</summary>
    /// <exception cref="CommandException">A setting is invalid.</exception>
    public static RestoreRequest ReadRequest(ParsedArguments parsed)
    {
        var added = FindRevisionsAdded(parsed);
        return SnapshotRestoreCommand.ReadRequest(parsed, snapshot: "") with
        {
            RevisionsAdded = added ?? 0,
            MarksCompacted = added > 0,
            RaisesRevisions = added is null,
        };
    }

    /// <summary>Returns the value of <see cref="BumpRevision"/>; null if it is not given.</summary>
    /// <exception cref="CommandException">The value is invalid.</exception>
    public static long? FindRevisionsAdded(ParsedArguments parsed) =>
        !parsed.Has(BumpRevision.Name) ? null
        : parsed.Number(BumpRevision.Name) is >= 0 and <= long.MaxValue / 2 and var added ? added
        : throw CommandException.BadArguments($"--{BumpRevision.Name} must be between 0 and {long.MaxValue / 2}");

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var request = ReadRequest(invocation.Parsed);
        using var point = await RestorePoint.FindAsync(invocation.Parsed);

        // Members that begin with different data would never notice it.
        if (request.Identity.Members.Count > 1 && !point.IsFixed)
        {
            throw CommandException.BadArguments(
                $"all members must restore the same state; for the newest one, give --at={point.Time} to each of them");
        }

        SnapshotRestoreCommand.Restore(request with { Path = await point.WriteSnapshotAsync() });
        invocation.Output.Line(SnapshotRestoreCommand.OldMembersAdvice);
        invocation.Output.Line($"It has the state of {point.Time}.");
        return ExitCode.Success;
    }
}
