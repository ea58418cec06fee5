using Coordination.EmbeddedNodes;
using Microsoft.Extensions.Logging;

namespace Coordination.Server.Tests.Cluster;

/// <summary>A new member starts while the only member that runs has missed its addition, and has no leader to learn it from.</summary>
[Collection(ClusterCollection.Name)]
[Trait("Tier", "System")]
public sealed class OutdatedListTests
{
    [Theory, InlineData(false), InlineData(true)]
    public async Task A_new_member_waits_for_the_current_list(bool replacesOneAtItsUrl)
    {
        using var logs = new CapturedLogs();
        using var loggers = new LoggerFactory([logs]);
        await using var cluster = await EmbeddedCluster.StartAsync(members: replacesOneAtItsUrl ? 4 : 3);
        await Eventually.Holds(() => cluster["n3"].Foundation.Members.All.All(static member => member.HasStarted));
        await cluster.StopAsync("n3");
        await cluster.UntilLeaderAsync();
        if (replacesOneAtItsUrl)
        {
            await cluster.RemoveAsync("n4", asked: "n1");
            await cluster["n4"].Failed;
            await cluster.StopAsync("n4");
            cluster.LoseData("n4");
            await cluster.UntilLeaderAsync();
        }

        var id = await cluster.AddAsync("n4", asked: "n1");
        await cluster.StopAsync("n1");
        await cluster.StopAsync("n2");
        var lagging = cluster.StartAsync("n3");
        using var http = new HttpClient();
        await Eventually.Holds(
            async () => await http.GetStringAsync(new Uri(cluster.PeerUrl("n3"), "members"), TestContext.Current.CancellationToken) != "",
            options: WaitOptions.Despite<HttpRequestException>());

        cluster.Loggers = loggers;
        var added = cluster.StartAddedAsync("n4");
        await Eventually.Holds(
            () => added.IsCompleted || logs.Warnings.Any(static line => line.Contains("may be outdated", StringComparison.Ordinal)));
        await Task.WhenAll(cluster.StartAsync("n1"), cluster.StartAsync("n2"), lagging, added);

        Assert.Equal(id, cluster["n4"].MemberId);
    }
}
