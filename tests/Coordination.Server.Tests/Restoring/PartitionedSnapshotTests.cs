using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Coordination.Snapshots;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Server.Tests.Restoring;

/// <summary>Snapshots of a cluster in which no member has a replica of each partition.</summary>
[Trait("Tier", "System")]
public sealed class PartitionedSnapshotTests : IDisposable
{
    private const int Keys = 300;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("partitioned-snapshot-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Every_member_gives_a_whole_snapshot()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 4);
        var client = new PartitionClient(cluster.Channel("n1"));
        string[] prefixes = ["b/", "c/", "d/", "d/inner/", "e/"];
        foreach (var prefix in prefixes)
        {
            await client.CreateAsync(prefix, 3);
        }

        foreach (var prefix in prefixes.Append("a/"))
        {
            // More than fit into a message between members, and of different sizes.
            await Task.WhenAll(Enumerable.Range(0, Keys).Select(i => client.PutAsync($"{prefix}{i:d4}", new string('v', i * i / 20))));
        }

        var expected = await ReadAsync(client);
        Assert.Equal((prefixes.Length + 1) * Keys, expected.Length);
        foreach (var name in cluster.Names)
        {
            var file = await SaveAsync(cluster.Channel(name), name);
            Assert.Equal(expected, await RestoreAsync(file, name));
        }

        // An earlier release sends a few keys at a time.
        ulong[] members = [.. cluster.Nodes.Select(static node => node.MemberId)];
        await Release.PublishAsync(cluster["n1"], features: 5, members);
        await Eventually.Holds(() => cluster.Nodes.All(node => members.All(member => !node.Foundation.Members.CanLimitParts(member))));
        Assert.Equal(expected, await RestoreAsync(await SaveAsync(cluster.Channel("n4"), "mixed"), "mixed"));
    }

    [Fact]
    public async Task Snapshot_has_the_keys_that_move_at_the_same_time()
    {
        await using var node = await SingleNode.StartAsync();
        for (var i = 0; i < 50; i++)
        {
            await node.Client.TxnAsync([.. Enumerable.Range(i * 100, 100).Select(static key => PartitionClient.Put($"b/{key:d5}"))]);
        }

        using var channel = GrpcChannel.ForAddress(node.Node.ClientUrl);
        Task creating = node.Client.CreateAsync("b/");
        await Moment.CatchAsync(() => node.Node.Foundation.Partitions.Current.All.Count == 2, Token);
        var file = await SaveAsync(channel, "moving");
        await creating;

        Assert.Equal(5000, (await RestoreAsync(file, "moving")).Length);
    }

    [Fact]
    public async Task Snapshot_during_a_join_has_all_keys_and_the_restored_cluster_can_join_again()
    {
        await using var node = await SingleNode.StartAsync();
        await node.Client.PutAsync("b/0", "old");
        await node.Client.CreateAsync("b/");
        await node.Client.PutAsync("a", "own");
        await node.Client.PutAsync("b/1", "new");
        string[] expected = ["a=own", "b/0=old", "b/1=new"];

        using var channel = GrpcChannel.ForAddress(node.Node.ClientUrl);
        Task joining = node.Client.JoinAsync(1);
        await Moment.CatchAsync(
            () => joining.IsCompleted || node.Node.Foundation.Partitions.Current.Find(1) is null or { KeepsKeys: true }, Token);
        var file = await SaveAsync(channel, "joining");
        await joining;
        var before = (await node.Client.RangeAsync("\0", "\0")).Kvs;

        var directory = Path.Combine(_folder.FullName, "joined");
        ClusterRestore.Run(RestoreRequests.ForSingleNode(file, directory));
        await using var restored = await CoordinatorNode.StartEmbeddedAsync(
            embedded => embedded with { DataDirectory = directory }, cancellationToken: Token);
        using var other = GrpcChannel.ForAddress(restored.ClientUrl);
        var client = new PartitionClient(other);
        await client.JoinAsync((await client.CreateAsync("a")).Id);
        Assert.Equal(before, (await client.RangeAsync("\0", "\0")).Kvs);
        Assert.Equal(expected, await RestoreAsync(await SaveAsync(other, "again"), "again"));
    }

    [Fact]
    public async Task Snapshot_without_all_keys_is_refused_before_it_begins()
    {
        var clock = new NodeClock();
        await using var cluster = await EmbeddedCluster.StartAsync(clock);
        var created = await new PartitionClient(cluster.Channel("n1")).CreateAsync("b/", 1);
        var absent = created.Replicas[0].MemberName;
        await cluster.StopAsync(absent);

        var channel = cluster.Channel(cluster.Names.First(name => name != absent));
        using var call = new Maintenance.MaintenanceClient(channel).Snapshot(new SnapshotRequest(), cancellationToken: Token);
        var first = call.ResponseStream.MoveNext(Token);
        await clock.HurryAsync(cluster, async () =>
        {
            // The leader hears from its follower at each tick, so that time passes without an election.
            await cluster.UntilLeaderAsync();
            return first.IsCompleted;
        });
        var refusal = await Assert.ThrowsAsync<RpcException>(() => first);

        Assert.Equal(
            "coordination: no replica of partition 1 responds, so the snapshot would lack its keys; start a member that has one",
            refusal.Status.Detail);

        // Without any replica, the partition can be dropped.
        var client = new PartitionClient(channel);
        await client.DropAsync(1, force: true);
        await client.PutAsync("b/1", "new");
        Assert.Equal(["b/1=new"], await RestoreAsync(await SaveAsync(channel, "dropped"), "dropped"));
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static async Task<string[]> ReadAsync(PartitionClient client) =>
        [.. (await client.RangeAsync("\0", "\0")).Kvs.Select(static kv => $"{kv.Key.ToStringUtf8()}={kv.Value.ToStringUtf8()}")];

    private async Task<string> SaveAsync(GrpcChannel channel, string name)
    {
        var path = Path.Combine(_folder.FullName, name + ".db");
        using var call = new Maintenance.MaintenanceClient(channel).Snapshot(new SnapshotRequest(), cancellationToken: Token);
        await using var file = File.Create(path);
        while (await call.ResponseStream.MoveNext(Token))
        {
            await file.WriteAsync(call.ResponseStream.Current.Blob.Memory, Token);
        }

        return path;
    }

    private async Task<string[]> RestoreAsync(string file, string name)
    {
        var options = NodeOptions.Default with { DataDirectory = Path.Combine(_folder.FullName, name) };
        ClusterRestore.Run(RestoreRequests.ForSingleNode(file, options.DataDirectory));
        await using var restored = await CoordinatorNode.StartEmbeddedAsync(
            embedded => embedded with { DataDirectory = options.DataDirectory }, cancellationToken: Token);
        using var channel = GrpcChannel.ForAddress(restored.ClientUrl);
        return await ReadAsync(new PartitionClient(channel));
    }
}
