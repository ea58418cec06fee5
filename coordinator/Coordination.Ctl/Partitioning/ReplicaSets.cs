namespace Coordination.Ctl.Partitioning;

/// <summary>
/// The rule for layouts: about one busy partition for each disjoint set of replicas. Busy partitions on the same members only split their
/// batches, so each write costs more.
/// </summary>
internal static class ReplicaSets
{
    /// <summary>The default number of replicas of a partition.</summary>
    public const int Size = 3;

    /// <summary>Returns the number of disjoint sets that the members with data can form.</summary>
    public static int Count(int members) => Math.Max(1, members / Size);
}
