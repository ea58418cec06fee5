using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Locks;

/// <summary>The wait of a server's call ends while a second call with the same lease is waiting.</summary>
public sealed class LimitedWaitTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer]
    public async Task A_wait_that_ends_leaves_the_position_of_its_retry(ServerKind kind)
    {
        using var road = new Road();
        using var end = new CancellationTokenSource();
        await using var client = servers.Connect(kind, road);
        var (election, leases) = (new Election(client.Root, "lock"), await LineOf.GrantDescending(client, 2));
        var ahead = await election.CampaignForLeaseAsync(leases[0], "", Cancelled);
        var first = election.TryLeadForLeaseAsync(leases[1], "", new ForeignWait(KeepsPosition: false, end.Token), Cancelled);
        await LineOf.AwaitLength(client.Root, "lock/", 2);
        var retry = election.CampaignForLeaseAsync(leases[1], "", Cancelled);
        var key = await KeyWait.UntilAsync(client.Root, election.KeyOf(leases[1]), static key => key?.Version == 2, Cancelled);

        await end.CancelAsync();

        Assert.Null(await first);
        await election.ResignAsync(ahead, Cancelled);
        Assert.Equal(key!.CreateRevision, (await retry).FencingToken.Value);
    }

    [Theory, EveryServer]
    public async Task A_wait_that_ends_at_the_head_of_the_queue_gets_the_lock(ServerKind kind)
    {
        using var road = new Road();
        await using var client = servers.Connect(kind, road);
        var (election, leases) = (new Election(client.Root, "lock"), await LineOf.GrantDescending(client, 2));
        var ahead = await election.CampaignForLeaseAsync(leases[0], "", Cancelled);
        var entry = road.Hold("lock/");
        var ended = new ForeignWait(KeepsPosition: false, new CancellationToken(canceled: true));
        var waiting = election.TryLeadForLeaseAsync(leases[1], "", ended, Cancelled);
        await entry.Arrive();

        await election.ResignAsync(ahead, Cancelled);
        entry.Answer();

        Assert.Equal(await election.FindLeaderAsync(Cancelled), (await waiting)!.Value.Leader);
    }
}
