using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Services;

public sealed class LeadershipAnnouncementTests(SharedServers servers)
{
    private static readonly ServiceInstance Orders = new() { Service = "orders", Id = "a", Address = "10.0.0.7" };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer]
    public async Task An_announced_leadership_is_in_the_instance_until_it_is_withdrawn(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var registry = new ServiceRegistry(client.Root);
        await using var registration = await registry.RegisterAsync(Orders, cancellationToken: Cancelled);
        await using var leadership = await new Election(client.Root, "elections/orders").CampaignAsync("a", Cancelled);

        await registration.AnnounceLeadershipAsync(leadership, Cancelled);
        await registration.UpdateAsync(_ => Orders with { Election = "elections/orders", Zone = "north" }, Cancelled);
        var stored = await client.KeyValues.GetAsync("services/orders/a", cancellationToken: Cancelled);
        await registration.WithdrawLeadershipAsync(Cancelled);
        var withdrawn = (await registry.FindInstanceAsync("orders", "a", Cancelled))!;

        Assert.Matches(
            $"\"election\":\"elections/orders\",\"leaderToken\":{leadership.FencingToken},\"processToken\":\"[0-9a-f]+\"}}$",
            stored.KeyValue!.Value.ToString());
        Assert.Equal(("elections/orders", null), (withdrawn.Election, withdrawn.LeaderToken));
    }

    [Fact]
    public async Task The_end_of_a_leadership_withdraws_it_and_it_cannot_be_announced_again()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var registry = new ServiceRegistry(client.Root);
        await using var registration = await registry.RegisterAsync(Orders, cancellationToken: Cancelled);
        await using var session = await client.Leases.OpenSessionAsync(TimeSpan.FromMinutes(1), Cancelled);
        var leadership = await new Election(client.Root, "elections/orders").CampaignInSessionAsync(session, "a", Cancelled);
        await registration.AnnounceLeadershipAsync(leadership, Cancelled);
        Assert.Equal(leadership.FencingToken, (await registry.FindInstanceAsync("orders", "a", Cancelled))!.LeaderToken);

        await leadership.DisposeAsync();

        await registry.WatchAsync("orders", cancellationToken: Cancelled).FirstAsync(all => all[0].LeaderToken is null, Cancelled);
        await Assert.ThrowsAsync<LockLostException>(() => registration.AnnounceLeadershipAsync(leadership, Cancelled));
    }
}
