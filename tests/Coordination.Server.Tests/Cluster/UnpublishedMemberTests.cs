using System.Net;
using System.Net.Sockets;
using Coordination.EmbeddedNodes;

namespace Coordination.Server.Tests.Cluster;

/// <summary>
/// A member votes and acknowledges entries before it publishes its client URLs. Here its first start ends between both, because its client
/// port is taken, and then it loses its data.
/// </summary>
[Collection(ClusterCollection.Name)]
[Trait("Tier", "System")]
public sealed class UnpublishedMemberTests : IDisposable
{
    private readonly TcpListener _taken = new(IPAddress.Loopback, 0);

    public UnpublishedMemberTests() => _taken.Start();

    public void Dispose() => _taken.Dispose();

    [Fact]
    public async Task An_initial_member_that_has_voted_does_not_come_back_empty()
    {
        await using var cluster = EmbeddedCluster.NotStarted();
        cluster.Configure = options => options.Name == "n2" ? OnTakenPort(options) : options;

        // Without n3, the first read of n2 needs the votes and the logs of n1 and n2.
        var first = cluster.StartAsync("n1");
        await AssertCannotListenAsync(cluster.StartAsync("n2"));
        await Task.WhenAll(first, cluster.StartAsync("n3"));

        await AssertRefusedWithoutDataAsync(cluster, "n2", InitialClusterState.New);
    }

    [Fact]
    public async Task A_vote_is_remembered_after_all_other_members_have_restarted()
    {
        await using var cluster = EmbeddedCluster.NotStarted();
        cluster.Configure = options => options.Name == "n2" ? OnTakenPort(options) : options;
        var first = cluster.StartAsync("n1");
        await AssertCannotListenAsync(cluster.StartAsync("n2"));
        await Task.WhenAll(first, cluster.StartAsync("n3"));

        await cluster.StopAsync("n1");
        await cluster.StopAsync("n3");
        await Task.WhenAll(cluster.StartAsync("n1"), cluster.StartAsync("n3"));

        await AssertRefusedWithoutDataAsync(cluster, "n2", InitialClusterState.New);
    }

    [Fact]
    public async Task A_member_that_cannot_store_votes_still_follows_members_that_have_published_their_urls()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        await new PartitionClient(cluster.Channel("n3")).KeysAsync("a", "b");
        await cluster.StopAsync("n3");
        var folder = Path.Combine(cluster.GetDataDirectory("n3"), "participants");
        Directory.Delete(folder, recursive: true);
        await File.WriteAllTextAsync(folder, "not a folder", TestContext.Current.CancellationToken);

        await cluster.StartAsync("n3");

        Assert.Equal(2, (await new PartitionClient(cluster.Channel("n3")).PutAsync("a")).Header.Revision);
    }

    [Fact]
    public async Task An_added_member_that_has_acknowledged_entries_does_not_come_back_empty()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        cluster.Configure = OnTakenPort;
        await AssertCannotListenAsync(cluster.JoinAsync("n4", asked: "n1"));

        await AssertRefusedWithoutDataAsync(cluster, "n4", InitialClusterState.Existing);
    }

    private static async Task AssertCannotListenAsync(Task start) => Assert.StartsWith(
        "The node cannot listen", (await Assert.ThrowsAsync<NodeStartException>(() => start)).Message, StringComparison.Ordinal);

    private static async Task AssertRefusedWithoutDataAsync(EmbeddedCluster cluster, string name, InitialClusterState state)
    {
        cluster.LoseData(name);
        cluster.Configure = options => options with { InitialClusterState = state };

        var refusal = await Assert.ThrowsAsync<NodeStartException>(() => cluster.StartAsync(name));

        Assert.Contains("has run before, and its data directory is empty now", refusal.Message, StringComparison.Ordinal);
    }

    private NodeOptions OnTakenPort(NodeOptions options) => options with { ListenClientUrls = [new Uri($"http://{_taken.LocalEndpoint}")] };
}
