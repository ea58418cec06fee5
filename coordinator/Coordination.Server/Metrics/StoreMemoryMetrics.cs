using System.Diagnostics.Metrics;
using Coordination.Replication.Hosting;
using Coordination.Storage.State;

namespace Coordination.Server.Metrics;

/// <summary>
/// What a node measures of the memory that its partitions share: that of their stores, outside the heap of .NET, and that of their states.
/// </summary>
internal static class StoreMemoryMetrics
{
    public static void Observe(IMeterFactory meters, PartitionHost host)
    {
        var memory = host.Memory;
        var meter = meters.Create(NodeMetrics.MeterName);
        meter.CreateObservableGauge(
            "coordination_store_memory_limit_bytes", () => memory.Bytes, null, "The limit for RocksDB's memory, for all partitions.");
        meter.CreateObservableGauge(
            "coordination_store_memory_bytes", () => memory.UsedBytes, null,
            "Bytes of RocksDB's block cache and write buffers.");
        meter.CreateObservableGauge(
            "coordination_store_unflushed_bytes", () => memory.UnflushedBytes, null,
            "Bytes of commits that are not in the stores' files yet.");
        meter.CreateObservableGauge(
            "coordination_state_memory_limit_bytes", () => host.StateMemoryBytesMax, null,
            "Bytes for keys, versions and leases at which writes are refused.");
        meter.CreateObservableGauge(
            "coordination_state_memory_bytes", () => host.StateMemoryBytes, null, "Approximate bytes of keys, versions and leases.");
    }
}
