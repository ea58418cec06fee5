using System.Diagnostics;
using Coordination.Silo.Clustering;
using Coordination.Silo.Hosting;
using Coordination.Silo.Partitions;
using Coordination.Silo.Tests.Support;
using Orleans;
using Orleans.Runtime;
using SiloUnavailableException = Coordination.Silo.Hosting.SiloUnavailableException;

namespace Coordination.Silo.Tests.Hosting;

[Collection(SiloCollection.Name)]
public sealed class SiloStopTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Stopping_node_leaves_the_cluster_gracefully()
    {
        await using var cluster = await EmbeddedSilos.StartAsync(Token);
        var leaver = cluster.Nodes[1];
        var address = Assert.IsType<SiloAddress>(leaver.Silo.Address);

        await leaver.Silo.StopAsync();

        Assert.Equal(leaver.Id, leaver.Hosting.GetReport(0).Term);
        IMembershipTable table = new MembershipTable(cluster.Table, ReplicaAddress.NameOf(EmbeddedSilo.ClusterId));
        Assert.Equal(SiloStatus.Dead, (await table.ReadRowAsync(address, Token)).Members[0].Item1.Status);
        Assert.Throws<SiloUnavailableException>(() => leaver.Silo.GetReplica(new ReplicaAddress(0, 1)));
        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => cluster.Nodes[0].AskAsync(2, Token));
        Assert.Contains("0000000000000002", refusal.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stop_takes_no_longer_than_allowed_when_the_table_has_no_quorum()
    {
        await using var cluster = await EmbeddedSilos.StartAsync(Token);
        cluster.Table.HasQuorum = false;

        await AssertStopsInTimeAsync(cluster.Nodes[0]);
    }

    [Fact]
    public async Task A_stop_takes_no_longer_than_allowed_while_the_silo_cannot_start()
    {
        var table = new InMemoryClusterTable { HasQuorum = false };
        await using var node = await EmbeddedSilo.StartAsync(1, table);

        await AssertStopsInTimeAsync(node);

        Assert.Equal(0, node.Silo.StartedCount);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => node.Silo.WaitUntilActiveAsync(Token));
    }

    [Fact]
    public async Task A_silo_waits_for_the_quorum_of_the_table_and_then_starts()
    {
        var table = new InMemoryClusterTable { HasQuorum = false };
        await using var node = await EmbeddedSilo.StartAsync(1, table);
        Assert.Throws<SiloUnavailableException>(() => node.Silo.GetReplica(new ReplicaAddress(0, 1)));

        table.HasQuorum = true;

        await node.Silo.WaitUntilActiveAsync(Token).WaitAsync(EmbeddedSilos.Patience, Token);
        Assert.Equal(1ul, (await node.AskAsync(1, Token)).Term);
    }

    [Fact]
    public async Task Calls_go_on_while_the_table_has_no_quorum()
    {
        await using var cluster = await EmbeddedSilos.StartAsync(Token, EmbeddedSilos.LongCallTimeout);

        cluster.Table.HasQuorum = false;

        // The time is longer than the silos' interval for reading the table, so they have noticed it.
        var watch = Stopwatch.StartNew();
        while (watch.Elapsed < cluster.Nodes[0].Options.TableRefreshPeriod * 2)
        {
            Assert.Equal(2ul, (await cluster.Nodes[0].AskAsync(2, Token)).Term);
        }

        Assert.All(cluster.Nodes, node => Assert.Equal(1, node.Silo.StartedCount));
    }

    private static async Task AssertStopsInTimeAsync(EmbeddedSilo node)
    {
        var watch = Stopwatch.StartNew();

        await node.Silo.StopAsync().WaitAsync(EmbeddedSilos.Patience, Token);


        // A stop can use both timeouts completely. The rest is for a stall of a busy machine.
        var allowed = node.Options.StopTimeout + node.Options.KillTimeout + TimeSpan.FromSeconds(6);
        Assert.True(watch.Elapsed < allowed, $"The stop took {watch.Elapsed}.");
    }
}
