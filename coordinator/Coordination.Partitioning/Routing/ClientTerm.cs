using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Members;
using Coordination.Replication;
using Coordination.StateMachine.Metadata;

namespace Coordination.Partitioning.Routing;

/// <summary>
/// The term in responses to clients. Clients such as Patroni reject a response whose term is lower than an earlier one, so it is the term
/// of partition 0 for all keys. Thread-safe.
/// </summary>
/// <remarks>
/// Earlier releases report the term of a key's partition, which can be higher. So all members do that until the last one is upgraded, and
/// then add an offset that is above all these terms.
/// </remarks>
/// <param name="home">The replica of partition 0.</param>
internal sealed class ClientTerm(PartitionReplica home)
{
    /// <summary>The row of a cluster that had partitions under an earlier release.</summary>
    private const string OffsetKey = "term-offset";

    private const ulong Offset = 1_000_000_000;

    private volatile Mode _mode = new(-1, IsUpgrading: false, HasOffset: false);

    /// <summary>Returns the rows that a starting member writes together with the features of its release.</summary>
    public static IEnumerable<MetadataWrite> WriteOffset(MetadataSnapshot known) =>
        ClusterMembers.ShowsPartitionTerms(known) && PartitionMapRows.Decode(known).Any()
            ? [new MetadataWrite(OffsetKey, MetadataCondition.None, ReadOnlyMemory<byte>.Empty)]
            : [];

    /// <summary>Returns the term for a response of a partition that is in <paramref name="partitionTerm"/>.</summary>
    public ulong Of(ulong partitionTerm)
    {
        var known = home.Metadata.Current;
        var mode = _mode;
        if (mode.Version != known.Version)
        {
            _mode = mode = new Mode(known.Version, ClusterMembers.ShowsPartitionTerms(known), known.Rows.ContainsKey(OffsetKey));
        }

        // A term that an incarnation took from the clock gets no offset. The next restore, which drops the row, would not reach it.
        var term = home.Term;
        return mode.IsUpgrading ? partitionTerm : mode.HasOffset && term < Offset ? term + Offset : term;
    }

    private sealed record Mode(long Version, bool IsUpgrading, bool HasOffset);
}
