using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Keeping;

/// <summary>Registrations and memberships whose writes are delayed, lost or refused.</summary>
public sealed class KeptKeyTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer]
    public async Task A_deregistered_leader_registers_again(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var registry = new ServiceRegistry(client.Root);
        await using var registration = await registry.RegisterAsync(
            new ServiceInstance { Service = "pay", Id = "a", Address = "a" }, cancellationToken: Cancelled);
        await using var leadership = await new Election(client.Root, "elections/pay").CampaignAsync("a", Cancelled);
        await registration.AnnounceLeadershipAsync(leadership, Cancelled);

        for (var round = 0; round < 2; round++)
        {
            Assert.True(await registry.DeregisterAsync("pay", "a", Cancelled));

            await Eventually.Holds(async () => (await registry.FindLeaderAsync("pay", Cancelled))?.LeaderToken == leadership.FencingToken);
        }
    }

    [Theory, EveryServer]
    public async Task A_write_that_arrives_late_does_not_undo_the_next(ServerKind kind)
    {
        using var road = new Road();
        await using var client = servers.Connect(kind, road);
        var group = new MemberGroup(client.Root, "group");
        await using var member = await group.JoinAsync("a", "joined", cancellationToken: Cancelled);
        var late = road.Hold("group/a");
        var describing = member.UpdateAsync("first", Cancelled);
        await late.Sent;
        late.Break();
        await describing;
        await member.UpdateAsync("second", Cancelled);

        // As after a pause of the server that received it.
        await late.Arrive();

        Assert.Equal("second", Assert.Single(await group.GetMembersAsync(Cancelled)).Description);
    }

    [Theory, EveryServer]
    public async Task A_write_whose_response_is_lost_is_applied_once(ServerKind kind)
    {
        using var road = new Road();
        await using var client = servers.Connect(kind, road);
        var group = new MemberGroup(client.Root, "group");
        await using var member = await group.JoinAsync("a", "joined", cancellationToken: Cancelled);
        var lost = road.Hold("group/a");
        var describing = member.UpdateAsync("first", Cancelled);
        await lost.Arrive();
        lost.Break();
        await describing;

        Assert.Equal(2, (await client.KeyValues.GetAsync("group/a", cancellationToken: Cancelled)).KeyValue!.Version);
    }

    [Theory, EveryServer]
    [Trait("Tier", "System")]
    public async Task A_refused_write_leaves_no_lease(ServerKind kind)
    {
        // An unusual time to live identifies the leases of this test.
        var life = ClientClock.TimeToLive + TimeSpan.FromSeconds(1);
        var clock = new ClientClock();
        await using var client = servers.Connect(kind, clock);
        var member = await new MemberGroup(client.Root, "group").JoinAsync("a", "", life, Cancelled);
        var first = Assert.Single(await FindLeases(client, life));
        await client.Leases.RevokeAsync(first, Cancelled);

        // The server refuses the write because of its size, first with the revoked lease and then with new ones.
        Value tooLarge = new byte[4 * 1024 * 1024];
        await Assert.ThrowsAsync<RequestRefusedException>(() => member.UpdateAsync(tooLarge, Cancelled));
        clock.SkipToRenewal();
        for (var refusalsOfOthers = 0; refusalsOfOthers < 3;)
        {
            await Assert.ThrowsAsync<RequestRefusedException>(() => member.UpdateAsync(tooLarge, Cancelled));
            refusalsOfOthers += (await FindLeases(client, life)).Count > 0 ? 1 : 0;
        }

        await member.DisposeAsync();

        Assert.Empty(await FindLeases(client, life));
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_write_after_the_disposal_of_the_client_throws(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        await using var member = await new MemberGroup(client.Root, "group").JoinAsync("a", "", cancellationToken: Cancelled);

        await client.DisposeAsync();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => member.UpdateAsync("b", Cancelled));
    }

    [Theory, EveryServer]
    public async Task A_write_during_the_disposal_throws(ServerKind kind)
    {
        using var road = new Road();
        await using var client = servers.Connect(kind, road);
        var member = await new MemberGroup(client.Root, "group").JoinAsync("a", "", cancellationToken: Cancelled);
        var write = road.Hold("group/a");
        var describing = member.UpdateAsync("b", Cancelled);
        await write.Sent;

        await member.DisposeAsync();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => describing);
    }

    private static async Task<IReadOnlyList<LeaseId>> FindLeases(CoordinationClient client, TimeSpan life)
    {
        List<LeaseId> found = [];
        foreach (var lease in await client.Leases.ListAsync(Cancelled))
        {
            if ((await client.Leases.FindAsync(lease, Cancelled))?.TimeToLive == life)
            {
                found.Add(lease);
            }
        }

        return found;
    }
}
