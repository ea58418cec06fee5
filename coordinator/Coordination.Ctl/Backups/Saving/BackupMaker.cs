using System.Globalization;
using Coordination.Ctl.Backups.Files;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Printing;
using Coordination.Protocol.Etcd;
using Coordination.Snapshots;
using Grpc.Core;

namespace Coordination.Ctl.Backups.Saving;

/// <summary>
/// Makes one backup: stores a snapshot, fetches it from the place again, restores it into an empty store, and compares that with the
/// cluster. Only then does the backup get its description, and are older ones deleted. Used by one caller at a time.
/// </summary>
/// <param name="archive">The place.</param>
/// <param name="rules">The rules for older backups.</param>
/// <param name="connect">Opens a connection. Each step has a new one, because the token of a user expires.</param>
/// <param name="output">Receives a line for each backup.</param>
internal sealed class BackupMaker(BackupArchive archive, RetentionRules rules, Func<Connection> connect, Output output)
{
    /// <summary>The number of attempts while compactions or changes of partitions prevent the comparison.</summary>
    private const int AttemptsMax = 3;

    /// <summary>The number of backups in the state of the cluster.</summary>
    private const int KnownBackupsMax = 100;

    /// <summary>The time that a server can take to read its whole store.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(10);

    /// <summary>Gets a value that indicates whether a cluster is accepted that does not continue the backups of the place.</summary>
    public bool AcceptsCluster { get; init; }

    /// <summary>Gets a value that indicates whether the caller saves the changes after each backup.</summary>
    public bool IsContinued { get; init; }

    /// <summary>Makes a backup. If it <see cref="IsContinued"/>, returns the position from which its changes can be saved.</summary>
    /// <param name="every">The planned time to the next backup; null if none is planned.</param>
    /// <param name="cancellationToken">Cancels the backup.</param>
    /// <exception cref="CommandException">The cluster is refused, or the backup is damaged or differs from the cluster.</exception>
    public async Task<SavedPosition?> RunAsync(TimeSpan? every, CancellationToken cancellationToken)
    {
        // An unusable place is noticed before the cluster does any work.
        var files = await archive.ListAsync(cancellationToken);
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            if (await TryMakeAsync(files, cancellationToken) is var (backup, position))
            {
                await RecordAsync(backup, every, cancellationToken);
                return position;
            }
        }

        throw new CommandException(
            ExitCode.Error, "The backup cannot be compared, because the cluster keeps compacting or changing its partitions. Try again.");
    }

    /// <summary>Receives a snapshot, and returns the time of its first part. The server has fixed the content by then.</summary>
    private static async Task<DateTime> ReceiveAsync(Connection connection, string path, CancellationToken cancellationToken)
    {
        using var silence = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        silence.CancelAfter(SilenceMax);
        return await connection.OpenAsync(
            async (server, headers) =>
            {
                DateTime? time = null;
                await using var file = PrivateFile.Create(path);
                using var stream = server.Maintenance.Snapshot(new SnapshotRequest(), headers, cancellationToken: silence.Token);
                await foreach (var part in stream.ResponseStream.ReadAllAsync(silence.Token))
                {
                    time ??= BackupTime.Now();
                    file.Write(part.Blob.Span);
                    silence.CancelAfter(SilenceMax);
                }

                return time ?? throw new CommandException(ExitCode.Interrupted, "The server sent an empty snapshot. Try again.");
            },
            silence.Token);
    }

    private async Task<(BackupDescription, SavedPosition?)?> TryMakeAsync(
        IReadOnlyList<BackupFile> files, CancellationToken cancellationToken)
    {
        using var scratch = new ScratchFolder();
        using var connection = connect();
        var comparison = await BackupComparison.BeginAsync(connection, SilenceMax);
        var origin = await CheckOriginAsync(connection, comparison, files, cancellationToken);

        // Read before the snapshot, so that the worker notices every change of users that the snapshot lacks.
        var trust = await connection.FindAuthorityAsync();
        var path = scratch.NewPath();
        var time = await ReceiveAsync(connection, path, cancellationToken);
        var bytes = new FileInfo(path).Length;
        var file = BackupFile.Snapshot(time, archive.IsEncrypted);
        await archive.UploadAsync(path, file, cancellationToken);

        var isGood = false;
        try
        {
            var progress = new Cancellation(cancellationToken);
            using var store = await archive.ReadAsync(
                file, scratch, copy => RestoredStore.Open(copy, scratch.NewPath(), progress), cancellationToken);
            using var later = connect();
            if (!await comparison.TryFinishAsync(later, store, cancellationToken))
            {
                return null;
            }

            // The snapshot of several partitions does not have their revisions. Changes that it has already are repeated in a restore.
            var revisions = comparison.Layout.IsSplit ? comparison.Revisions : new() { [0] = store.Revision };
            var position = IsContinued
                ? new SavedPosition(file, comparison.History.Header.ClusterId, comparison.Layout, revisions, store.CreateTrial(), trust)
                : null;
            var good = new BackupDescription(
                time, store.Revision, store.KeyCount, bytes, archive.IsEncrypted, archive.Address, Environment.MachineName, origin,
                trust is null ? null : await AuthorityFile.TrySaveAsync(archive, time, later, cancellationToken));

            // The place can have the description even if its upload fails, so the snapshot stays from here on.
            isGood = true;
            await archive.WriteDescriptionAsync(good, cancellationToken);
            return (good, position);
        }
        finally
        {
            if (!isGood)
            {
                // If this fails too, the retention rules delete the file later.
                await archive.DeleteAsync(file, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task<BackupOrigin> CheckOriginAsync(
        Connection connection, BackupComparison cluster, IReadOnlyList<BackupFile> files, CancellationToken cancellationToken)
    {
        var state = (await BackupStateKey.ReadAsync(connection)).State ?? new BackupState([]);
        var origin = new BackupOrigin(
            cluster.History.Header.ClusterId.ToString("x", CultureInfo.InvariantCulture), cluster.Revisions.Values.Max(),
            KnewBackups: state.Backups.Count > 0);

        // While keys move, the revision of a partition can be hidden. The comparison rejects such a backup anyway.
        if (!AcceptsCluster && !cluster.Layout.IsChanging)
        {
            await new OriginCheck(archive, connect).RunAsync(files, origin, state, cancellationToken);
        }

        return origin;
    }

    private async Task RecordAsync(BackupDescription backup, TimeSpan? every, CancellationToken cancellationToken)
    {
        var deleted = await DeleteExpiredAsync(backup.Time, cancellationToken);
        await BackupStateKey.TryChangeAsync(connect, state => new BackupState(
            [
                .. state.Backups.Where(other => other.Time != backup.Time && !deleted.Contains(other.Time))
                    .Prepend(backup).Take(KnownBackupsMax),
            ],
            every?.TotalSeconds ?? state.EverySeconds,
            Refused: state.Refused));
        output.Line(
            $"Backup {BackupTime.Show(backup.Time)} in {archive.Address} was restored and compared: revision {backup.Revision}, "
            + $"{backup.Keys} keys, {ByteSize.Format(backup.Bytes)}.");
    }

    /// <summary>Applies the retention rules, and returns the times of the deleted backups. The new backup counts in any case.</summary>
    private async Task<HashSet<DateTime>> DeleteExpiredAsync(DateTime now, CancellationToken cancellationToken)
    {
        HashSet<DateTime> deleted = [];
        try
        {
            foreach (var file in rules.FindExpired(await archive.ListAsync(cancellationToken), now))
            {
                await archive.DeleteAsync(file, cancellationToken);
                if (file.Kind == BackupFileKind.Description)
                {
                    deleted.Add(file.Backup);
                }
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync($"warning: old backups were not deleted: {failure.Message}", CancellationToken.None);
        }

        return deleted;
    }

    /// <summary>Ends a restore when it reports its progress.</summary>
    private sealed class Cancellation(CancellationToken cancellationToken) : IProgress<long>
    {
        public void Report(long value) => cancellationToken.ThrowIfCancellationRequested();
    }
}
