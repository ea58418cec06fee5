using Coordination.Ctl.Overview;

namespace Coordination.Ctl.Doctor;

/// <summary>Finds backups that are missing, are old or fail.</summary>
internal static class BackupChecks
{
    private const string Page = "operations/backups.md";

    public static IEnumerable<Finding> Run(Examination cluster)
    {
        // A member that lags has an older state.
        double? Min(string metric) => cluster.Responding.Min(member => member.Now.Find(metric));

        var interval = Min("coordination_backup_interval_seconds") ?? AttentionLimits.BackupIntervalSeconds;
        var ageMax = AttentionLimits.BackupGraceSeconds + (AttentionLimits.BackupIntervals * interval);
        var age = Min("coordination_backup_age_seconds");

        // A new cluster has the same time for its first backup. A member that does not respond can be the one with the record.
        if (age is null && cluster.Members.All(member => member.Responds && member.RunningSeconds > ageMax))
        {
            var finding = Finding.Warning(
                Problem.NoBackup, "", "The cluster knows of no backup. Its members do not protect against deleted or damaged data.",
                "Start a worker that makes backups in a folder or a bucket:");
            yield return finding with { Commands = ["coordctl backup save PLACE --every=1h"], Page = Page };
        }

        if (age > ageMax)
        {
            var finding = Finding.Critical(
                Problem.CoordinatorBackupIsOld, "", $"The last good backup is {Ages.Format(TimeSpan.FromSeconds(age.Value))} old.",
                "Check that 'coordctl backup save' runs, and read its log.");
            yield return finding with { Page = Page };
        }

        if (Min("coordination_backup_failing") > 0)
        {
            var finding = Finding.Warning(
                Problem.CoordinatorBackupsFail, "",
                "The last attempt to save a backup or changes failed or was refused, so the backups can lack recent changes.",
                "'coordctl backup list' shows the reason.");
            yield return finding with { Page = Page };
        }
    }
}
