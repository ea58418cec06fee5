using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Coordination.Server.Metrics;

/// <summary>The metrics of the process, with Prometheus' names. Values that the system does not provide are omitted.</summary>
internal sealed class ProcessMetrics
{
    public ProcessMetrics(IMeterFactory meters)
    {
        var meter = meters.Create(NodeMetrics.MeterName);
        meter.CreateObservableCounter(
            "process_cpu_seconds_total", () => Environment.CpuUsage.TotalTime.TotalSeconds, null, "CPU time used, in seconds.");
        meter.CreateObservableGauge(
            "process_resident_memory_bytes", () => Environment.WorkingSet, null, "Memory that the process occupies.");
        meter.CreateObservableGauge("process_virtual_memory_bytes", ReadVirtualMemory, null, "Address space of the process.");
        meter.CreateObservableGauge("process_start_time_seconds", ReadStartTime, null, "When the process began, in seconds since 1970.");
        meter.CreateObservableGauge(
            "coordination_clock_seconds", static () => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() / 1000.0, null,
            "The time of this machine, in seconds since 1970.");
        meter.CreateObservableCounter(
            "coordination_allocated_bytes_total", static () => GC.GetTotalAllocatedBytes(), null, "Managed memory that was allocated.");
        meter.CreateObservableCounter(
            "coordination_thread_pool_items_total", static () => ThreadPool.CompletedWorkItemCount, null,
            "Work items that the thread pool has run.");
        if (ProcessFiles.CountOpen() > 0)
        {
            meter.CreateObservableGauge("process_open_fds", ProcessFiles.CountOpen, null, "Files and sockets that are open.");
            meter.CreateObservableGauge("os_fd_used", ProcessFiles.CountOpen, null, "Files and sockets that are open.");
        }

        if (FindDescriptorLimit() is { } limit)
        {
            meter.CreateObservableGauge("process_max_fds", () => limit, null, "Files and sockets that may be open.");
            meter.CreateObservableGauge("os_fd_limit", () => limit, null, "Files and sockets that may be open.");
        }
    }

    private static long ReadVirtualMemory()
    {
        using var process = Process.GetCurrentProcess();
        return process.VirtualMemorySize64;
    }

    private static double ReadStartTime()
    {
        using var process = Process.GetCurrentProcess();
        return Math.Round((process.StartTime.ToUniversalTime() - DateTime.UnixEpoch).TotalSeconds, 2);
    }

    /// <summary>Returns the number of files that the process may open; null if the system reports no limit.</summary>
    internal static long? FindDescriptorLimit() => ProcessFiles.FindMax() is < int.MaxValue and var limit ? limit : null;
}
