using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Locks.Torture;

/// <summary>
/// Checks that a lock never has two holders and that no stale write succeeds while processes are stopped and killed. LOCK_ACQUISITIONS sets
/// the number of acquisitions of the long run, and LOCK_SEED repeats the plan of a run.
/// </summary>
[Trait("Tier", "System")]
public sealed class LockTortureTests
{
    private const int ShortForm = 15;

    [Fact]
    public Task No_stale_holder_writes_while_processes_are_stopped_and_members_are_killed() => Torture(seed: 1, ShortForm);

    [Fact(Explicit = true)]
    public Task No_stale_holder_writes_over_many_acquisitions()
    {
        var acquisitions = TestSetting.Number("LOCK_ACQUISITIONS") ?? 1_000;
        return Torture(TestSetting.Number("LOCK_SEED") ?? Random.Shared.Next(1_000_000), acquisitions);
    }

    private static async Task Torture(int seed, int acquisitions)
    {
        await using var cluster = await ServerCluster.Start(ServerKind.Coordinator, size: 3, TestContext.Current.CancellationToken);
        await new LockTorture(cluster, seed, acquisitions, TestContext.Current.TestOutputHelper!.WriteLine).Run();
    }
}
