using Coordination.Ctl.Maintenance;

namespace Coordination.Ctl.Tests.Maintenance;

public sealed class SnapshotRestoreCommandTests
{
    [Fact]
    public void A_store_well_below_the_default_quota_gets_no_warning() => Assert.Null(SnapshotRestoreCommand.FindQuotaWarning(1L << 30));

    [Theory]
    [InlineData(1_600, "--quota-backend-bytes=4294967296 ")]
    [InlineData(4_000, "--quota-backend-bytes=8589934592 ")]
    public void The_warning_suggests_a_quota_of_at_least_twice_the_size(long mebibytes, string flag) =>
        Assert.Contains(flag, SnapshotRestoreCommand.FindQuotaWarning(mebibytes << 20), StringComparison.Ordinal);
}
