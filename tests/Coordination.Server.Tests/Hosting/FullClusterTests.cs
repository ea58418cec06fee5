using Coordination.Client;
using Coordination.Processes;
using Coordination.Protocol.Etcd;
using Coordination.Recipes;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Server.Tests.Hosting;

[Trait("Tier", "System")]
public sealed class FullClusterTests
{
    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(15);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Transactions_that_only_read_work_and_a_holder_keeps_its_lock_while_all_disks_are_full()
    {
        await using var disks = await SmallDisks.StartAsync([100, 100, 100], "--election-timeout=5000");
        await using var client = new CoordinationClient(string.Join(',', disks.Cluster.Ports.Select(static ports => ports.ClientUrl)));
        var held = await client.Locks.AcquireAsync("a", new LockOptions { TimeToLive = TimeToLive }, Token);

        for (var member = 0; member < 3; member++)
        {
            await disks.LeaveFreeAsync(member, megabytes: 1);
            await disks.AwaitMetricAsync(member, "\ncoordination_disk_full 1");
        }

        await disks.AwaitMetricAsync(0, "\ncoordination_member_disk_full{");
        await Assert.ThrowsAsync<RpcException>(() => disks.Client().PutAsync("b"));
        var read = new TxnRequest { Success = { new RequestOp { RequestRange = new() { Key = ByteString.CopyFromUtf8("b") } } } };
        for (var member = 0; member < 3; member++)
        {
            Assert.True((await disks.Keys(member).TxnAsync(read, cancellationToken: Token)).Succeeded);
        }

        // A lock that is no longer confirmed ends in this time.
        await Pace.Take(TimeToLive * 1.2, Token);
        Assert.False(held.IsLost);
    }
}
