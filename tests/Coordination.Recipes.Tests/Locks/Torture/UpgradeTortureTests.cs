using Coordination.Processes;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Locks.Torture;

/// <summary>This client, that of the previous release and etcdctl share a lock while the members are upgraded one by one.</summary>
[Trait("Tier", "System")]
public sealed class UpgradeTortureTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory(Explicit = true), InlineData(null), InlineData(BalancerMode.Tcp), InlineData(BalancerMode.Http)]
    public async Task No_stale_holder_writes(BalancerMode? mode)
    {
        await DebianPackage.Require("etcd-client", "etcdctl", Cancelled);
        var built = await ProgramRun.Expect(RepositoryFile.Find("tests/previous-release.sh"), [], TimeSpan.FromMinutes(15), Cancelled);
        var earlier = built.Output.Trim();
        await using var cluster = new ServerCluster(new ServerCommand(earlier), size: 3);
        await cluster.StartAll(Cancelled);
        await using var balancer = mode is { } kind ? await Balancer.Start(cluster, kind) : null;

        var seed = TestSetting.Number("LOCK_SEED") ?? Random.Shared.Next(1_000_000);
        var acquisitions = TestSetting.Number("LOCK_ACQUISITIONS") ?? 150;
        await new LockTorture(cluster, seed, acquisitions, TestContext.Current.TestOutputHelper!.WriteLine)
        {
            EarlierRelease = Path.GetDirectoryName(earlier),
            BalancerUrl = balancer?.Url,
        }.Run();
    }
}
