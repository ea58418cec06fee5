using Coordination.EmbeddedNodes;
using Coordination.Processes;
using Coordination.Protocol.Etcd;

namespace Coordination.Server.Tests.Cluster;

/// <summary>The member n3 returns after it has missed a membership change. Only the changed member can send it the change.</summary>
[Collection(ClusterCollection.Name)]
[Trait("Tier", "System")]
public sealed class MissedChangeTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_member_elects_one_that_was_added_while_it_was_down()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        await cluster.StopAsync("n3");
        await cluster.UntilLeaderAsync();
        await cluster.JoinAsync("n4", asked: "n1");
        await Eventually.Holds(() => cluster["n4"].Foundation.Store.Default.GetMembers() is { IsCommitted: true, Voters.Count: 4 });
        var removal = Record.ExceptionAsync(() => cluster.RemoveAsync("n2", asked: "n4"));
        await Eventually.Holds(() =>
            cluster["n4"].Foundation.Store.Default.GetMembers() is { IsCommitted: true, IsJoint: false, Voters.Count: 3 });
        await removal;
        await cluster.StopAsync("n2");
        await cluster.StopAsync("n1");

        await AssertCatchesUpAsync(cluster);
    }

    [Fact]
    public async Task A_member_elects_one_that_has_moved_while_it_was_down()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        await cluster.StopAsync("n3");
        await cluster.UntilLeaderAsync();
        var url = new Uri($"http://127.0.0.1:{ReservedPorts.Next()}");
        var update = new MemberUpdateRequest { ID = cluster["n1"].MemberId, PeerURLs = { url.OriginalString } };
        await new Protocol.Etcd.Cluster.ClusterClient(cluster.Channel("n1")).MemberUpdateAsync(update, cancellationToken: Token);
        await cluster.StopAsync("n1");
        cluster.Configure = options => options.Name == "n1" ? options with { ListenPeerUrls = [url] } : options;
        await cluster.StartAsync("n1");
        await cluster.StopAsync("n2");

        await AssertCatchesUpAsync(cluster);
    }

    /// <summary>A start ends with a linearizable read.</summary>
    private static async Task AssertCatchesUpAsync(EmbeddedCluster cluster)
    {
        var start = cluster.StartAsync("n3");
        await Eventually.Holds(() => start.IsCompleted);
        await start;

        Assert.Single(cluster.Nodes.Select(static node => string.Join(
            ' ', node.Foundation.Members.All.Select(static member => $"{member.Id}={member.PeerUrls[0]}"))).Distinct());
    }
}
