namespace Coordination.Replication.Repairs;

/// <summary>
/// The revision at which a store continues from older data: after a restore, a repair or a lost majority. Clients can have revisions and
/// fencing tokens that these data do not know, so it comes from the clock (<c>docs/adr/0024-revisions-continue-at-the-clock.md</c>).
/// </summary>
public static class RevisionFloor
{
    /// <summary>The number of revisions that are skipped if the clock is wrong.</summary>
    public const long Margin = 1_000_000_000;

    /// <summary>A clock before this time has not been set.</summary>
    private static readonly DateTimeOffset TimeMin = new(2025, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Revisions of earlier times stay far below 2^53, so they are exact in JavaScript and in Prometheus.</summary>
    private static readonly DateTimeOffset TimeMax = new(2200, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Returns the microseconds since 1970. If the clock is wrong, it returns the known revision plus the margin.</summary>
    /// <param name="known">The last revision of the remaining data.</param>
    /// <param name="now">The current time.</param>
    /// <remarks>
    /// A correct clock gets no margin. That would put revisions ahead of the clock, where the next restore of an older backup would not
    /// reach them.
    /// </remarks>
    public static long After(long known, DateTimeOffset now) => IsClockWrong(known, now) ? known + Margin : MicrosecondsOf(now);

    /// <summary>Returns whether a time is implausible, or not later than a revision that exists already.</summary>
    public static bool IsClockWrong(long known, DateTimeOffset now) => now < TimeMin || now > TimeMax || MicrosecondsOf(now) <= known;

    private static long MicrosecondsOf(DateTimeOffset time) => (time - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
}
