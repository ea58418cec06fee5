using Coordination.Benchmarks.Load.Measuring;
using Coordination.Benchmarks.Load.Servers;

namespace Coordination.Benchmarks.Partitions;

/// <summary>The resource usage of a cluster without client requests.</summary>
/// <param name="CpuMilliseconds">Processor time of all nodes, in milliseconds per second.</param>
/// <param name="Bytes">Bytes per second over the loopback interface, from all processes.</param>
/// <param name="PrivateBytes">Private memory of all nodes.</param>
internal readonly record struct IdleFigures(double CpuMilliseconds, double Bytes, double PrivateBytes)
{
    /// <summary>The time after which the runtime has finished the compilations that follow a start.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Measured = TimeSpan.FromSeconds(20);

    /// <summary>Waits until the cluster is idle, then measures it.</summary>
    public static async Task<IdleFigures> MeasureAsync(LaunchedCluster cluster, CancellationToken cancellation)
    {
        await Interval.PassAsync(Settling, cancellation);
        var secondsBefore = ProcessTime.ReadSeconds(cluster.Pids);
        var bytesBefore = LoopbackTraffic.ReadBytes();
        await Interval.PassAsync(Measured, cancellation);
        return new IdleFigures(
            (ProcessTime.ReadSeconds(cluster.Pids) - secondsBefore) * 1_000 / Measured.TotalSeconds,
            (LoopbackTraffic.ReadBytes() - bytesBefore) / Measured.TotalSeconds,
            ProcessUsage.Read(cluster.Pids).PrivateBytes);
    }
}
