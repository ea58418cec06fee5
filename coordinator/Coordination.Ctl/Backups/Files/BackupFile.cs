using System.Text.RegularExpressions;
using Coordination.Ctl.Backups.Places;

namespace Coordination.Ctl.Backups.Files;

/// <summary>A file in a place, with what its name says.</summary>
/// <param name="Name">The name.</param>
/// <param name="Kind">The content.</param>
/// <param name="Backup">The time of the backup that the file belongs to.</param>
/// <param name="Time">The moment whose state the file completes.</param>
internal sealed partial record BackupFile(string Name, BackupFileKind Kind, DateTime Backup, DateTime Time)
{
    private const string Encrypted = ".enc";

    public bool IsEncrypted => Name.EndsWith(Encrypted, StringComparison.Ordinal);

    public static BackupFile Snapshot(DateTime backup, bool isEncrypted) =>
        new($"{BackupTime.ToName(backup)}.db{(isEncrypted ? Encrypted : "")}", BackupFileKind.Snapshot, backup, backup);

    public static BackupFile Description(DateTime backup) =>
        new($"{BackupTime.ToName(backup)}.json", BackupFileKind.Description, backup, backup);

    public static BackupFile Authority(DateTime backup) =>
        new($"{BackupTime.ToName(backup)}.ca{Encrypted}", BackupFileKind.Authority, backup, backup);

    public static BackupFile Gap(DateTime backup) => new($"{BackupTime.ToName(backup)}.gap", BackupFileKind.Gap, backup, backup);

    /// <summary>Reads a name; null if it is the name of a file that does not belong to backups.</summary>
    public static BackupFile? Parse(string name)
    {
        var match = Pattern().Match(name);
        var changes = match.Groups["time"];
        if (BackupTime.ParseName(match.Groups["backup"].Value) is not { } backup
            || (changes.Success ? BackupTime.ParseName(changes.Value) : backup) is not { } time)
        {
            return null;
        }

        var kind = name.EndsWith(FolderPlace.Unfinished, StringComparison.Ordinal) ? BackupFileKind.Unfinished
            : changes.Success ? BackupFileKind.Changes
            : name.EndsWith(".json", StringComparison.Ordinal) ? BackupFileKind.Description
            : name.EndsWith(".gap", StringComparison.Ordinal) ? BackupFileKind.Gap
            : name == Authority(backup).Name ? BackupFileKind.Authority
            : BackupFileKind.Snapshot;
        return new BackupFile(name, kind, backup, time);
    }

    /// <summary>Returns the descriptions whose snapshot is missing. A description is written last and deleted first.</summary>
    public static IEnumerable<BackupFile> FindWithoutSnapshot(IReadOnlyList<BackupFile> files) =>
        files.Where(static file => file.Kind == BackupFileKind.Description).ExceptBy(
            files.Where(static file => file.Kind == BackupFileKind.Snapshot).Select(static file => file.Backup),
            static file => file.Backup);

    /// <summary>Returns the file for the changes that follow this one, up to a moment.</summary>
    public BackupFile Next(DateTime time) => new(
        $"{BackupTime.ToName(Backup)}.{BackupTime.ToName(time)}.changes{(IsEncrypted ? Encrypted : "")}",
        BackupFileKind.Changes, Backup, time);

    [GeneratedRegex(@"^(?<backup>[0-9T.]{19}Z)\.(json|gap|ca\.enc|(db|(?<time>[0-9T.]{19}Z)\.changes)(\.enc)?)(\.part)?\z")]
    private static partial Regex Pattern();
}
