using System.Diagnostics.Metrics;
using Coordination.Partitioning.Memory;

namespace Coordination.Server.Metrics;

/// <summary>Shows the memory that clients have reserved.</summary>
internal static class ClientMemoryMetrics
{
    public static void Observe(IMeterFactory meters, ClientMemory memory)
    {
        var meter = meters.Create(NodeMetrics.MeterName);
        meter.CreateObservableGauge(
            "coordination_client_memory_bytes", () => memory.UsedBytes, null,
            "The memory that is reserved for connections, calls, watches, large messages and the copy of the registry.");
        meter.CreateObservableGauge(
            "coordination_client_memory_limit_bytes", () => memory.Capacity, null, "The memory that is left for clients.");
    }
}
