namespace Coordination.Server.Tests.Hosting;

[Trait("Tier", "Long")]
public sealed class WitnessDiskTests
{
    [Fact]
    public async Task A_quiet_partition_does_not_fill_the_disk_of_a_witness_while_a_member_is_down()
    {
        await using var disks = await SmallDisks.StartAsync([900, 900, 150], "--witness=m2");
        await disks.Client().CreateAsync("locks/");
        await disks.Cluster.Kill(1, TestContext.Current.CancellationToken);
        await disks.PutValuesAsync("locks/", 1);

        await disks.PutValuesAsync("a/", 170);

        Assert.Equal(170, await disks.CountAsync("a/"));
    }
}
