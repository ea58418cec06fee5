using System.Text.RegularExpressions;
using Coordination.Ctl.Doctor;
using static Coordination.Formats.AttentionLimits;

namespace Coordination.Ctl.Tests.Doctor;

/// <summary>Prometheus cannot read the limits that the doctor and the console use, so its alerts repeat them.</summary>
public sealed class AlertLimitTests
{
    public static TheoryData<string, string> Limits => new()
    {
        { nameof(Problem.CoordinatorChangesLeaderOften), $"[{LeaderChangesPeriod.TotalMinutes}m]) >= {LeaderChanges}" },
        { nameof(Problem.CoordinatorStoreIsNearlyFull), $"> {FullShare}" },
        { nameof(Problem.CoordinatorPartitionIsNearlyFull), $"> {FullShare}" },
        { nameof(Problem.CoordinatorMemoryIsNearlyFull), $"> {FullShare}" },
        { nameof(Problem.CoordinatorWillBeFull), $"< {UntilFull.TotalDays} * 24 * 3600" },
        { nameof(Problem.CoordinatorMemberIsSlow), $"> {NoticeableSyncSeconds} > on (job) group_left () {SlowerTimes} *" },
        { nameof(Problem.CoordinatorMemberIsSlow), $"_lag_entries) > {LagEntries}" },
        { nameof(Problem.CoordinatorClockDiffers), $"> {ClockDifferenceSeconds}" },
        { nameof(Problem.CoordinatorDiskIsSlow), $"> {SlowSyncSeconds}" },
        { nameof(Problem.CoordinatorRequestsFail), $"> {FailedShare}" },
        { nameof(Problem.CoordinatorCertificateExpires), $"< {UntilCertificateExpires.TotalDays} * 24 * 3600" },
        { nameof(Problem.CoordinatorAuthorityExpires), $"< {UntilAuthorityExpires.TotalDays} * 24 * 3600" },
        { nameof(Problem.CoordinatorBackupIsOld), $"> {BackupGraceSeconds} + {BackupIntervals} *" },
        { nameof(Problem.CoordinatorBackupIsOld), $"+ {BackupIntervalSeconds})" },
        { nameof(Problem.CoordinatorSignInsFail), $"> {FailedSignInsPerSecond}" },
        { nameof(Problem.ProxyRequestsFail), $"> {FailedShare}" },
        { nameof(Problem.ProxyCertificateIsNotRenewed), $"< {LifetimeLeftShare}" },
        { nameof(Problem.ProxyCertificateExpires), $"< {UntilCertificateExpires.TotalDays} * 24 * 3600" },
    };

    [Theory, MemberData(nameof(Limits))]
    public void An_alert_has_the_limit_of_the_doctor(string alert, string limit)
    {
        var rules = Regex.Replace(RepositoryFile.Read("deploy/monitoring/prometheus/alerts.yml"), @"\s+", " ");
        var expression = Regex.Match(rules, $"- alert: {alert} .*?expr:(.*? )(for|labels):").Groups[1].Value;

        Assert.Contains($"{limit} ", expression, StringComparison.Ordinal);
    }
}
