using Coordination.Client.Tests.Servers;

namespace Coordination.Client.Tests.Watching.Continuity;

/// <summary>
/// Nothing lost, doubled or out of order for those who watch while members are killed and leaders change. WATCH_EVENTS says how many
/// changes the long form has, WATCH_SEED repeats the plan of a run.
/// </summary>
[Trait("Tier", "System")]
public sealed class WatchRunTests
{
    private const int ShortForm = 2_000;

    [Fact]
    public Task Watchers_miss_nothing_while_members_are_killed_and_leaders_change() =>
        Run(ServerKind.Coordinator, seed: 1, ShortForm, TestLimits.Token);

    [Theory(Explicit = true), EveryServer]
    public Task Watchers_miss_nothing_over_many_events(ServerKind kind)
    {
        var events = TestSetting.Number("WATCH_EVENTS") ?? 100_000;
        return Run(
            kind,
            TestSetting.Number("WATCH_SEED") ?? Random.Shared.Next(1_000_000),
            events,
            TestContext.Current.CancellationToken);
    }

    private static async Task Run(ServerKind kind, int seed, int events, CancellationToken cancelled)
    {
        await using var cluster = await ServerCluster.Start(kind, size: 3, cancelled);
        await new WatchRun(cluster, seed, events, cancelled).Run(TestContext.Current.TestOutputHelper!.WriteLine);
    }
}
