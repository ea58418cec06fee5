using Coordination.Recipes.Tests.Locks;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Elections;

/// <summary>Priorities and handovers.</summary>
public sealed class SuccessionTests(SharedServers servers)
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer]
    public async Task A_campaign_whose_response_is_lost_writes_no_key_that_needs_a_further_permission(ServerKind kind)
    {
        using var road = new Road();
        await using var client = servers.Connect(kind, road);
        var first = road.Hold("/");
        var campaign = Campaign(client, "only");
        await first.Arrive();
        first.Break();

        await using var leadership = await campaign;

        var keys = await client.KeyValues.GetRangeAsync(KeyRange.All, cancellationToken: Cancelled);
        Assert.DoesNotContain(keys.KeyValues, static key => key.Key.ToString().Contains(".entered", StringComparison.Ordinal));
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task Waiting_candidates_lead_by_priority_and_the_leader_is_not_replaced(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var leader = await Campaign(client, "first", priority: -5);
        var low = Campaign(client, "low", priority: -1);
        await AwaitOrder(client, "first", "low");
        var usual = Campaign(client, "usual");
        await AwaitOrder(client, "first", "usual", "low");
        var high = Campaign(client, "high", priority: 7);
        await AwaitOrder(client, "first", "high", "usual", "low");
        Assert.False(leader.HandoverToken.IsCancellationRequested);

        foreach (var next in new[] { high, usual, low })
        {
            await leader.DisposeAsync();
            Assert.True((await next).FencingToken > leader.FencingToken);
            leader = await next;
        }

        await leader.DisposeAsync();
        await LineOf.AwaitLength(client.Root, "election", 0);
    }

    [Theory, EveryServer]
    public async Task A_handover_passes_all_other_candidates_and_observers_see_no_other_leader(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var election = new Election(client.Root, "election");
        var first = await Campaign(client, "a");
        var preferred = Campaign(client, "b", priority: 9);
        await AwaitOrder(client, "a", "b");
        var named = Campaign(client, "c");
        await AwaitOrder(client, "a", "b", "c");
        await using var observed = election.ObserveAsync(Cancelled).GetAsyncEnumerator(Cancelled);
        await observed.MoveNextAsync();
        var asked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = first.HandoverToken.Register(asked.SetResult);

        var handover = election.HandOverAsync("c", Long, Cancelled);
        await asked.Task.WaitAsync(Cancelled);
        await first.WriteAsync([Operation.Put("last", "write")], Cancelled);
        await first.DisposeAsync();

        Assert.Equal((await named).FencingToken, (await handover).FencingToken);
        await observed.MoveNextAsync();
        Assert.Equal(await handover, observed.Current);
        Assert.Equal(await handover, await election.HandOverAsync($"{observed.Current!.Lease}", Long, Cancelled));
        await (await named).DisposeAsync();
        await (await preferred).DisposeAsync();
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Etcdctl_keeps_its_position_and_a_handover_that_it_prevents_leaves_the_leader_in_place()
    {
        var cluster = servers[ServerKind.Coordinator];
        await using var client = cluster.Connect("succession/");
        var election = new Election(client.Root, "election");
        var leader = await Campaign(client, "a");
        await using var theirs = await EtcdCtl.Start(cluster, "elect", "succession/election", "theirs");
        await AwaitOrder(client, "a", "theirs");
        var preferred = Campaign(client, "b", priority: 9);
        await AwaitOrder(client, "a", "theirs", "b");

        var refused = await Assert.ThrowsAsync<TimeoutException>(() => election.HandOverAsync("theirs", TimeSpan.Zero, Cancelled));
        var blocked = await Assert.ThrowsAsync<TimeoutException>(() => election.HandOverAsync("b", TimeSpan.FromSeconds(0.3), Cancelled));

        Assert.Contains("it has not accepted the handover", refused.Message, StringComparison.Ordinal);
        Assert.StartsWith("'b' has not become the leader of election", blocked.Message, StringComparison.Ordinal);
        Assert.False(leader.HandoverToken.IsCancellationRequested);
        await leader.DisposeAsync();
        Assert.StartsWith("succession/election/", await theirs.ReadLine(), StringComparison.Ordinal);
        await theirs.Interrupt();
        await (await preferred).DisposeAsync();
    }

    [Fact]
    public async Task A_name_of_no_candidate_or_of_several_is_explained()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var election = new Election(client.Root, "election");
        var leader = await Campaign(client, "same");
        var second = Campaign(client, "same");
        await AwaitOrder(client, "same", "same");

        var unknown = await Assert.ThrowsAsync<InvalidOperationException>(() => election.HandOverAsync("other", Long, Cancelled));
        var several = await Assert.ThrowsAsync<InvalidOperationException>(() => election.HandOverAsync("same", Long, Cancelled));

        Assert.Equal("The election election has no candidate 'other'. It has 'same', 'same'.", unknown.Message);
        Assert.Contains($"by its lease: {(await election.FindLeaderAsync(Cancelled))!.Lease}, ", several.Message, StringComparison.Ordinal);
        await leader.DisposeAsync();
        await (await second).DisposeAsync();
    }

    private static Task<Leadership> Campaign(CoordinationClient client, string name, int priority = 0) =>
        new Election(client.Root, "election", new ElectionOptions { Priority = priority }).CampaignAsync(name, Cancelled);

    private static async Task AwaitOrder(CoordinationClient client, params string[] proposals) =>
        await PrefixFeed.FollowAsync(client.Root, "election/", Cancelled).FirstAsync(
            change => change.Keys.KeyValues.OrderBy(key => key.CreateRevision).Select(key => $"{key.Value}").SequenceEqual(proposals),
            Cancelled);
}
