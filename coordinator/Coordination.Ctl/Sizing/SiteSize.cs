namespace Coordination.Ctl.Sizing;

/// <summary>
/// Estimates what each of three members needs for a site. The costs are those of the benchmark <c>site</c>;
/// <c>docs/operations/sizing.md</c> has them, and explains the reserves.
/// </summary>
internal sealed record SiteSize
{
    private const int KeyBytes = 40;
    private const int InstanceValueBytes = 130;

    private const int KeyMemoryBytes = 186 + 122;
    private const int LeaseMemoryBytes = 320 + 56;
    private const int ChangeMemoryBytes = 14;
    private const int WatchMemoryBytes = 1_500;

    /// <summary>A session with TLS takes 67 kB, and a member keeps a quarter of its memory for other work.</summary>
    private const int ConnectionMemoryBytes = 90_000;
    private const int PartitionMemoryBytes = 95_000;
    private const long EmptyMemberBytes = 256L << 20;
    internal const long QuotaBytesDefault = 2L << 30;
    private const long LogBytes = 1L << 30;

    private const double HeartbeatSeconds = 100e-6;
    private const double LoneChangeSeconds = 1380e-6;
    private const double BatchedChangeSeconds = 54e-6;
    private const double EventSeconds = 30e-6;
    private const double ReconnectSeconds = 3e-3;

    /// <summary>Keys can take 38% of the heap, which is 75% of the memory.</summary>
    private const double ShareOfKeys = 0.38 * 0.75;

    /// <summary>Alerts begin at this share of a limit.</summary>
    private const double UsedMax = 0.8;

    /// <summary>Gets the registered instances. Each has a key, a lease and a connection.</summary>
    public double Instances { get; init; }

    /// <summary>Gets the proxies, and other clients that follow all instances.</summary>
    public double Proxies { get; init; }

    public double Keys { get; init; }

    public double ValueBytes { get; init; }

    public double Watches { get; init; }

    public double Connections { get; init; }

    public double Partitions { get; init; }

    public double ChangesPerSecond { get; init; }

    public TimeSpan TimeToLive { get; init; }

    /// <summary>Gets the time for which changes are kept.</summary>
    public TimeSpan Retention { get; init; }

    public double MemoryBytes => EmptyMemberBytes + (Partitions * PartitionMemoryBytes)
        + ((((Instances + Keys) * KeyMemoryBytes) + (Instances * LeaseMemoryBytes) + (Changes * ChangeMemoryBytes)) / ShareOfKeys / UsedMax)
        + (AllConnections * ConnectionMemoryBytes) + ((Watches + Proxies) * WatchMemoryBytes);

    /// <summary>Gets the quota, at least the default.</summary>
    public double QuotaBytes => Math.Max(QuotaBytesDefault, StoreBytes / UsedMax);

    /// <summary>Gets the disk space. A defragmentation or a snapshot from another member needs a second copy of the store.</summary>
    public double DiskBytes => (2 * QuotaBytes) + LogBytes;

    public double Cores => Math.Max(SteadyCores, FailoverCores);

    /// <summary>Gets the limit of open files. A member keeps a quarter of it for itself.</summary>
    public double OpenFiles => 1024 + (AllConnections / 0.75);

    /// <summary>Gets the cores that all members use together. The leader does most of the work, so each member should have them.</summary>
    private double SteadyCores =>
        (Instances * 3 / TimeToLive.TotalSeconds * HeartbeatSeconds) + (ChangesPerSecond * Proxies * EventSeconds)
        + Math.Min(ChangesPerSecond * LoneChangeSeconds, 1 + (ChangesPerSecond * BatchedChangeSeconds));

    /// <summary>Two members take over all instances, whose leases have at least two thirds of their TTL left.</summary>
    private double FailoverCores => Instances * ReconnectSeconds / 2 / (TimeToLive.TotalSeconds * 2 / 3);

    /// <summary>Assumes that values cannot be compressed.</summary>
    private double StoreBytes => (Instances * (KeyBytes + InstanceValueBytes)) + (Keys * (KeyBytes + ValueBytes))
        + (Changes * (KeyBytes + Math.Max(InstanceValueBytes, Keys > 0 ? ValueBytes : 0)));

    private double Changes => ChangesPerSecond * Retention.TotalSeconds;

    /// <summary>Clients use the first healthy endpoint of their list, so one member can have all of them.</summary>
    private double AllConnections => Instances + Proxies + Connections;
}
