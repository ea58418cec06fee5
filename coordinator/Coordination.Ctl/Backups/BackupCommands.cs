using Coordination.Ctl.Backups.Restoring;
using Coordination.Ctl.Backups.Saving;
using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl.Backups;

/// <summary>The commands <c>backup ...</c>.</summary>
internal static class BackupCommands
{
    public static readonly Command Command = new("backup", "Makes verified backups, lists them, and does point-in-time recovery")
    {
        IsAddition = true,
        Commands =
        [
            BackupExportCommand.Command,
            BackupListCommand.Command,
            BackupRestoreCommand.Command,
            RestorePrefixCommand.Command,
            BackupSaveCommand.Command,
            BackupStartCommand.Command,
        ],
    };
}
