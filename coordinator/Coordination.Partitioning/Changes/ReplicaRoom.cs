using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Stores;
using Coordination.Replication.Hosting;
using Coordination.Replication.Planning;
using Coordination.Silo.Partitions;

namespace Coordination.Partitioning.Changes;

/// <summary>
/// Finds out whether a member has the memory and the disk for another replica. A member that gets more than it can load does not start
/// again, so a missing answer counts as a shortage. Earlier releases are assumed to have the room. Thread-safe.
/// </summary>
internal sealed class ReplicaRoom(PartitionHost host, PartitionStores stores, IReplicaRequests replicas)
{
    /// <summary>The shortage of a member whose link is down, as it is for a moment after its start. Its disk is unknown.</summary>
    public const string NotConnected = "is not connected";

    /// <summary>A replica of this size always fits, so that a partition of locks can still move among members that are full.</summary>
    private const long SmallBytes = 1 << 20;

    private const string Silent = "does not say how much room it has";

    /// <summary>Returns what a member lacks for a replica of a partition, as the end of a sentence about it; null if nothing.</summary>
    public async Task<string?> FindShortageAsync(PartitionMap map, PartitionEntry entry, ulong target)
    {
        var view = host.Default.Planner.Observe();
        if (!view.CanStore(target))
        {
            return view.FindProblem(target) == Reason.Unreachable ? NotConnected : "has a full or stalled disk";
        }

        // Copies that are on their way to the member count, too.
        var arriving = await Task.WhenAll(
            from other in map.All
            where other.Id == entry.Id || (other.IsChanging && other.Replicas.Contains(target))
            select GroupReports.ReadAsync(replicas, other, static _ => true)).ConfigureAwait(false);
        if (arriving.Single(group => group.Entry.Id == entry.Id).FindLeader() is null)
        {
            return "may lack the room, and the partition has no leader that says its size";
        }

        var (memory, disk) = (SumMissing(static one => one.MemoryBytes), SumMissing(static one => one.SizeBytes));
        if (memory <= SmallBytes && disk <= SmallBytes)
        {
            return null;
        }

        var home = await GroupReports.ReadAsync(replicas, map.Default with { Replicas = [target] }, member => member == target)
            .ConfigureAwait(false);
        var space = await stores.MeasureMoveAsync(entry.Id, entry.Prefix, target).ConfigureAwait(false);
        return (home.ByMember.GetValueOrDefault(target), space) switch
        {
            (null, _) or ({ FreeMemoryBytes: not null }, null) => Silent,
            ({ FreeMemoryBytes: { } free }, _) when memory > Math.Max(free, SmallBytes) =>
                $"has {free >> 20} MiB of memory left for keys, and needs {(memory >> 20) + 1} MiB",
            (_, { UsableBytes: var usable }) when disk > Math.Max(usable, SmallBytes) =>
                $"has {usable >> 20} MiB of disk space to spare, and needs {(disk >> 20) + 1} MiB",
            _ => null,
        };

        long SumMissing(Func<ReplicaReport, long> size) => arriving.Sum(group =>
            group.ByMember.Values.Select(size).DefaultIfEmpty().Max() - (group.ByMember.TryGetValue(target, out var own) ? size(own) : 0));
    }
}
