using Coordination.Ctl.Backups.Files;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Maintenance;
using Coordination.Protocol.V1;
using Coordination.Snapshots;

namespace Coordination.Ctl.Backups.Restoring;

/// <summary>A moment whose state a place has: a good backup, and its changes up to one file. Used by one caller at a time.</summary>
internal sealed class RestorePoint : IDisposable
{
    /// <summary>The flags that choose the place and the moment.</summary>
    public static readonly Flag[] Flags =
    [
        .. ArchiveFlags.All,
        Flag.Text("at", "use the last state saved up to this time, such as 2026-01-31T12:00Z [default: the newest]"),
    ];

    private readonly BackupArchive _archive;
    private readonly BackupFile[] _points;
    private readonly BackupFile _last;
    private readonly ScratchFolder _scratch = new();

    private RestorePoint(BackupArchive archive, BackupFile[] points, BackupFile last, bool isFixed)
    {
        _archive = archive;
        _points = points;
        _last = last;
        IsFixed = isFixed;
    }

    /// <summary>Gets the moment, as <c>--at</c> accepts it.</summary>
    public string Time => BackupTime.Show(_last.Time);

    /// <summary>Gets a value that indicates whether the same arguments choose this moment also after more was saved.</summary>
    public bool IsFixed { get; }

    /// <summary>Finds the moment that the first argument and the <see cref="Flags"/> choose.</summary>
    /// <exception cref="CommandException">An argument is invalid, or the place has no such moment.</exception>
    public static async Task<RestorePoint> FindAsync(ParsedArguments parsed)
    {
        var at = !parsed.Has("at") ? DateTime.MaxValue : BackupTime.Parse(parsed.Text("at")) ?? throw CommandException.BadArguments(
            $"--at={parsed.Text("at")} is not a time with a zone; write it like 2026-01-31T12:00Z or 2026-01-31T13:00:30+01:00");
        var archive = ArchiveFlags.Open(parsed);
        try
        {
            var files = await archive.ListAsync(CancellationToken.None);
            var good = files.Where(static file => file.Kind == BackupFileKind.Description).Select(static file => file.Backup).ToHashSet();
            BackupFile[] points =
                [.. files.Where(file => file.Kind is BackupFileKind.Snapshot or BackupFileKind.Changes && good.Contains(file.Backup))];
            var last = points.LastOrDefault(file => file.Time <= at);
            if (BackupFile.FindWithoutSnapshot(files).LastOrDefault(file => file.Time <= at) is { } lost && !(last?.Time > lost.Time))
            {
                throw new CommandException(ExitCode.Error, $"{archive.DescribeMissingSnapshot(lost)} {Advise(last)}");
            }

            last = last ?? throw new CommandException(ExitCode.Error, points.Length == 0
                ? $"{archive.Address} has no good backup. Check the name of the place."
                : $"{archive.Address} has no backup that old. The oldest one is of {BackupTime.Show(points[0].Time)}.");
            return new RestorePoint(archive, points, last, at <= points[^1].Time);
        }
        catch
        {
            archive.Dispose();
            throw;
        }
    }

    /// <inheritdoc cref="RestoredAuthority.FindAsync"/>
    public Task<ExportAuthorityResponse?> FindAuthorityAsync() => RestoredAuthority.FindAsync(_archive, _last.Backup);

    /// <summary>Returns the path of a temporary snapshot with the state.</summary>
    /// <exception cref="CommandException">A file is damaged, or the key is missing or wrong.</exception>
    public async Task<string> WriteSnapshotAsync()
    {
        // A snapshot without changes is written again, too, so that an etcd gets neither alarms nor keys without their lease.
        using var store = await OpenStoreAsync();
        using var users = await RestoredUsers.FindAsync(
            _archive, _last, snapshot => _archive.ReadAsync(snapshot, _scratch, Restore, CancellationToken.None));
        var path = _scratch.NewPath();
        store.Save(path, users ?? store);
        return path;
    }

    /// <summary>Returns a temporary store with the state.</summary>
    /// <exception cref="CommandException">A file is damaged, or the key is missing or wrong.</exception>
    public async Task<RestoredStore> OpenStoreAsync()
    {
        // Each file names its predecessor, so a missing file is noticed, and the file of a failed attempt is skipped.
        Stack<(BackupFile File, string Path)> changes = [];
        var file = _last;
        while (file.Kind == BackupFileKind.Changes)
        {
            var current = file;
            (var path, file) = await ReadAsync(file, copy => (copy, ReadPrevious(current, copy)));
            changes.Push((current, path));
        }

        var store = await ReadAsync(file, Restore);
        try
        {
            if (changes.Count > 0)
            {
                store.Replay(replay =>
                {
                    foreach (var next in changes)
                    {
                        file = next.File;
                        _archive.Explain(file, () => ChangeFile.Read(next.Path, replay.AddLease, replay.Apply));
                    }
                });
            }

            return store;
        }
        catch (CommandException damage)
        {
            store.Dispose();
            throw PointToOlder(file, damage);
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        _scratch.Dispose();
        _archive.Dispose();
    }

    private static BackupFile ReadPrevious(BackupFile file, string path) =>
        ChangeFile.Read(path) is var previous && previous.Backup == file.Backup && previous.Time < file.Time
            ? previous
            : throw new InvalidDataException("it belongs to another backup");

    private async Task<T> ReadAsync<T>(BackupFile file, Func<string, T> read)
    {
        try
        {
            return await _archive.ReadAsync(file, _scratch, read, CancellationToken.None);
        }
        catch (Exception failure) when (failure is CommandException or IOException && file.IsEncrypted == _archive.IsEncrypted)
        {
            throw PointToOlder(file, failure);
        }
    }

    /// <summary>Names the newest state that does not need a file. The operator decides, because that state lacks later writes.</summary>
    private CommandException PointToOlder(BackupFile unusable, Exception failure)
    {
        // The previous state most likely has the same key.
        if (failure.Message.Contains(BackupCipher.WrongKey, StringComparison.Ordinal))
        {
            return new CommandException(
                ExitCode.Error, $"{failure.Message} Give the key of that time, or choose a state that has this key with --at.");
        }

        var older = _points.LastOrDefault(
            point => point.Time < _last.Time && (point.Backup != unusable.Backup || point.Time < unusable.Time));
        return new CommandException(ExitCode.Error, $"{failure.Message} {Advise(older)}");
    }

    private static string Advise(BackupFile? older) => older is null
        ? "The place has no older state."
        : $"For the newest state that does not need this file, repeat the command with --at={BackupTime.Show(older.Time)}";

    private RestoredStore Restore(string path)
    {
        var store = RestoredStore.Open(path, _scratch.NewPath(), new ProgressLines(TimeProvider.System));
        File.Delete(path);
        return store;
    }
}
