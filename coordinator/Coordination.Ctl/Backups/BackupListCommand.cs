using Coordination.Ctl.Backups.Files;
using Coordination.Ctl.Backups.Saving;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Overview;
using Coordination.Ctl.Printing;

namespace Coordination.Ctl.Backups;

/// <summary>The command <c>backup list</c>.</summary>
internal static class BackupListCommand
{
    public static readonly Command Command = new("list", "Lists the good backups, the newest first", RunAsync)
    {
        Arguments = "[place]",
        ArgumentsMax = 1,
        Description = "With a place, the command needs no cluster. Without one, it shows the backups that the cluster knows of.",
        Flags = ArchiveFlags.All,
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var listing = new Listing("time", "age", "revision", "keys", "size", "encrypted", "changes until", "place");
        List<string> damages = [];
        if (invocation.Parsed.Count > 0)
        {
            using var archive = ArchiveFlags.Open(invocation.Parsed);
            var files = await archive.ListAsync(CancellationToken.None);
            var lost = BackupFile.FindWithoutSnapshot(files).ToList();
            damages.AddRange(lost.Select(archive.DescribeMissingSnapshot));
            foreach (var file in files.Where(static file => file.Kind == BackupFileKind.Description).Except(lost).Reverse())
            {
                var last = files.LastOrDefault(other => other.Backup == file.Backup && other.Kind == BackupFileKind.Changes);
                if (await TryReadAsync(() => archive.ReadDescriptionAsync(file, CancellationToken.None), damages) is { } backup)
                {
                    Add(listing, backup, last?.Time);
                }
            }

            var newest = files.LastOrDefault(static file => file.Kind == BackupFileKind.Description)?.Backup;
            foreach (var file in files.Where(static file => file.Kind == BackupFileKind.Gap))
            {
                if (await TryReadAsync(() => archive.ReadGapAsync(file, CancellationToken.None), damages) is { } gap)
                {
                    await Console.Error.WriteLineAsync(
                        $"{(file.Backup == newest ? "warning" : "note")}: failed at {BackupTime.Show(gap.Time)}: {gap.Error}");
                }
            }
        }
        else if ((await BackupStateKey.ReadAsync(invocation.Connection)).State is { } state)
        {
            foreach (var backup in state.Backups)
            {
                Add(listing, backup, changesUntil: null);
            }

            if (state.Failure is { } failure)
            {
                await Console.Error.WriteLineAsync($"warning: failed at {BackupTime.Show(failure.Time)}: {failure.Error}");
            }
        }

        invocation.Output.Write(listing.ToReply("There are no backups. 'coordctl backup save' makes one."));
        return damages.Count == 0
            ? ExitCode.Success
            : throw new CommandException(ExitCode.Error, $"{string.Join(' ', damages)} To use a listed backup, give its time with --at.");
    }

    /// <summary>A damaged file must not hide the other backups.</summary>
    private static async Task<T?> TryReadAsync<T>(Func<Task<T>> read, List<string> damages)
        where T : class
    {
        try
        {
            return await read();
        }
        catch (CommandException damage)
        {
            damages.Add(damage.Message);
            return null;
        }
    }

    private static void Add(Listing listing, BackupDescription backup, DateTime? changesUntil)
    {
        var age = DateTime.UtcNow - backup.Time;
        listing.Add(
            BackupTime.Show(backup.Time),
            new Cell((long)age.TotalSeconds, Shown: Ages.Format(age)),
            backup.Revision,
            backup.Keys,
            new Cell(backup.Bytes, Shown: ByteSize.Format(backup.Bytes)),
            backup.Encrypted,
            changesUntil is { } time ? BackupTime.Show(time) : null,
            backup.Place);
    }
}
