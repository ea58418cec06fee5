using Coordination.Ctl.Backups.Files;

namespace Coordination.Ctl.Backups.Saving;

/// <summary>What a cluster knows about its backups. The members read it for their metrics, and the console shows it.</summary>
/// <param name="Backups">The last good backups, the newest first.</param>
/// <param name="EverySeconds">The planned time between backups; null if no command with <c>--every</c> has run.</param>
/// <param name="Failure">The last attempt, if it failed.</param>
/// <param name="Refused">The backups that this cluster was refused to follow. They keep it refused after its revision has grown.</param>
internal sealed record BackupState(
    IReadOnlyList<BackupDescription> Backups, double? EverySeconds = null, BackupFailure? Failure = null,
    IReadOnlyList<DateTime>? Refused = null);

/// <summary>A failed attempt to make a backup or to save changes.</summary>
internal sealed record BackupFailure(DateTime Time, string Host, string Error)
{
    public static BackupFailure Now(string error) => new(BackupTime.Now(), Environment.MachineName, error);
}
