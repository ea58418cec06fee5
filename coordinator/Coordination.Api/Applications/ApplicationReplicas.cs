using System.Runtime.CompilerServices;
using Coordination.Partitioning.Maps;
using Coordination.Replication;
using Coordination.Replication.Hosting;
using Coordination.StateMachine.Applications;

namespace Coordination.Api.Applications;

/// <summary>Finds an application's keys on this member. Its budgets cover all partitions, which share the memory. Thread-safe.</summary>
internal sealed class ApplicationReplicas(PartitionHost host, PartitionMaps maps)
{
    private readonly ConditionalWeakTable<StoredApplication, Placement> _placements = [];

    public PartitionMap Map => maps.Current;

    /// <summary>Returns the replica of partition 0, and those with keys that the application may write.</summary>
    public IEnumerable<PartitionReplica> Of(StoredApplication application)
    {
        var map = Map;
        if (!_placements.TryGetValue(application, out var placement) || !ReferenceEquals(placement.Map, map))
        {
            var partitions = application.Writable.SelectMany(range => map.Split(range)).Select(static slice => slice.Partition.Id);
            _placements.AddOrUpdate(application, placement = new Placement(map, [.. partitions.Union([0u])]));
        }

        return placement.Partitions.Select(host.Find).OfType<PartitionReplica>();
    }

    /// <summary>Measures the application's keys. One that is moving counts only in the partition that serves it.</summary>
    public (long All, long Shared) Measure(StoredApplication application) => application.Measure(
        range => Map.Split(range).Select(slice => (host.Find(slice.Partition.Id)?.View, slice.Range)));

    private sealed record Placement(PartitionMap Map, uint[] Partitions);
}
