using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Server.Tests.Hosting;

/// <summary>Tests short entries that store much, because tombstones have the names of their keys again.</summary>
[Trait("Tier", "System")]
public sealed class DeletionSpaceTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("range")]
    [InlineData("transaction", Traits = ["Tier", "Long"])]
    [InlineData("expiry", Traits = ["Tier", "Long"])]
    public async Task A_full_member_deletes_all_keys_and_gets_its_space_back(string deletion)
    {
        await using var disks = await SmallDisks.StartAsync([64]);
        var lease = deletion == "expiry" ? await disks.Client().GrantAsync(ttl: 5) : 0;
        using var renewals = disks.Leases().LeaseKeepAlive(cancellationToken: Token);
        while (await disks.TryPutNamesAsync("a/", lease))
        {
            await renewals.RequestStream.WriteAsync(new LeaseKeepAliveRequest { ID = lease }, Token);
        }

        var all = new DeleteRangeRequest { Key = ByteString.CopyFromUtf8("a/"), RangeEnd = ByteString.CopyFromUtf8("a0") };
        if (deletion == "range")
        {
            await disks.Keys().DeleteRangeAsync(all, cancellationToken: Token);
        }
        else if (deletion == "transaction")
        {
            var overlapping = Enumerable.Repeat(new RequestOp { RequestDeleteRange = all }, 10);
            await disks.Keys().TxnAsync(new TxnRequest { Success = { overlapping } }, cancellationToken: Token);
        }

        await Eventually.Equal(0, () => disks.CountAsync("a/"), disks.Describe);
        await disks.FreeHistoryAsync(0);
        await Eventually.Holds(() => disks.TryPutNamesAsync("b/"), disks.Describe);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_full_cluster_revokes_a_lease_with_all_keys_and_starts_again()
    {
        await using var disks = await SmallDisks.StartAsync([64, 64, 64]);
        var lease = await Eventually.Returns(() => disks.Client().GrantAsync(ttl: 600), static _ => true, options: SmallDisks.Unavailable);
        await Eventually.Holds(async () => !await disks.TryPutNamesAsync("a/", lease), options: new() { Pause = TimeSpan.Zero });
        Assert.InRange(await disks.CountAsync("a/"), 1_000, 4_000);

        await disks.Client().RevokeAsync(lease);
        await Task.WhenAll(Enumerable.Range(0, 3).Select(member => disks.Cluster.Kill(member, Token)));
        await disks.Cluster.StartAll(Token);

        Assert.Equal(0, await disks.CountAsync("a/"));
        await disks.FreeHistoryAsync(0, 1, 2);
        await Eventually.Holds(() => disks.TryPutNamesAsync("b/"), disks.Describe);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Without_the_reserve_large_deletions_wait_and_small_ones_continue()
    {
        await using var disks = await SmallDisks.StartAsync([128]);
        var lease = await disks.Client().GrantAsync(ttl: 5);
        using var renewals = disks.Leases().LeaseKeepAlive(cancellationToken: Token);
        await disks.PutValuesAsync("v/", 1);
        for (var puts = 0; puts < 40; puts++)
        {
            await renewals.RequestStream.WriteAsync(new LeaseKeepAliveRequest { ID = lease }, Token);
            Assert.True(await disks.TryPutNamesAsync("a/", lease));
        }

        await disks.LeaveFreeAsync(0, megabytes: 12);
        await disks.AwaitOutputAsync(0, "leases with such keys do not end");

        var refusal = await Assert.ThrowsAsync<RpcException>(() => disks.Client().DeleteAsync("a/", "a0"));
        Assert.Contains("that this deletion needs for the names of its keys", refusal.Status.Detail, StringComparison.Ordinal);
        var revocation = await Assert.ThrowsAsync<RpcException>(() => disks.Client().RevokeAsync(lease));
        Assert.Equal(refusal.Status.Detail, revocation.Status.Detail);

        // A transaction without a put still needs space for its entry.
        var comparison = new Compare { Key = ByteString.CopyFromUtf8("v/0"), Target = Compare.Types.CompareTarget.Value };
        comparison.Value = SmallDisks.Noise(1_000_000);
        var deletion = new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = comparison.Key } };
        var large = new TxnRequest { Compare = { comparison }, Success = { deletion } };
        refusal = await Assert.ThrowsAsync<RpcException>(() => disks.Keys().TxnAsync(large, cancellationToken: Token).ResponseAsync);
        Assert.Equal(SmallDisks.DiskFull, refusal.Status.Detail);

        Assert.Equal(1, await disks.Client().DeleteAsync("v/", "v0"));
        await disks.LeaveFreeAsync(0, megabytes: 64);
        await Eventually.Equal(0, () => disks.CountAsync("a/"), disks.Describe);
    }

    [Fact]
    public async Task A_member_starts_with_a_committed_deletion_that_does_not_fit_and_names_the_cause()
    {
        // With this much memory and disk space, the tombstones are not flushed before the crash.
        string[] flags = [$"--store-memory-bytes={256 << 20}"];
        await using var disks = await SmallDisks.StartAsync([512], flags);
        for (var puts = 0; puts < 56; puts++)
        {
            Assert.True(await disks.TryPutNamesAsync("a/"));
        }

        await disks.Cluster.Stop(0, Token);
        await disks.Cluster.Restart(0, Token);
        await Eventually.Succeeds(() => disks.Client().DeleteAsync("a/", "a0"), SmallDisks.Unavailable);
        await disks.Cluster.Kill(0, Token);
        await disks.LeaveFreeAsync(0, megabytes: 6);

        disks.Cluster.Start(0);

        await disks.AwaitOutputAsync(0, "cannot apply entry");
        await disks.LeaveFreeAsync(0, megabytes: 64);
        await disks.Cluster.Serves(0, Token);
        Assert.Equal(0, await disks.CountAsync("a/"));
        Assert.True(await disks.TryPutNamesAsync("b/"));
    }

    [Fact]
    public async Task Concurrent_writes_leave_the_reserve()
    {
        await using var disks = await SmallDisks.StartAsync([48]);
        await Task.WhenAll(Enumerable.Range(0, 16).Select(_ =>
            Eventually.Holds(async () => !await disks.TryPutNamesAsync("a/"), options: new() { Pause = TimeSpan.Zero })));

        await disks.Client().DeleteAsync("a/", "a0");

        await disks.FreeHistoryAsync(0);
        await Eventually.Holds(() => disks.TryPutNamesAsync("b/"), disks.Describe);
    }

    [Theory]
    [InlineData(new[] { 48, 48, 48 })]
    [InlineData(new[] { 512, 48 })]
    [Trait("Tier", "Long")]
    public async Task Concurrent_writes_leave_the_reserve_of_other_members(int[] megabytes)
    {
        await using var disks = await SmallDisks.StartAsync(megabytes);
        await Task.WhenAll(Enumerable.Range(0, 16).Select(_ =>
            Eventually.Holds(async () => !await disks.TryPutNamesAsync("a/"), options: new() { Pause = TimeSpan.Zero })));

        // Besides 8 MiB, the disk must hold the names, and 1.25 times as much for their tombstones.
        Assert.InRange(await disks.CountAsync("a/") * 10_000 * 2.25, 10 << 20, 40 << 20);
    }

    [Fact]
    public async Task Every_member_refuses_a_partition_that_does_not_fit_on_the_disks()
    {
        await using var disks = await SmallDisks.StartAsync([128, 128]);
        await disks.Client().CreateAsync("a/", replicas: 1);
        await disks.PutValuesAsync("a/b/", 12);
        await disks.LeaveFreeAsync(0, megabytes: 28);
        await disks.LeaveFreeAsync(1, megabytes: 28);

        // One of the members has no replica of the keys.
        for (var member = 0; member < 2; member++)
        {
            var refusal = await Assert.ThrowsAsync<RpcException>(() => disks.Client(member).CreateAsync("a/b/", replicas: 2));
            Assert.Contains("MiB of disk space on each member", refusal.Status.Detail, StringComparison.Ordinal);
        }

        await disks.Client().CreateAsync("a/c/", replicas: 2);
        Assert.Equal(12, await disks.CountAsync("a/b/"));
    }
}
