using System.Globalization;

namespace Coordination.Site.Tests.Deployment;

/// <summary>The resources of a member, from its metrics and its disk.</summary>
internal sealed record Usage(
    double ResidentMiB, double StateMiB, double StoreMiB, double OpenFiles, int DiskMiB, int LogSegments, double Keys)
{
    public static async Task<Usage> OfLargestMember(Cluster cluster)
    {
        var pages = await cluster.ReadMetrics();
        return new Usage(
            MiB("process_resident_memory_bytes"), MiB("coordination_state_memory_bytes"), MiB("coordination_store_memory_bytes"),
            Largest("process_open_fds"), cluster.Machines.Max(static machine => machine.UsedDiskMiB),
            (int)Largest("coordination_disk_wal_segments"), Largest("coordination_partition_keys"));

        double MiB(string metric) => Math.Round(Largest(metric) / (1 << 20), 1);

        double Largest(string metric) => pages.Max(page => page.Split('\n').Select(static line => line.Split(' '))
            .Where(sample => sample[0].Split('{')[0] == metric)
            .Sum(static sample => double.Parse(sample[^1], CultureInfo.InvariantCulture)));
    }
}
