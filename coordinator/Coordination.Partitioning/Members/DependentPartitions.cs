using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Silo.Partitions;

namespace Coordination.Partitioning.Members;

/// <summary>
/// Asks the replicas which partitions depend on a member. The map cannot tell: a replica that it names can be empty or far behind, and one
/// that it moves away can have the only copy of the latest writes. Thread-safe.
/// </summary>
internal sealed class DependentPartitions(IReplicaRequests replicas, EtcdServiceOptions options, TimeProvider time)
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Returns the partitions that could not commit now without a member. Waits some seconds for elections and laggards.</summary>
    /// <param name="partitions">The partitions. Partition 0 does not count: its group follows the members.</param>
    /// <param name="present">The members that respond.</param>
    /// <param name="removed">The member.</param>
    public async Task<IReadOnlyList<(uint Partition, bool HasLeader)>> FindAsync(
        IEnumerable<PartitionEntry> partitions, IReadOnlyCollection<ulong> present, ulong removed)
    {
        var began = time.GetTimestamp();
        var found = await Task.WhenAll(
            from entry in partitions
            where entry is { Id: not 0, Stage: not PartitionStage.Retired } && entry.IsHeldBy(removed)
            select ExamineAsync(entry)).ConfigureAwait(false);
        return [.. found.OfType<(uint, bool)>()];

        async Task<(uint, bool)?> ExamineAsync(PartitionEntry entry)
        {
            // Later commits do not count, because the followers of a busy group never have the very last one.
            ulong? committed = null;
            while (true)
            {
                var reports = await GroupReports.ReadAsync(replicas, entry, present.Contains).ConfigureAwait(false);
                committed ??= reports.FindLeader()?.CommittedIndex;
                if (committed is { } index && reports.CanDoWithout(removed, index))
                {
                    return null;
                }

                if (time.GetElapsedTime(began) > options.RequestTimeout / 2)
                {
                    return (entry.Id, reports.FindLeader() is not null);
                }

                await Task.Delay(LookInterval, time).ConfigureAwait(false);
            }
        }
    }
}
