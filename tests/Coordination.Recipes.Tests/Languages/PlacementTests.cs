using Coordination.Processes.Languages;

namespace Coordination.Recipes.Tests.Languages;

[Trait("Tier", "System")]
public sealed class PlacementTests
{
    /// <summary>It needs over 500 locks per second, so it runs alone.</summary>
    [Fact(Explicit = true)]
    public async Task A_busy_session_of_Node_moves_to_the_leader_of_its_locks_and_keeps_them()
    {
        await ClientPackages.PrepareAsync();
        await using var servers = await ServerCluster.Start(ServerKind.Coordinator, size: 3, TestContext.Current.CancellationToken);

        var run = await ClientPackages.RunAsync("node", "busy.mjs", string.Join(',', servers.Urls));

        Assert.Equal("", run.Errors);
    }
}
