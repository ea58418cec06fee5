using System.Globalization;
using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Members;
using Coordination.Protocol.Etcd;

namespace Coordination.Server.Tests.Cluster;

/// <summary>Tests that the term in responses does not decrease.</summary>
[Trait("Tier", "System")]
public sealed class ClientTermTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task All_responses_have_one_term_while_partitions_change()
    {
        await using var cluster = await EmbeddedCluster.StartSteadyAsync(configure: static options => options with { HasV2 = true });
        var client = new PartitionClient(cluster.Channel("n1"));
        await MoveLeaderAsync(cluster, partition: 0, times: 3);
        var term = (await client.PutAsync("app/a")).Header.RaftTerm;

        // Two members have no replica, and forward the requests.
        var created = await client.CreateAsync("app/", replicas: 1);
        Assert.Equal(term, await ReadTermAsync(cluster));
        await client.JoinAsync(created.Id);
        Assert.Equal(term, await ReadTermAsync(cluster));
    }

    [Fact]
    public async Task Upgrade_continues_above_the_terms_of_partitions()
    {
        await using var cluster = await EmbeddedCluster.StartSteadyAsync(configure: static options => options with { HasV2 = true });
        var client = new PartitionClient(cluster.Channel("n1"));
        var partition = (await cluster.CreatePartitionAsync()).Id;
        await MoveLeaderAsync(cluster, partition, times: 5);
        var home = cluster["n1"].Foundation.Store.Default;
        await home.Metadata.TryWriteAsync([MemberRows.WriteFeatures(cluster["n3"].MemberId, 9)]);
        var before = (await client.PutAsync("app/a")).Header.RaftTerm;
        Assert.InRange(before, home.Term + 1, 100UL);

        await cluster.StopAsync("n3");
        await cluster.StartAsync("n3");

        await cluster.UntilLeaderAsync(partition);
        Assert.InRange(await ReadTermAsync(cluster), before, (ulong)int.MaxValue);
    }

    private static async Task MoveLeaderAsync(EmbeddedCluster cluster, uint partition, int times)
    {
        for (var move = 0; move < times; move++)
        {
            await new PartitionClient(cluster.Channel("n1")).MoveLeaderAsync(partition, cluster[move % 2 == 0 ? "n2" : "n1"].MemberId);
        }

        await cluster.UntilLeaderAsync(partition);
    }

    /// <summary>Returns the term that all kinds of responses have on all members.</summary>
    private static async Task<ulong> ReadTermAsync(EmbeddedCluster cluster)
    {
        HashSet<ulong> terms = [];
        using var http = new HttpClient();
        foreach (var name in cluster.Names)
        {
            var channel = cluster.Channel(name);
            var client = new PartitionClient(channel);
            var lease = await new Lease.LeaseClient(channel).LeaseGrantAsync(new LeaseGrantRequest { TTL = 600 }, cancellationToken: Token);
            var status = await new Maintenance.MaintenanceClient(channel).StatusAsync(new StatusRequest(), cancellationToken: Token);
            using var v2 = await http.GetAsync(new Uri(cluster[name].ClientUrl, "/v2/keys/"), Token);
            using var watch = new WatchCaller(channel);
            ResponseHeader[] headers =
            [
                lease.Header, status.Header, (await watch.CreateAsync("app/a")).Header, (await client.PutAsync("app/a")).Header,
                (await watch.NextAsync()).Header, (await client.TxnAsync(PartitionClient.Put("app/b"))).Header,
                (await client.RangeAsync("app/a")).Header, (await client.RangeAsync("a", "z")).Header,
            ];
            terms.UnionWith(headers.Select(static header => header.RaftTerm));
            terms.UnionWith([status.RaftTerm, ulong.Parse(v2.Headers.GetValues("X-Raft-Term").Single(), CultureInfo.InvariantCulture)]);
        }

        return Assert.Single(terms);
    }
}
