using Coordination.Replication.Health;

namespace Coordination.Replication.Tests.Health;

public sealed class HealthReportTests
{
    [Fact]
    public void Report_keeps_its_format()
    {
        var bytes = Convert.FromHexString("05" + "E8030000" + "0100" + "0700000000000000");

        Assert.Equal(bytes, new HealthReport(true, false, true, TimeSpan.FromSeconds(1), [7]).Encode());
        Assert.Equal(bytes, HealthReport.Decode([.. bytes, 0])?.Encode());
        Assert.All(Enumerable.Range(0, bytes.Length), length => Assert.Null(HealthReport.Decode(bytes.AsSpan(0, length))));
    }

    [Fact]
    public void Bad_disks_follow_the_bytes_that_earlier_releases_read()
    {
        var report = new HealthReport(true, false, true, TimeSpan.FromSeconds(1), [7, 8]);
        byte[] bytes = [.. report.Encode(), .. Convert.FromHexString("0100" + "0800000000000000")];

        Assert.Equal(bytes, (report with { BadDisks = [8] }).Encode());
        Assert.Equal([8UL], HealthReport.Decode(bytes)?.BadDisks);
    }
}
