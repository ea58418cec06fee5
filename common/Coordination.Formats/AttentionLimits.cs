namespace Coordination.Formats;

/// <summary>The limits from which a figure needs attention, for the doctor, the console, the log and the alerts.</summary>
internal static class AttentionLimits
{
    /// <summary>The used share of a quota, or of the memory for keys.</summary>
    public const double FullShare = 0.8;

    /// <summary>The share of the calls of a method, or of the requests for a service, that fail.</summary>
    public const double FailedShare = 0.05;

    public const double FailedSignInsPerSecond = 1;
    public const double ClockDifferenceSeconds = 2;

    /// <summary>The time of the slowest 1% of the log writes.</summary>
    public const double SlowSyncSeconds = 0.5;

    /// <summary>A member is slow if its log writes take this long, and <see cref="SlowerTimes"/> as long as those of the others.</summary>
    public const double NoticeableSyncSeconds = 0.02;

    public const int SlowerTimes = 5;
    public const int LagEntries = 10_000;

    /// <summary>The number of leader changes in <see cref="LeaderChangesPeriod"/>.</summary>
    public const int LeaderChanges = 4;

    /// <summary>A backup is old after this many planned intervals and <see cref="BackupGraceSeconds"/>.</summary>
    public const double BackupIntervals = 1.5;

    public const double BackupGraceSeconds = 600;

    /// <summary>The interval that is assumed if none is planned.</summary>
    public const double BackupIntervalSeconds = 86_400;

    /// <summary>The remaining share of an automatic certificate's lifetime. Renewal starts at a fifth at the latest.</summary>
    public const double LifetimeLeftShare = 0.15;

    /// <summary>The number of waiters from which they are not taken for standbys, until they have waited for a day.</summary>
    public const int CrowdedWaiters = 10;

    public static readonly TimeSpan StandbyWait = TimeSpan.FromDays(1);
    public static readonly TimeSpan LongHold = TimeSpan.FromMinutes(1);
    public static readonly TimeSpan DeadlockWait = TimeSpan.FromSeconds(10);

    /// <summary>The time in which cancelled work stops, or the lease of a crashed holder expires.</summary>
    public static readonly TimeSpan HoldGrace = TimeSpan.FromSeconds(30);

    public static readonly TimeSpan LeaderChangesPeriod = TimeSpan.FromMinutes(15);
    public static readonly TimeSpan UntilFull = TimeSpan.FromDays(3);
    public static readonly TimeSpan UntilCertificateExpires = TimeSpan.FromDays(14);

    /// <summary>Longer than for a certificate, because all members and clients need new certificates.</summary>
    public static readonly TimeSpan UntilAuthorityExpires = TimeSpan.FromDays(60);
}
