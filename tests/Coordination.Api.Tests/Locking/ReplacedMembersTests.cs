using Coordination.Client;
using Coordination.EmbeddedNodes;
using Coordination.Recipes;

namespace Coordination.Api.Tests.Locking;

/// <summary>Clients whose configured endpoints are all gone.</summary>
[Trait("Tier", "System")]
public sealed class ReplacedMembersTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_holder_and_a_watcher_outlive_the_replacement_of_all_members()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var (old, url) = (cluster.Names.ToList(), $"{cluster.Nodes.First().ClientUrl}");
        await using var holder = new CoordinationClient(url);
        await using var watcher = new CoordinationClient(url);
        await using var held = await holder.Locks.AcquireAsync("lock", cancellationToken: Cancelled);
        await using var cache = await watcher.OpenCacheAsync(KeyRange.Prefix("written"), Cancelled);

        foreach (var name in old)
        {
            await cluster.JoinAsync($"new-{name}", asked: name);
            await Eventually.Holds(() => Knows(holder, $"new-{name}") && (name != old[0] || Knows(watcher, $"new-{name}")));
            await cluster.RemoveAsync(name, asked: $"new-{name}");
            await cluster.ForgetAsync(name);
            await cluster.UntilLeaderAsync();
        }

        await Eventually.Holds(() => cluster.Nodes.Any(node => node.ClientUrl == holder.Connections.Session.Address));
        await holder.KeyValues.GetAsync("written", cancellationToken: Cancelled);
        await held.PutAsync("written", "by the holder", Cancelled);
        await Eventually.Holds(() => cache.Current.Count == 1);
        Assert.False(held.IsLost);

        bool Knows(CoordinationClient client, string name) =>
            client.Connections.Endpoints.All.Any(endpoint => endpoint.Address == cluster[name].ClientUrl);
    }
}
