using Coordination.Protocol.V1;
using Google.Protobuf;

namespace Coordination.Ctl.Partitioning;

/// <summary>
/// Decides which partitions can be joined. Its limits are far below those for dividing, so that neither change causes the other.
/// </summary>
/// <param name="bytesMax">The size above which a partition is divided.</param>
/// <param name="writesMax">The writes in a second above which a partition is divided.</param>
internal sealed class JoinRule(long bytesMax, long writesMax)
{
    /// <summary>The server's limit for a join, and what it counts for each key besides its name and value.</summary>
    private const long JoinBytesMax = 8 << 20, KeyOverheadBytes = 64;

    /// <summary>Gets the writes in a second up to which a partition is quiet.</summary>
    public double QuietWrites => writesMax / 10.0;

    /// <summary>Gets the size that the surrounding partition may have after a join.</summary>
    public long JoinedBytes => bytesMax / 2;

    /// <summary>Gets the writes in a second that the surrounding partition may have after a join.</summary>
    public double JoinedWrites => writesMax / 2.0;

    /// <summary>Returns the size up to which a partition is small. It is negative if there are too many keys.</summary>
    public long GetSmallBytes(long keys) => Math.Min(bytesMax / 10, JoinBytesMax - (keys * KeyOverheadBytes));

    /// <summary>
    /// Returns the partitions below a prefix that were created by dividing and have none inside, each with the surrounding one.
    /// </summary>
    public static IEnumerable<(Partition Inner, Partition Outer)> FindCandidates(IReadOnlyList<Partition> all, ByteString prefix) =>
        from inner in all
        where inner is { Automatic: true, LeavingMemberIds.Count: 0 } && IsAround(prefix, inner.Prefix)
            && !all.Any(other => IsAround(inner.Prefix, other.Prefix))
        let outer = all.Where(other => IsAround(other.Prefix, inner.Prefix)).MaxBy(static other => other.Prefix.Length)!
        where outer.FullMemberIds.Count == 0
        select (inner, outer);

    private static bool IsAround(ByteString outer, ByteString inner) => inner.Length > outer.Length && inner.Span.StartsWith(outer.Span);
}
