using System.Collections.Concurrent;
using System.Globalization;
using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Maps;
using Coordination.Protocol.Etcd;
using Coordination.StateMachine.Partitions;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using static Coordination.EmbeddedNodes.PartitionClient;

namespace Coordination.Partitioning.Tests.Changes;

/// <summary>Joins in clusters in which only the first partition has a replica on every member.</summary>
[Trait("Tier", "System")]
public sealed class ClusterJoinTests
{
    private const string Counter = "b/c/counter";

    private readonly ConcurrentDictionary<string, long> _watched = [];
    private long _acknowledged;
    private long _unknown;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Clients_of_all_members_count_and_watch_while_two_partitions_are_joined_and_nothing_is_lost()
    {
        await using var cluster = await EmbeddedCluster.StartSteadyAsync(members: 4);
        var client = new PartitionClient(cluster.Channel("n1"));
        await client.CreateAsync("b/", 2);
        await client.CreateAsync("b/c/", 2);
        var lease = await client.GrantAsync(1000);
        await client.PutAsync("b/c/lock", lease: lease);
        await client.PutAsync(Counter, "0");
        for (var i = 0; i < 2; i++)
        {
            await client.PutAsync($"b/c/large/{i}", new string('v', 1 << 20));
        }

        var before = await ReadOthersAsync(client);
        var first = (await client.RangeAsync(Counter)).Header.Revision + 1;
        using var enough = new CancellationTokenSource();
        Task[] counting = [.. cluster.Names.Select(name => CountAsync(new KV.KVClient(cluster.Channel(name)), enough.Token))];
        Task[] watching = [.. cluster.Names.Select(name => WatchAsync(cluster, name, first))];
        foreach (var partition in (uint[])[2, 1])
        {
            await AwaitCountsAsync(counting);
            await SlowChange.JoinAsync(client, partition);
        }

        await AwaitCountsAsync(counting);
        await enough.CancelAsync();
        await Task.WhenAll(counting);

        var total = CountOf((await client.RangeAsync(Counter)).Kvs[0]);
        Assert.InRange(total, _acknowledged, _acknowledged + _unknown);
        await Eventually.Holds(
            () => watching.Any(static task => task.IsCompleted) || cluster.Names.All(name => _watched.GetValueOrDefault(name) >= total));
        Assert.All(watching, static task => Assert.Null(task.Exception));
        foreach (var name in cluster.Names)
        {
            Assert.Equal(before, await ReadOthersAsync(new(cluster.Channel(name))));
        }

        await Eventually.Holds(() => cluster.Nodes.All(static node => node.Foundation.Store.Partitions.Count == 1));
        await client.RevokeAsync(lease);
        Assert.Equal(0, (await client.RangeAsync("b/c/lock")).Count);
    }

    [Fact]
    public async Task The_last_replica_of_a_retired_partition_finishes_the_join()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var created = await new PartitionClient(cluster.Channel("n1")).CreateAsync("b/", 2);
        (var last, var lost) = (created.Replicas[0].MemberName, created.Replicas[1].MemberName);
        var client = new PartitionClient(cluster.Channel(last));
        await client.PutAsync("b/1");
        foreach (var name in (string[])[last, lost])
        {
            await cluster[name].Services.GetRequiredService<PartitionMover>().DisposeAsync();
        }

        var replica = await cluster.ReplicaAsync(last, 1);
        await Eventually.Holds(async () =>
        {
            await replica.ProposeAsync(new RetireWithKeysCommand(PartitionJoin.BytesMax));
            return replica.View.Ownership.Phase == PartitionPhase.Retired;
        });
        var editor = cluster[last].Services.GetRequiredService<PartitionMapEditor>();
        Assert.True(await editor.ReplaceAsync(1, static entry => entry with { Stage = PartitionStage.Joining, KeepsKeys = true }));
        await cluster.StopAsync(lost);
        await cluster.StopAsync(last);
        await cluster.StartAsync(last);

        await Eventually.Holds(() => cluster[last].Foundation.Partitions.Current.Find(1) is null);
        client = new PartitionClient(cluster.Channel(last));
        await cluster.UntilLeaderAsync();
        Assert.Equal("b/1", await client.KeysAsync("b/", "b0"));
    }

    private static long CountOf(KeyValue counter) => long.Parse(counter.Value.ToStringUtf8(), CultureInfo.InvariantCulture);

    private static async Task<KeyValue[]> ReadOthersAsync(PartitionClient client) =>
        [.. (await client.RangeAsync("b/c/l", "b/c/m")).Kvs];

    /// <summary>Each count must arrive once and in order, unless the server reports that history is gone. Ends with the cluster.</summary>
    private async Task WatchAsync(EmbeddedCluster cluster, string name, long from)
    {
        var client = new PartitionClient(cluster.Channel(name));
        using var watcher = new WatchCaller(cluster.Channel(name));
        await watcher.SendAsync(Counter, from: from);
        for (var count = 0L; ; _watched[name] = count)
        {
            var response = await watcher.NextAsync();
            if (response.Canceled)
            {
                Assert.True(response.CompactRevision > 0, $"{response}");
                var read = await client.RangeAsync(Counter);
                count = CountOf(read.Kvs[0]);
                await watcher.SendAsync(Counter, from: read.Header.Revision + 1);
            }

            foreach (var change in response.Events)
            {
                count++;
                Assert.Equal(count, CountOf(change.Kv));
            }
        }
    }

    private Task AwaitCountsAsync(Task[] counting)
    {
        var wanted = Interlocked.Read(ref _acknowledged) + 10;
        return Eventually.Holds(() => Interlocked.Read(ref _acknowledged) >= wanted || counting.Any(task => task.IsCompleted));
    }

    /// <summary>Adds one on the condition that the counter has the revision that was read.</summary>
    private async Task CountAsync(KV.KVClient keys, CancellationToken enough)
    {
        var key = ByteString.CopyFromUtf8(Counter);
        var seen = new RangeResponse { Header = new(), Kvs = { new KeyValue() } };
        while (!enough.IsCancellationRequested)
        {
            try
            {
                var read = await keys.RangeAsync(new RangeRequest { Key = key }, cancellationToken: Token);
                var counter = Assert.Single(read.Kvs);
                Assert.True(read.Header.Revision >= seen.Header.Revision && counter.ModRevision >= seen.Kvs[0].ModRevision);
                seen = read;
                var next = ByteString.CopyFromUtf8((CountOf(counter) + 1).ToString(CultureInfo.InvariantCulture));
                var request = new TxnRequest
                {
                    Compare = { new Compare { Key = key, Target = Compare.Types.CompareTarget.Mod, ModRevision = counter.ModRevision } },
                    Success = { new RequestOp { RequestPut = new PutRequest { Key = key, Value = next } } },
                };
                if ((await keys.TxnAsync(request, cancellationToken: Token)).Succeeded)
                {
                    Interlocked.Increment(ref _acknowledged);
                }
            }
            catch (RpcException busy) when (busy.StatusCode == StatusCode.Unavailable)
            {
                Interlocked.Increment(ref _unknown);
            }
        }
    }
}
