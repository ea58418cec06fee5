using System.Net;
using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Coordination.Server.Cluster;
using Coordination.Server.Hosting;
using Coordination.Silo.Clustering;
using Coordination.Silo.Hosting;
using Coordination.Silo.Partitions;
using Google.Protobuf;
using Orleans;
using Orleans.Runtime;

namespace Coordination.Server.Tests.Cluster;

/// <summary>The silos inside the nodes of a cluster.</summary>
[Collection(ClusterCollection.Name)]
[Trait("Tier", "System")]
public sealed class NodeSiloTests(SharedCluster shared)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_silo_that_was_declared_dead_comes_back_and_its_node_serves_all_the_time()
    {
        await using var cluster = await EmbeddedCluster.StartWithSilosAsync();
        string[] names = [.. cluster.Names];
        await cluster.CreatePartitionAsync();
        var victim = HostOf(cluster, names[2]);
        var before = Assert.IsType<SiloAddress>(victim.Address);
        var turns = cluster[names[2]].Foundation.Silo.Hosting.Keepers!.Find(0)!.Turns;
        IReplicaOwner? grain = null;
        await Eventually.Holds(() => (grain = turns.Owner) is not null);

        await DeclareDeadAsync(cluster[names[0]], before);
        var created = await new PartitionClient(cluster.Channel(names[2])).CreateAsync("later/");
        await cluster.ReplicaAsync(names[2], created.Id);

        using var patience = CancellationTokenSource.CreateLinkedTokenSource(Token);
        patience.CancelAfter(TimeSpan.FromSeconds(120));
        while (victim.StartedCount < 2)
        {
            await PutAsync(cluster, names[2], patience.Token);
        }

        await cluster.UntilAllAnswerAsync(names[2]);
        await cluster.UntilAllAnswerAsync(names[0]);
        var after = Assert.IsType<SiloAddress>(victim.Address);
        Assert.Equal(before.Endpoint, after.Endpoint);
        Assert.True(after.Generation > before.Generation);
        await Eventually.Holds(() => turns.Owner is { } owner && owner != grain);
        Assert.Equal((1, 1), (HostOf(cluster, names[0]).StartedCount, HostOf(cluster, names[1]).StartedCount));
    }

    [Fact]
    public async Task A_cluster_without_silos_answers_about_its_replicas()
    {
        var cluster = await shared.StartedAsync();
        await cluster.UntilAllAnswerAsync(cluster.Names.First());

        Assert.All(cluster.Nodes, static node => Assert.Null(node.Foundation.Silo.Host));
        Assert.All(cluster.Nodes, static node => Assert.True(node.Foundation.Silo.CanCallMembers));
    }

    [Fact]
    public async Task The_grain_of_a_replica_does_what_its_member_would()
    {
        await using var cluster = await EmbeddedCluster.StartWithSilosAsync();
        string[] names = [.. cluster.Names];
        await cluster.CreatePartitionAsync();
        var other = cluster[names[1]].MemberId;
        var replica = cluster[names[0]].Foundation.Silo.GetReplica(new ReplicaAddress(0, other));

        await replica.KeepAsync();
        var report = await replica.GetReportAsync(Token);
        await Assert.ThrowsAsync<PartitionNotHostedException>(
            () => cluster[names[0]].Foundation.Silo.GetReplica(new ReplicaAddress(7, other)).GetReportAsync(Token));

        Assert.Contains(report.Leader, cluster.Nodes.Select(static node => node.MemberId));
        Assert.NotEqual(LeadershipMove.Done, await replica.TransferLeadershipAsync(7, Token));
    }

    [Theory]
    [InlineData("http://localhost:2380", "127.0.0.1:2380")]
    [InlineData("http://10.1.2.3:80", "10.1.2.3:80")]
    [InlineData("http://[::1]:2380", "[::1]:2380")]
    public async Task A_silo_is_where_its_member_advertises(string url, string expected)
    {
        var endPoint = await SiloEndPoint.ResolveAsync(new Uri(url), Token);

        Assert.Equal(expected, endPoint.ToString());
    }

    private static SiloHost HostOf(EmbeddedCluster cluster, string name) =>
        cluster[name].Foundation.Silo.Host ?? throw new InvalidOperationException($"{name} has no silo.");

    private static async Task PutAsync(EmbeddedCluster cluster, string name, CancellationToken cancellationToken) =>
        await new KV.KVClient(cluster.Channel(name)).PutAsync(
            new PutRequest { Key = ByteString.CopyFromUtf8("k") }, cancellationToken: cancellationToken);

    /// <summary>What other silos do when they miss probes.</summary>
    private static async Task DeclareDeadAsync(CoordinatorNode by, SiloAddress silo)
    {
        IMembershipTable table = new MembershipTable(
            new ReplicatedClusterTable(by.Foundation.Store.Default.Metadata), ReplicaAddress.NameOf(by.ClusterId));
        var isWritten = false;
        while (!isWritten)
        {
            var data = await table.ReadAllAsync(Token);
            (var entry, var etag) = data.TryGet(silo)!;
            entry.Status = SiloStatus.Dead;
            isWritten = await table.UpdateRowAsync(entry, etag, data.Version.Next(), Token);
        }
    }
}
