using Coordination.Ctl.Backups.Files;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Overview;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Ctl.Doctor;

/// <summary>Finds backups that are missing, are old, fail, or lack the built-in CA.</summary>
internal static class BackupChecks
{
    private const string Page = "operations/backups.md";

    /// <summary>Reads <see cref="Examination.BackupsLackAuthority"/>.</summary>
    public static async Task<bool> ReadLacksAuthorityAsync(Connection connection, ServerEndpoint server)
    {
        try
        {
            var authority = await connection.CallAsync(
                server, static (calls, call) => new Trust.TrustClient(calls.Calls).GetAuthorityAsync(new(), call));
            var stored = await connection.CallAsync(
                server, static (calls, call) => calls.KeyValues.RangeAsync(new() { Key = ByteString.CopyFromUtf8(BackupState.Key) }, call));
            return !authority.Certificate.IsEmpty && stored.Kvs is [var key] && BackupState.Find(key.Value.Span) is { Backups: [_, ..] all }
                && !all.Select(static backup => backup.Authority).Contains(AuthorityFile.FingerprintOf(authority.Certificate));
        }
        catch (RpcException)
        {
            // The workload checks report a missing permission or leader.
            return false;
        }
    }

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

        if (cluster.BackupsLackAuthority)
        {
            var finding = Finding.Warning(
                Problem.BackupLacksAuthority, "", "No backup has the current CA, so a restore would lock out applications and proxies.",
                "Only encrypted backups contain the CA. Give the workers a key from 'openssl rand -hex 32', or make a backup now:");
            yield return finding with { Commands = ["coordctl backup save PLACE --encryption-key-file=backup.key"], Page = Page };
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
