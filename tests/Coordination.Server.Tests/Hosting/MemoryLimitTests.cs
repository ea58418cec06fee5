using System.Globalization;
using AlarmAction = Coordination.Protocol.Etcd.AlarmRequest.Types.AlarmAction;
using Coordination.EmbeddedNodes;
using Coordination.Processes;
using Coordination.Protocol.Etcd;
using Coordination.Server.Hosting;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Server.Tests.Hosting;

/// <summary>Tests that a member accepts no more than it can load again. The keys are long, so that few of them fill it.</summary>
[Trait("Tier", "System")]
public sealed class MemoryLimitTests
{
    private const long MiB = 1 << 20;
    private const int KeyBytes = 10_000;
    private const int KeysPerTxn = 100;
    private const string NoSpace = "etcdserver: mvcc: database space exceeded";

    /// <summary>The tests' setting of .NET for the size of the youngest generation would take a third of the limit.</summary>
    private static readonly ServerCommand Server = new(CoordinatorExecutable.Find()) { Runner = ["env", "-u", "DOTNET_GCgen0size"] };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(0, 0, null)]
    [InlineData(512, 0, 512L)]
    [InlineData(0, 384, 512L)]
    [InlineData(512, 192, 256L)]
    [InlineData(512, 768, 512L)]
    public void The_lower_one_of_two_limits_counts(long bytes, long containerHeap, long? limit) =>
        Assert.Equal(limit * MiB, MemoryLimit.Find(bytes * MiB, containerHeap * MiB));

    [Theory]
    [InlineData(128, 64)]
    [InlineData(256, 152)]
    [InlineData(1_024, 768)]
    public void The_heap_leaves_enough_for_everything_else(long limit, long heap) =>
        Assert.Equal(heap * MiB, MemoryLimit.HeapOf(limit * MiB));

    [Fact]
    public async Task A_full_member_starts_again_and_can_be_emptied()
    {
        await using var cluster = new ServerCluster(Server, 1) { FlagsOf = static _ => [$"--memory-limit-bytes={MemoryLimit.BytesMin}"] };
        cluster.Start(0);
        await cluster.Serves(0, Token);
        using var channel = cluster.Ports[0].OpenChannel();
        var accepted = await FillAsync(channel);
        await AssertHasAsync(channel, accepted);

        await cluster.Kill(0, Token);
        cluster.Start(0);
        await AssertHasAsync(channel, accepted);
        Assert.Equal(NoSpace, (await Assert.ThrowsAsync<RpcException>(() => PutAsync(channel, 0))).Status.Detail);

        await EmptyAsync(channel);
        await PutAsync(channel, 0);
        await AssertHasAsync(channel, 1);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Sessions_at_a_larger_member_stop_at_the_reserve_of_the_smallest()
    {
        await using var cluster = new ServerCluster(Server, 2)
        {
            FlagsOf = static member => [$"--memory-limit-bytes={MemoryLimit.BytesMin * (member == 0 ? 1 : 8)}"],
        };
        await cluster.StartAllSteady(Token);
        using var small = cluster.Ports[0].OpenChannel();
        using var large = cluster.Ports[1].OpenChannel();
        await FillAsync(small);
        var grant = new LeaseGrantRequest { TTL = 600, ForSession = true };
        var lease = (await new Lease.LeaseClient(large).LeaseGrantAsync(grant, cancellationToken: Token)).ID;
        var bytes = 0L;

        var refusal = await Assert.ThrowsAsync<RpcException>(async () =>
        {
            for (; bytes < 8 * MiB; bytes += 4_000)
            {
                await new KV.KVClient(large).PutAsync(new() { Key = SmallDisks.Noise(4_000), Lease = lease }, cancellationToken: Token);
            }
        });

        Assert.Equal(NoSpace, refusal.Status.Detail);
        Assert.InRange(bytes, MiB, 8 * MiB);
        await cluster.Kill(0, Token);
        cluster.Start(0);
        await Eventually.Succeeds(() => new EmbeddedNodes.PartitionClient(small).RevokeAsync(lease), SmallDisks.Unavailable);
    }

    /// <summary>A cached value retains the request that it came in, which is mostly keys here.</summary>
    [Fact]
    public async Task Small_values_of_long_keys_can_be_overwritten_more_often_than_the_memory_would_hold()
    {
        await using var cluster = new ServerCluster(Server, 1) { FlagsOf = static _ => [$"--memory-limit-bytes={MemoryLimit.BytesMin}"] };
        await cluster.StartAll(Token);
        using var channel = cluster.Ports[0].OpenChannel();

        for (var written = 0L; written < MemoryLimit.HeapOf(MemoryLimit.BytesMin); written += KeyBytes * KeysPerTxn)
        {
            await PutAsync(channel, 0);
        }

        await AssertHasAsync(channel, 1);
    }

    [Theory]
    [InlineData(256, "runs no Orleans silo")]
    [InlineData(512, "Orleans grains host the replicas")]
    [Trait("Tier", "Long")]
    public async Task A_member_has_a_silo_only_if_it_can_be_filled_beside_it(long mebibytes, string logged)
    {
        var server = ServerCommand.WithSilo with { Runner = Server.Runner };
        await using var cluster = new ServerCluster(server, 1) { FlagsOf = _ => [$"--memory-limit-bytes={mebibytes * MiB}"] };
        await cluster.StartAll(Token);
        await Eventually.Holds(() => cluster[0].Output.Contains(logged, StringComparison.Ordinal));
        using var channel = cluster.Ports[0].OpenChannel();

        await AssertHasAsync(channel, await FillAsync(channel));
    }

    [Fact]
    public async Task A_member_with_less_memory_stops_the_writes_that_others_accept()
    {
        await using var cluster = new ServerCluster(Server, 3)
        {
            FlagsOf = static member => member == 2 ? [$"--memory-limit-bytes={MemoryLimit.BytesMin}"] : [],
        };
        for (var member = 0; member < cluster.Size; member++)
        {
            cluster.Start(member);
        }

        await Task.WhenAll(Enumerable.Range(0, cluster.Size).Select(member => cluster.Serves(member, Token)));
        using var large = cluster.Ports[0].OpenChannel();
        using var small = cluster.Ports[2].OpenChannel();
        var accepted = await FillAsync(large);
        var alarms = await new Maintenance.MaintenanceClient(large).AlarmAsync(new AlarmRequest(), cancellationToken: Token);
        var status = await new Maintenance.MaintenanceClient(small).StatusAsync(new StatusRequest(), cancellationToken: Token);
        Assert.Equal(status.Header.MemberId, Assert.Single(alarms.Alarms).MemberID);

        await cluster.Kill(2, Token);
        cluster.Start(2);
        await AssertHasAsync(small, accepted);

        await EmptyAsync(small);
        await PutAsync(large, 0);
        await AssertHasAsync(small, 1);
    }

    [Fact]
    public async Task Large_writes_are_refused_before_they_exhaust_the_memory()
    {
        await using var cluster = new ServerCluster(Server, 1) { FlagsOf = static _ => [$"--memory-limit-bytes={MemoryLimit.BytesMin}"] };
        cluster.Start(0);
        await cluster.Serves(0, Token);
        GrpcChannel[] channels = [.. Enumerable.Range(0, 4).Select(_ => cluster.Ports[0].OpenChannel())];
        var value = ByteString.CopyFrom(new byte[MiB]);

        var ends = await Task.WhenAll(Enumerable.Range(0, 200).Select(async number =>
        {
            var put = new PutRequest { Key = ByteString.CopyFromUtf8($"{number}"), Value = value };
            try
            {
                await new KV.KVClient(channels[number % channels.Length]).PutAsync(put, cancellationToken: Token);
                return "accepted";
            }
            catch (RpcException refusal)
            {
                return refusal.Status.Detail;
            }
        }));

        Assert.Equal(["accepted", "etcdserver: too many requests"], ends.Distinct().Order(StringComparer.Ordinal));
        var all = new RangeRequest { Key = ByteString.CopyFromUtf8("\0"), RangeEnd = ByteString.CopyFromUtf8("\0"), CountOnly = true };
        var accepted = await new KV.KVClient(channels[0]).RangeAsync(all, cancellationToken: Token);
        Assert.Equal(ends.Count(static end => end == "accepted"), accepted.Count);
        Array.ForEach(channels, static channel => channel.Dispose());
    }

    /// <summary>Writes until a request is refused, and returns the number of accepted ones.</summary>
    private static async Task<int> FillAsync(GrpcChannel channel)
    {
        var accepted = 0;
        var refusal = await Assert.ThrowsAsync<RpcException>(async () =>
        {
            for (; accepted < 4 * MemoryLimit.BytesMin / (KeyBytes * KeysPerTxn); accepted++)
            {
                await PutAsync(channel, accepted);
            }
        });
        Assert.Equal(NoSpace, refusal.Status.Detail);
        Assert.True(accepted * KeyBytes * KeysPerTxn > MemoryLimit.BytesMin / 8);
        return accepted;
    }

    private static async Task PutAsync(GrpcChannel channel, int number)
    {
        var txn = new TxnRequest();
        for (var i = 0; i < KeysPerTxn; i++)
        {
            var key = string.Create(CultureInfo.InvariantCulture, $"{number:0000}/{i:00}/").PadRight(KeyBytes, 'k');
            txn.Success.Add(new RequestOp
            {
                RequestPut = new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8("value") },
            });
        }

        await new KV.KVClient(channel).TxnAsync(txn, cancellationToken: Token);
    }

    private static async Task AssertHasAsync(GrpcChannel channel, int txns)
    {
        var all = new RangeRequest { Key = ByteString.CopyFromUtf8("\0"), RangeEnd = ByteString.CopyFromUtf8("\0"), CountOnly = true };
        var options = new CallOptions(cancellationToken: Token).WithWaitForReady();
        await Eventually.Holds(
            async () =>
            {
                try
                {
                    Assert.Equal(txns * KeysPerTxn, (await new KV.KVClient(channel).RangeAsync(all, options)).Count);
                    return true;
                }
                catch (RpcException early) when (early.StatusCode == StatusCode.Unavailable)
                {
                    // The call took the connection to the killed process, or the new one is still catching up.
                    return false;
                }
            });
    }

    private static async Task EmptyAsync(GrpcChannel channel)
    {
        var keys = new KV.KVClient(channel);
        var all = new DeleteRangeRequest { Key = ByteString.CopyFromUtf8("\0"), RangeEnd = ByteString.CopyFromUtf8("\0") };
        long revision = 0;
        await RepeatAsync(async () => revision = (await keys.DeleteRangeAsync(all, cancellationToken: Token)).Header.Revision);
        await RepeatAsync(async () =>
        {
            try
            {
                await keys.CompactAsync(new CompactionRequest { Revision = revision, Physical = true }, cancellationToken: Token);
            }
            catch (RpcException compacted) when (compacted.StatusCode == StatusCode.OutOfRange)
            {
                // An earlier attempt was applied.
            }
        });
        await RepeatAsync(async () =>
        {
            var maintenance = new Maintenance.MaintenanceClient(channel);
            foreach (var alarm in (await maintenance.AlarmAsync(new AlarmRequest(), cancellationToken: Token)).Alarms)
            {
                var disarm = new AlarmRequest { Action = AlarmAction.Deactivate, MemberID = alarm.MemberID, Alarm = alarm.Alarm };
                await maintenance.AlarmAsync(disarm, cancellationToken: Token);
            }
        });
    }

    /// <summary>The leader can change, because a member was killed, or applies a large deletion on a busy machine.</summary>
    private static Task RepeatAsync(Func<Task> call) =>
        Eventually.Succeeds(call, WaitOptions.Despite<RpcException>(static change => change.StatusCode == StatusCode.Unavailable));
}
