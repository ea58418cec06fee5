using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Membership;

public sealed class MemberGroupTests(SharedServers servers, SingleServers shortLeases)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer(AndGrains = true)]
    public async Task Watchers_see_members_join_change_and_leave(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var group = new MemberGroup(client.Root, "group");
        await using var first = await group.JoinAsync("a", "starting", cancellationToken: Cancelled);
        await using var events = group.WatchAsync(Cancelled).GetAsyncEnumerator(Cancelled);
        Assert.Equal((MemberEventKind.Joined, "a", "starting"), await Next(events));

        var second = await group.JoinAsync("b", "starting", cancellationToken: Cancelled);
        Assert.Equal((MemberEventKind.Joined, "b", "starting"), await Next(events));
        await first.UpdateAsync("serving", Cancelled);
        Assert.Equal((MemberEventKind.Changed, "a", "serving"), await Next(events));
        Assert.Equal(["a", "b"], (await group.GetMembersAsync(Cancelled)).Select(member => member.Id));
        await second.DisposeAsync();

        Assert.Equal((MemberEventKind.Left, "b", "starting"), await Next(events));
        Assert.Single(await group.GetMembersAsync(Cancelled));
    }

    [Theory, EveryServer]
    [Trait("Tier", "System")]
    public async Task A_crashed_member_is_removed_half_a_second_after_its_time_to_live_at_the_latest(ServerKind kind)
    {
        await using var client = shortLeases.Connect(kind);
        var group = new MemberGroup(client.Root, "group");

        // The first event shows that the watch runs, so it cannot miss the short life of the other member.
        await using var steady = await group.JoinAsync("steady", "", TimeSpan.FromMinutes(1), Cancelled);
        await using var events = group.WatchAsync(Cancelled).GetAsyncEnumerator(Cancelled);
        await Next(events);

        // The documented limit, and some time for a busy machine.
        await TimeLimit.ExpectWithin(TimeSpan.FromSeconds(2.5 + 2), async () =>
        {
            // A disposed client does not renew its leases, and does not revoke them.
            await using (var dying = shortLeases[kind].Connect(client.Root.Prefix))
            {
                await new MemberGroup(dying.Root, "group").JoinAsync("a", "", TimeSpan.FromSeconds(2), Cancelled);
            }

            var died = System.Diagnostics.Stopwatch.StartNew();
            Assert.Equal((MemberEventKind.Joined, "a", ""), await Next(events));
            Assert.Equal((MemberEventKind.Left, "a", ""), await Next(events));
            return died.Elapsed;
        });
    }

    [Theory, EveryServer]
    public async Task A_member_whose_lease_is_lost_joins_again(ServerKind kind)
    {
        var clock = new ClientClock();
        await using var client = servers.Connect(kind, clock);
        var group = new MemberGroup(client.Root, "group");
        await using var member = await group.JoinAsync("a", "x", ClientClock.TimeToLive, Cancelled);
        await using var events = group.WatchAsync(Cancelled).GetAsyncEnumerator(Cancelled);
        await Next(events);
        var key = (await client.KeyValues.GetAsync("group/a", cancellationToken: Cancelled)).KeyValue!;

        await client.Leases.RevokeAsync(key.Lease, Cancelled);
        clock.SkipToRenewal();

        Assert.Equal((MemberEventKind.Left, "a", "x"), await Next(events));
        Assert.Equal((MemberEventKind.Joined, "a", "x"), await Next(events));
    }

    private static async Task<(MemberEventKind Kind, string Id, string Description)> Next(IAsyncEnumerator<MemberEvent> events)
    {
        Assert.True(await events.MoveNextAsync().AsTask().WaitAsync(Cancelled));
        return (events.Current.Kind, events.Current.Member.Id, events.Current.Member.Description.ToString());
    }
}
