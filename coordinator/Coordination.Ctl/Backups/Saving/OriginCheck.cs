using Coordination.Ctl.Backups.Files;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;

namespace Coordination.Ctl.Backups.Saving;

/// <summary>
/// Refuses a cluster that does not continue the newest backup of a place. Its backups would displace the good ones, and a restore would
/// take them. The id alone is not enough: a cluster that starts again without its data has the same one.
/// </summary>
internal sealed class OriginCheck(BackupArchive archive, Func<Connection> connect)
{
    /// <summary>The flag that confirms the cluster.</summary>
    public const string FlagName = "accept-cluster";

    /// <summary>A cluster with such a revision was restored, maybe from a backup that is older than its first record of backups.</summary>
    private const long RestoredRevisionMin = 1_000_000_000;

    private const int RefusedBackupsMax = 10;

    /// <summary>Checks the cluster. A refusal is also recorded in the cluster and in the place.</summary>
    /// <param name="files">The files of the place, listed before the origin was read.</param>
    /// <param name="origin">The cluster now.</param>
    /// <param name="state">What the cluster knows about its backups.</param>
    /// <param name="cancellationToken">Cancels the check.</param>
    /// <exception cref="CommandException">The cluster is refused.</exception>
    public async Task RunAsync(
        IReadOnlyList<BackupFile> files, BackupOrigin origin, BackupState state, CancellationToken cancellationToken)
    {
        if (await FindNewestAsync(files, cancellationToken) is not { } newest)
        {
            return;
        }

        // Without an origin, the revision is that of the snapshot, which is too great if the cluster has partitions.
        var revision = Math.Max(
            newest.Origin?.Revision ?? (state.Backups.Any(known => known.Time == newest.Time) ? 0 : newest.Revision),
            await ReadChangedRevisionAsync(files, newest, cancellationToken));
        var wasRefused = state.Refused?.Contains(newest.Time) == true;
        var reason = newest.Origin is { Cluster: var id } && id != origin.Cluster ? $"it has the id {origin.Cluster} instead of {id}"
            : origin.Revision < revision ? $"its revision {origin.Revision} is lower than the saved revision {revision}"
            : wasRefused ? "it was refused before, and was not confirmed since"
            : newest.Origin is { KnewBackups: true } && !origin.KnewBackups && origin.Revision < RestoredRevisionMin
                ? "it has no record of the earlier backups"
                : null;
        if (reason is null)
        {
            return;
        }

        var refusal = BackupFailure.Now(
            $"The cluster is refused, because it does not continue the backup {BackupTime.Show(newest.Time)} in {archive.Address}: "
            + $"{reason}. If it has lost its data, restore it. If it is the right cluster, use another place, or run "
            + $"'coordctl backup save --{FlagName}' once with this place.");
        await BackupStateKey.TryChangeAsync(connect, current => current with
        {
            Failure = refusal,
            Refused = [.. (current.Refused ?? []).Prepend(newest.Time).Distinct().Take(RefusedBackupsMax)],
        });
        if (!wasRefused)
        {
            await archive.NoteGapAsync(newest.Time, refusal, cancellationToken);
        }

        throw new CommandException(ExitCode.Error, refusal.Error);
    }

    private async Task<BackupDescription?> FindNewestAsync(IReadOnlyList<BackupFile> files, CancellationToken cancellationToken)
    {
        foreach (var file in files.Where(static file => file.Kind == BackupFileKind.Description).Reverse())
        {
            try
            {
                return await archive.ReadDescriptionAsync(file, cancellationToken);
            }
            catch (CommandException damage)
            {
                await Console.Error.WriteLineAsync($"warning: {damage.Message}", CancellationToken.None);
            }
        }

        return null;
    }

    /// <summary>Returns the greatest revision in the last changes of a backup; 0 if there are none that can be read.</summary>
    private async Task<long> ReadChangedRevisionAsync(
        IReadOnlyList<BackupFile> files, BackupDescription backup, CancellationToken cancellationToken)
    {
        var revision = 0L;
        if (files.LastOrDefault(file => file.Kind == BackupFileKind.Changes && file.Backup == backup.Time) is { } last)
        {
            void Note(IReadOnlyList<Protocol.Etcd.Event> changes) => revision = Math.Max(revision, changes[0].Kv.ModRevision);
            try
            {
                using var scratch = new ScratchFolder();
                await archive.ReadAsync(last, scratch, copy => ChangeFile.Read(copy, onRevision: Note), cancellationToken);
            }
            catch (CommandException)
            {
                // The file has another key, or is damaged. Both are reasons for a new backup.
                return 0;
            }
        }

        return revision;
    }
}
