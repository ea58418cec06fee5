using Coordination.StateMachine.Metadata;

namespace Coordination.Partitioning.Members;

/// <summary>
/// The feature number up to which the cluster may write logs and states. An upgrade leaves it unchanged until an operator finalizes it, so
/// the previous release can still open all data (docs/adr/0059-upgrades-are-finalized.md). It never decreases.
/// </summary>
internal static class ClusterFormat
{
    /// <summary>The number of 0.3.0. Features up to it begin when all members have them.</summary>
    public const byte First = 14;

    private const string Key = "cluster-format";

    /// <summary>Returns the number; null until all members of a new cluster have started.</summary>
    public static byte? Find(MetadataSnapshot known) =>
        known.Rows.TryGetValue(Key, out var row) && row.Value.Span is [var format, ..] ? format : null;

    /// <summary>Returns the earlier release that can still open the data; null if none can.</summary>
    /// <remarks>A release that adds a feature number must add its predecessor here.</remarks>
    public static Version? FindRollbackTarget(MetadataSnapshot known) => Find(known) == First ? new Version(0, 3, 0) : null;

    /// <summary>Returns the write of the number, on condition that its row is as in <paramref name="basis"/>.</summary>
    public static MetadataWrite Write(MetadataSnapshot basis, byte format) =>
        new(Key, MemberRows.IsUnchanged(basis, Key), new[] { format });

    /// <summary>Returns the first number of a cluster, which a starting member writes together with its own features.</summary>
    public static IEnumerable<MetadataWrite> WriteFirst(MetadataSnapshot known, IReadOnlyList<ClusterMember> members, ulong self)
    {
        var lowest = members.Where(static member => member.HasStarted).Select(member => MemberRows.FindFeatures(known, member.Id))
            .Append(ClusterMembers.Latest).Min();

        // An initial member that has not started yet can have an earlier release.
        var isKnown = lowest < ClusterMembers.Latest || members.All(member => member.HasStarted || member.Id == self);
        return isKnown && Find(known) is null ? [Write(known, Math.Max(lowest, First))] : [];
    }
}
