using Coordination.Partitioning.Maps;
using Coordination.Replication.Members;

namespace Coordination.Partitioning.Changes;

/// <summary>Finds the partitions that need a member for their majority.</summary>
internal static class MajorityNeeds
{
    /// <summary>Returns the partitions that would have no majority if a member were removed now.</summary>
    /// <param name="partitions">The partitions. Partition 0 does not count: its group follows the members.</param>
    /// <param name="responding">The members of the cluster that respond.</param>
    /// <param name="removed">The member to remove.</param>
    /// <param name="findWorking">Returns the given members without those that have a bad disk or link; null to count all.</param>
    public static IReadOnlyList<uint> Find(
        IEnumerable<PartitionEntry> partitions, IReadOnlyCollection<ulong> responding, ulong removed,
        Func<IEnumerable<ulong>, ulong[]>? findWorking = null) =>
    [
        .. from entry in partitions
           where entry.Id != 0 && entry.IsHeldBy(removed)
           let remaining = entry.Voters.Where(member => member != removed && responding.Contains(member))
           where !HasMajority(entry, findWorking?.Invoke(remaining) ?? [.. remaining])
           select entry.Id,
    ];

    /// <summary>Returns whether the voters of partition 0 would have a working majority if a member were removed now.</summary>
    public static bool CanDoWithout(
        IEnumerable<ulong> voters, ulong removed, IReadOnlySet<ulong> responding, Func<IEnumerable<ulong>, ulong[]> findWorking)
    {
        ulong[] remaining = [.. voters.Where(member => member != removed)];
        return findWorking(remaining.Where(responding.Contains)).Length >= Majority.Of(remaining.Length);
    }

    /// <summary>Returns whether some members are enough for a partition to accept writes.</summary>
    public static bool HasMajority(PartitionEntry entry, IReadOnlyCollection<ulong> members)
    {
        var replicas = entry.Replicas.Count(members.Contains);

        // One of the replicas may be new, and have no vote yet.
        var copies = entry.IsChanging ? replicas - 1 : replicas;
        var voters = entry.Witness is { } witness && members.Contains(witness) ? copies + 1 : copies;
        return copies >= 1 && voters >= Majority.Of(entry.Voters.Count);
    }
}
