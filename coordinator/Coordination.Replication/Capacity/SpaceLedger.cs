namespace Coordination.Replication.Capacity;

/// <summary>
/// The space of one replica at one moment. Refusals, alarms and compactions for space are pure functions of it. A resource that the caller
/// leaves out is not short.
/// </summary>
/// <remarks>Data stops at the quota and at the memory limit. Beyond each is a reserve, so that data cannot stop sessions.</remarks>
public readonly record struct SpaceLedger()
{
    /// <summary>The share below which a shortage is over.</summary>
    public const double RelievedShare = 0.7;

    /// <summary>The share of a limit from which space is made. Alerts and the doctor begin at 80%.</summary>
    public const double ShortShare = 0.75;

    /// <summary>The share below which alarms end.</summary>
    public const double WritableShare = 0.9;

    /// <summary>A larger write that does not fit says little about the store, so it raises no alarm.</summary>
    private const long AlarmBytesMax = 4L << 20;

    /// <summary>Concurrent writes can exceed the quota, and must not use up a small reserve.</summary>
    private const long QuotaReserveBytesMin = 4L << 20;

    /// <summary>Gets the size of the replica's store.</summary>
    public long StoreBytes { get; init; }

    /// <summary>Gets the limit of <see cref="StoreBytes"/>; null for none.</summary>
    public long? QuotaBytes { get; init; }

    /// <summary>Gets the memory of all states of the member.</summary>
    public long MemoryBytes { get; init; }

    /// <summary>Gets the limit of <see cref="MemoryBytes"/>.</summary>
    public long MemoryBytesMax { get; init; } = long.MaxValue;

    /// <summary>Gets the size of the member's other stores.</summary>
    public long OtherStoresBytes { get; init; }

    /// <summary>Gets the disk space that the stores can grow into.</summary>
    public long UsableDiskBytes { get; init; } = long.MaxValue;

    /// <summary>Gets a value that indicates whether the disks lack the space for the write in question.</summary>
    public bool IsDiskFull { get; init; }

    /// <summary>Gets a value that indicates whether an alarm also stops sessions (<see cref="ReserveMarks"/>).</summary>
    public bool IsReserveClosed { get; init; }

    /// <summary>Gets the used share of the quota.</summary>
    public double QuotaShare => QuotaBytes is { } quota ? (double)StoreBytes / quota : 0;

    /// <summary>Gets the used share of the memory.</summary>
    public double MemoryShare => (double)MemoryBytes / MemoryBytesMax;

    /// <summary>Gets the share that all stores have of the disk space that they can grow into.</summary>
    public double DiskShare => (StoreBytes + OtherStoresBytes) / (1.0 + StoreBytes + OtherStoresBytes + UsableDiskBytes);

    /// <summary>Gets the greatest share that a rewrite of the store can reduce.</summary>
    public double StoreShare => Math.Max(QuotaShare, DiskShare);

    /// <summary>Gets the greatest share.</summary>
    public double Share => Math.Max(MemoryShare, StoreShare);

    /// <summary>Gets the scarcest resource, if space must be made for it.</summary>
    public SpaceReason Shortage => Share < ShortShare ? SpaceReason.None
        : MemoryShare > StoreShare ? SpaceReason.Memory
        : DiskShare > QuotaShare ? SpaceReason.Disk
        : SpaceReason.Quota;

    /// <summary>Gets a value that indicates whether members with more memory must stop data, too.</summary>
    public bool IsMemoryFull => LacksMemory(SpaceUse.Data);

    /// <summary>Gets a value that indicates whether members with more memory must also stop sessions.</summary>
    public bool ClosesReserve => LacksMemory(SpaceUse.Lease);

    /// <summary>Gets a value that indicates whether this member opens a reserve that it has closed.</summary>
    public bool OpensReserve => !LacksMemory(SpaceUse.SessionKeys);

    /// <summary>Returns why a write is refused. Deletions take 0 bytes, and need only space in the log.</summary>
    public SpaceReason FindRefusal(SpaceUse use, long bytes) => IsDiskFull ? SpaceReason.Disk
        : bytes == 0 || use == SpaceUse.SiloMembership ? SpaceReason.None
        : QuotaBytes is { } quota && StoreBytes + bytes - quota >= PartOf(Math.Max(quota / 8, QuotaReserveBytesMin), use)
            ? SpaceReason.Quota
        : LacksMemory(use) ? SpaceReason.Memory
        : IsReserveClosed ? SpaceReason.ClosedReserve
        : SpaceReason.None;

    /// <summary>Returns why a write of data raises the alarm NOSPACE. A full disk raises none, because a majority can continue.</summary>
    public SpaceReason FindAlarm(long bytes) => FindRefusal(SpaceUse.Data, bytes) switch
    {
        SpaceReason.Quota when bytes <= AlarmBytesMax => SpaceReason.Quota,
        SpaceReason.Memory => SpaceReason.Memory,
        _ => SpaceReason.None,
    };

    /// <summary>Returns why this member ends an alarm. A member that returns without space raises its alarm again.</summary>
    public AlarmEnd FindEnd(ActiveAlarm alarm, bool isLeader) => alarm switch
    {
        _ when alarm.IsManual || Math.Max(MemoryShare, QuotaShare) >= WritableShare => AlarmEnd.None,
        { IsOwn: true } => AlarmEnd.HasSpace,
        { IsMemberRemoved: true } when isLeader => AlarmEnd.MemberRemoved,
        { IsMemberAbsent: true } when isLeader => AlarmEnd.MemberAbsent,
        _ => AlarmEnd.None,
    };

    private bool LacksMemory(SpaceUse use) => MemoryBytes - MemoryBytesMax >= PartOf(MemoryBytesMax / 16, use);

    private static long PartOf(long reserveBytes, SpaceUse use) => use switch
    {
        SpaceUse.Data => 0,
        SpaceUse.SessionKeys => reserveBytes - (reserveBytes / 4),
        _ => reserveBytes,
    };
}
