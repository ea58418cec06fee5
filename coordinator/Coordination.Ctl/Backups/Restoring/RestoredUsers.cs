using Coordination.Ctl.Backups.Files;
using Coordination.Ctl.CommandLine;
using Coordination.Snapshots;

namespace Coordination.Ctl.Backups.Restoring;

/// <summary>
/// Gives a state the users and roles of its cluster's last full backup. Changes have no users, and a worker continues its own backup also
/// after an operator has made a later one, for example to retire a password.
/// </summary>
internal static class RestoredUsers
{
    /// <summary>Opens the newest full backup that was made during the state's changes. Returns null if none is readable.</summary>
    /// <param name="archive">The place.</param>
    /// <param name="state">The last file of the state.</param>
    /// <param name="open">Restores a snapshot.</param>
    public static async Task<RestoredStore?> FindAsync(BackupArchive archive, BackupFile state, Func<BackupFile, Task<RestoredStore>> open)
    {
        var files = await archive.ListAsync(CancellationToken.None);
        var later = files.Where(file => file.Kind == BackupFileKind.Description && file.Time > state.Backup && file.Time <= state.Time);
        foreach (var description in later.Reverse())
        {
            try
            {
                if (await ReadClusterAsync(archive, description.Backup) == await ReadClusterAsync(archive, state.Backup))
                {
                    return await open(
                        files.FirstOrDefault(file => file.Kind == BackupFileKind.Snapshot && file.Backup == description.Backup)
                        ?? throw new CommandException(ExitCode.Error, archive.DescribeMissingSnapshot(description)));
                }
            }
            catch (CommandException damage)
            {
                // An error would cost all changes since that backup.
                await Console.Error.WriteLineAsync(
                    $"warning: {damage.Message} The users are those of an earlier backup, so check 'coordctl user list' for retired ones.");
            }
        }

        return null;
    }

    private static async Task<string?> ReadClusterAsync(BackupArchive archive, DateTime backup) =>
        (await archive.ReadDescriptionAsync(BackupFile.Description(backup), CancellationToken.None)).Origin?.Cluster;
}
