using Coordination.Ctl.Backups.Files;

namespace Coordination.Ctl.Backups.Saving;

/// <summary>Decides which files are deleted. A backup stays if any rule keeps it.</summary>
/// <param name="Last">The number of newest backups to keep, at least 1.</param>
/// <param name="Hourly">The number of hours whose newest backup is kept. Hours without a backup do not count.</param>
/// <param name="Daily">The same for days, in UTC.</param>
/// <param name="Changes">How long changes are kept, with the backups that they continue.</param>
internal sealed record RetentionRules(int Last, int Hourly, int Daily, TimeSpan Changes)
{
    /// <summary>Younger files without a description can belong to a backup that another process is still checking.</summary>
    private static readonly TimeSpan UnfinishedAgeMax = TimeSpan.FromDays(1);

    /// <summary>Returns the files to delete. Descriptions come first, so that an incomplete backup is never listed.</summary>
    /// <param name="files">All files of a place.</param>
    /// <param name="now">The time of the backup that was just made. It stays, even if others have later times.</param>
    public IReadOnlyList<BackupFile> FindExpired(IReadOnlyList<BackupFile> files, DateTime now)
    {
        DateTime[] good =
        [
            .. files.Where(static file => file.Kind == BackupFileKind.Description).Except(BackupFile.FindWithoutSnapshot(files))
                .Select(static file => file.Backup).OrderDescending(),
        ];
        var continued = files.Where(file => file.Kind == BackupFileKind.Changes && now - file.Time < Changes)
            .Select(static file => file.Backup).ToHashSet();
        HashSet<DateTime> kept =
        [
            now,
            .. continued,
            .. good.Take(Last),
            .. good.DistinctBy(static time => (time.Date, time.Hour)).Take(Hourly),
            .. good.DistinctBy(static time => time.Date).Take(Daily),
            .. files.Select(static file => file.Backup).Where(time => now - time < UnfinishedAgeMax).Except(good),
        ];
        return
        [
            .. files.Where(file => !(file.Kind == BackupFileKind.Changes ? continued : kept).Contains(file.Backup))
                .OrderBy(static file => file.Kind != BackupFileKind.Description).ThenByDescending(static file => file.Time),
        ];
    }
}
