using Coordination.Api.Calls;
using Coordination.Replication.Hosting;

namespace Coordination.Server.Metrics;

/// <summary>The counters of a node at one time, for all partitions that have a replica on it.</summary>
/// <param name="Writes">The number of applied puts and deletions.</param>
/// <param name="Reads">The number of ranges read.</param>
/// <param name="Calls">The number of ended calls that read or write keys.</param>
/// <param name="CallTime">Their duration, in the unit of the clock's timestamps.</param>
/// <param name="SizeBytes">The size of the state.</param>
internal readonly record struct NodeTotals(long Writes, long Reads, long Calls, long CallTime, long SizeBytes)
{
    private const string KeyValues = "etcdserverpb.KV";

    private static readonly string[] TimedMethods = ["Range", "Put", "DeleteRange", "Txn"];

    public static NodeTotals Read(PartitionHost store, CallMetrics calls)
    {
        var replicas = store.Partitions.ToList();
        var (ended, time) = calls.Ended(KeyValues, TimedMethods);
        return new NodeTotals(
            replicas.Sum(static replica => replica.Counters.Puts + replica.Counters.Deletes),
            replicas.Sum(static replica => replica.Counters.Ranges) + calls.Succeeded(KeyValues, "Range"),
            ended, time, replicas.Sum(static replica => replica.SizeBytes));
    }
}
