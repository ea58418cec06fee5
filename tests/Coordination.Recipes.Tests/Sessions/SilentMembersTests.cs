using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Sessions;

[Trait("Tier", "System")]
public sealed class SilentMembersTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Holders_that_list_a_part_of_five_members_survive_two_silent_ones()
    {
        var options = new LockOptions { TimeToLive = TimeSpan.FromSeconds(9) };
        await using var cluster = await ServerCluster.Start(ServerKind.Coordinator, size: 5, Cancelled);
        await using var withThree = cluster.ConnectWith(new() { DiscoverMembers = false }, 0, 1, 2);
        await using var withTwo = cluster.Connect(default(Key), 0, 1);
        await using var first = await withThree.Locks.AcquireAsync("first", options, Cancelled);
        await using var second = await withTwo.Locks.AcquireAsync("second", options, Cancelled);

        cluster.Send(0, Signal.Stop);
        cluster.Send(1, Signal.Stop);
        try
        {
            await Pace.Take(options.TimeToLive, Cancelled);
            Assert.Equal((false, false), (first.IsLost, second.IsLost));
        }
        finally
        {
            cluster.Send(0, Signal.Continue);
            cluster.Send(1, Signal.Continue);
        }
    }
}
