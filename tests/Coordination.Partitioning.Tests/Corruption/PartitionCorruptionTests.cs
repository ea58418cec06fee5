using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Corruption;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.Replication;
using Coordination.Server;
using Coordination.StateMachine.Commands;
using Coordination.Storage.State;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Partition = Coordination.Protocol.V1.Partition;

namespace Coordination.Partitioning.Tests.Corruption;

/// <summary>Tests the comparison of the members' data in partitions other than 0.</summary>
[Trait("Tier", "System")]
public sealed class PartitionCorruptionTests
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Damaged_replica_of_a_partition_is_found_and_moves_of_keys_and_replicas_raise_no_alarm()
    {
        using var logs = new CapturedLogs();
        using var loggers = LoggerFactory.Create(builder => builder.AddProvider(logs));
        await using var cluster = EmbeddedCluster.NotStarted();
        cluster.IsSteady = true;
        cluster.Loggers = loggers;
        cluster.Configure = static options => options with
        {
            CorruptCheckInterval = Interval,
            CompactHashCheckInterval = Interval,
        };
        await Task.WhenAll(cluster.Names.Select(cluster.StartAsync));
        var client = new PartitionClient(cluster.Channel("n1"));
        await WriteDuringChecksAsync(cluster, client);
        Assert.Empty(await ReadAlarmsAsync(cluster));

        var damaged = cluster["n3"].MemberId;
        var url = cluster["n3"].ClientUrl;
        await (await cluster.ReplicaAsync("n3", 1)).ReadAsync();
        await cluster.StopAsync("n3");
        using (var stores = SharedStateStores.Open(
            Path.Combine(cluster.GetDataDirectory("n3"), "state", "shared"), new StateStoreOptions()))
        {
            using var store = stores.Open(1);
            StoreDamage.ChangeLastValue(store);
        }

        cluster.Configure = static options => options with { InitialCorruptCheck = true };
        var refusal = await Assert.ThrowsAsync<NodeStartException>(() => cluster.StartAsync("n3"));
        Assert.StartsWith(
            "The data of this member differ from the data of other members: in partition 1 at revision ", refusal.Message,
            StringComparison.Ordinal);

        // With another URL, it could not publish it and so not start, because the alarm blocks this write.
        cluster.Configure = options => options with { ListenClientUrls = [url], AdvertiseClientUrls = [url] };
        await cluster.StartAsync("n3");
        await Eventually.Holds(async () => (await ReadAlarmsAsync(cluster)).Count > 0);
        Assert.Equal([new AlarmMember { MemberID = damaged, Alarm = AlarmType.Corrupt }], await ReadAlarmsAsync(cluster));
        await Eventually.Holds(() => logs.Warnings.Any(line => line.StartsWith(
            $"Critical: partition 1: the data of member {damaged:x} ('n3') differ", StringComparison.Ordinal)));
        foreach (var key in (string[])["a/1", "other"])
        {
            var corrupt = await Assert.ThrowsAsync<RpcException>(() => client.PutAsync(key));
            Assert.Equal("etcdserver: corrupt cluster", corrupt.Status.Detail);
        }
    }

    [Fact]
    public async Task Data_that_have_not_changed_are_not_hashed_again()
    {
        await using var node = await SingleNode.StartAsync();
        var id = (await node.Client.CreateAsync("a/")).Id;
        var partition = node.Node.Services.GetRequiredService<PartitionStores>().FindLocal(id)!;
        var request = new HashKVRequest();
        await Eventually.Holds(async () => ReferenceEquals(await partition.HashAsync(request), await partition.HashAsync(request)));
        var known = await partition.HashAsync(request);
        Assert.Same(known, await partition.HashAsync(new HashKVRequest { Revision = known.HashRevision }));

        await node.Client.PutAsync("a/1");

        var changed = await partition.HashAsync(request);
        Assert.NotEqual((known.Hash, known.HashRevision), (changed.Hash, changed.HashRevision));
        Assert.Equal(known.Hash, (await partition.HashAsync(new HashKVRequest { Revision = known.HashRevision })).Hash);
    }

    /// <summary>
    /// Writes to partitions and compacts them while they are created, moved and dropped, and until several checks have compared all
    /// members.
    /// </summary>
    private static async Task WriteDuringChecksAsync(EmbeddedCluster cluster, PartitionClient client)
    {
        var puts = 0;
        var moving = MoveAsync(cluster, client);
        while (!moving.IsCompleted)
        {
            try
            {
                await PutAndCompactAsync(cluster, client, puts++);
            }
            catch (RpcException unknown) when (unknown.StatusCode == StatusCode.Unavailable)
            {
                // A replica can leave before it has answered a forwarded write. After the moves, all writes must succeed.
            }
        }

        await moving;
        var expected = CountChecks(cluster) + 10;
        while (CountChecks(cluster) < expected)
        {
            await PutAndCompactAsync(cluster, client, puts++);
        }
    }

    private static async Task MoveAsync(EmbeddedCluster cluster, PartitionClient client)
    {
        await client.CreateAsync("a/");
        var moved = await client.CreateAsync("b/", 2);
        ulong[] members = [.. moved.Replicas.Select(static replica => replica.MemberId)];
        var free = cluster.Nodes.Select(static node => node.MemberId).Except(members).Single();
        await SlowChange.BeginAsync(() => client.MoveReplicaAsync(moved.Id, members[0], free));
        var left = cluster.Nodes.Single(node => node.MemberId == members[0]);
        await Eventually.Holds(() => left.Foundation.Store.Find(moved.Id) is null);
        await SlowChange.DropAsync(client, (await client.CreateAsync("c/")).Id);
    }

    private static async Task PutAndCompactAsync(EmbeddedCluster cluster, PartitionClient client, int number)
    {
        var folder = (number % 3) switch { 0 => "a/", 1 => "b/", _ => string.Empty };
        await client.PutAsync($"{folder}{number % 20}", $"v{number}");
        if (number % 30 == 29)
        {
            foreach (var leader in cluster.Nodes.SelectMany(static node => node.Foundation.Store.Partitions)
                .Where(static replica => replica.IsLeader))
            {
                await leader.ProposeAsync(new CompactCommand(leader.View.Revision - 5));
            }
        }
    }

    private static long CountChecks(EmbeddedCluster cluster) =>
        cluster.Nodes.Sum(static node => node.Services.GetRequiredService<CorruptionChecks>().CompletedCount);

    private static async Task<IReadOnlyList<AlarmMember>> ReadAlarmsAsync(EmbeddedCluster cluster) =>
        (await new Maintenance.MaintenanceClient(cluster.Channel("n1")).AlarmAsync(new AlarmRequest(), cancellationToken: Token)).Alarms;
}
