using Coordination.Replication.Capacity;

namespace Coordination.Replication.Tests.Capacity;

/// <summary>Checks the rules for space on all ledgers whose figures are at or next to a threshold.</summary>
public sealed class SpaceLedgerTests
{
    private const long MiB = 1 << 20;
    private const long Limit = 64 * MiB;

    private static readonly bool[] Both = [false, true];
    private static readonly long[] Writes = [0, 1, 4 * MiB, (4 * MiB) + 1];
    private static readonly long[] Sizes =
        [0, .. new long[] { 48, 57, 58, 60, 64, 67, 68, 70, 72 }.SelectMany(static size => new[] { (size * MiB) - 1, size * MiB })];

    private static IEnumerable<SpaceLedger> Ledgers =>
        from store in Sizes
        from quota in new long?[] { null, Limit, long.MaxValue }
        from memory in Sizes
        from memoryMax in new[] { Limit, long.MaxValue }
        from isDiskFull in Both
        from isClosed in Both
        select new SpaceLedger
        {
            StoreBytes = store,
            QuotaBytes = quota,
            MemoryBytes = memory,
            MemoryBytesMax = memoryMax,
            IsDiskFull = isDiskFull,
            UsableDiskBytes = isDiskFull ? 0 : 1000 * MiB,
            IsReserveClosed = isClosed,
        };

    private static IEnumerable<ActiveAlarm> Alarms =>
        from own in Both from manual in Both from gone in Both from absent in Both select new ActiveAlarm(own, manual, gone, absent);

    [Fact]
    public void Each_refusal_names_a_true_cause() => ForAllWrites(static (ledger, use, bytes) => ledger.FindRefusal(use, bytes) switch
    {
        SpaceReason.Disk => ledger.IsDiskFull,
        SpaceReason.Quota => ledger.StoreBytes + bytes >= ledger.QuotaBytes,
        SpaceReason.Memory => ledger.MemoryBytes >= ledger.MemoryBytesMax,
        SpaceReason.ClosedReserve => ledger.IsReserveClosed,
        _ => !ledger.IsDiskFull,
    });

    [Fact]
    public void Only_the_disk_stops_deletions_and_the_membership_of_silos() => ForAllWrites(
        static (ledger, use, bytes) => ledger.IsDiskFull || (Accepts(ledger, use, 0) && Accepts(ledger, SpaceUse.SiloMembership, bytes)));

    [Fact]
    public void Less_valuable_writes_are_refused_first() => ForAllWrites(
        static (ledger, use, bytes) => use == SpaceUse.Data || Accepts(ledger, use, bytes) || !Accepts(ledger, use - 1, bytes));

    [Fact]
    public void An_accepted_write_leaves_space_for_a_more_valuable_one() => ForAllWrites(static (ledger, use, bytes) =>
        bytes == 0 || use == SpaceUse.SiloMembership || !Accepts(ledger, use, bytes)
        || Accepts(ledger with { StoreBytes = ledger.StoreBytes + bytes, MemoryBytes = ledger.MemoryBytes + MiB }, use + 1, MiB));

    [Fact]
    public void The_reserve_is_limited() => ForAllWrites(static (ledger, use, bytes) =>
        bytes == 0 || use == SpaceUse.SiloMembership || !Accepts(ledger, use, bytes)
        || ledger is { QuotaShare: < 1.125, MemoryShare: < 1.0625, IsReserveClosed: false, ClosesReserve: false });

    [Fact]
    public void A_ledger_that_raises_an_alarm_makes_space_and_ends_no_alarm() => ForAllWrites(static (ledger, _, bytes) =>
        ledger.FindAlarm(bytes) == SpaceReason.None
        || (ledger.Shortage != SpaceReason.None && Alarms.All(alarm => ledger.FindEnd(alarm, isLeader: true) == AlarmEnd.None)));

    [Fact]
    public void A_reserve_closes_only_with_an_alarm_and_does_not_open_at_the_same_size() =>
        Assert.DoesNotContain(Ledgers, static ledger => ledger.ClosesReserve && (ledger.OpensReserve || !ledger.IsMemoryFull));

    [Fact]
    public void An_alarm_without_a_shortage_ends_unless_a_client_or_a_running_member_owns_it() => Assert.Empty(
        from ledger in Ledgers
        where ledger.Shortage == SpaceReason.None
        from alarm in Alarms
        from isLeader in Both
        let stays = alarm.IsManual || !(alarm.IsOwn || (isLeader && (alarm.IsMemberRemoved || alarm.IsMemberAbsent)))
        where stays != (ledger.FindEnd(alarm, isLeader) == AlarmEnd.None)
        select (ledger, alarm, isLeader));

    private static bool Accepts(SpaceLedger ledger, SpaceUse use, long bytes) => ledger.FindRefusal(use, bytes) == SpaceReason.None;

    private static void ForAllWrites(Func<SpaceLedger, SpaceUse, long, bool> holds) => Assert.Empty(
        from ledger in Ledgers
        from use in Enum.GetValues<SpaceUse>()
        from bytes in Writes
        where !holds(ledger, use, bytes)
        select (ledger, use, bytes));
}
