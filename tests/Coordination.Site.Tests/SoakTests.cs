using Coordination.Site.Tests.Deployment;
using Coordination.Site.Tests.Steps;

namespace Coordination.Site.Tests;

/// <summary>Looks for leaks. The amount of data stays level, so the members must stop growing when their caches are full.</summary>
public sealed class SoakTests
{
    private const double GrowthMax = 1.1;
    private const int SegmentMiB = 64;

    [Fact(Explicit = true)]
    public async Task Members_stop_growing_under_a_steady_load()
    {
        var minutes = TestSetting.Number("SITE_SOAK_MINUTES") ?? 45;
        ServerProcess.LifeMax += TimeSpan.FromMinutes(minutes * 2);
        await using var site = new TestSite(seed: 1, Build.Named.Server);
        await site.Run("compact");
        List<Usage> history = [];
        for (var minute = 1; minute <= minutes; minute++)
        {
            // The minute includes the commands, so that the test is no longer on a slow machine.
            var passing = Wait.Lasting(TimeSpan.FromMinutes(1));
            await site.Workload.DeleteLedgers();
            await PartitionProcedures.CompactHistory(site);
            await passing;
            history.Add(await Usage.OfLargestMember(site.Cluster));
            TestContext.Current.TestOutputHelper!.WriteLine($"minute {minute}: {history[^1]}");
        }

        await site.Run("compact");

        // Memory and disk use rise and fall with garbage collections and flushes, so the peaks of the last two thirds are compared.
        var (middle, last) = (history[(minutes / 3)..(minutes * 2 / 3)], history[(minutes * 2 / 3)..]);
        Assert.InRange(last.Max(static usage => usage.ResidentMiB), 0, middle.Max(static usage => usage.ResidentMiB) * GrowthMax);
        Assert.InRange(LastingDiskPeak(last), 0, LastingDiskPeak(middle) * GrowthMax);

        // Connections come and go, but leaked ones raise the minimum.
        Assert.InRange(last.Min(static usage => usage.OpenFiles), 0, middle.Min(static usage => usage.OpenFiles) * GrowthMax);
    }

    /// <summary>Returns the highest disk use that lasts for two samples. Log rotation causes shorter spikes.</summary>
    private static double LastingDiskPeak(List<Usage> history) =>
        history.Zip(history.Skip(1), static (one, next) => Math.Min(FullDiskMiB(one), FullDiskMiB(next))).Max();

    /// <summary>The log keeps two segments. The time at which it gets the second one depends on the speed of the machine.</summary>
    private static int FullDiskMiB(Usage usage) => usage.DiskMiB + (usage.LogSegments == 1 ? SegmentMiB : 0);
}
