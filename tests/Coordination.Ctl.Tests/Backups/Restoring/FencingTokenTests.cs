using Coordination.Client;

namespace Coordination.Ctl.Tests.Backups.Restoring;

/// <summary>Fencing tokens are revisions. They must grow when a cluster continues from older data.</summary>
public sealed class FencingTokenTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Each_restore_of_the_same_data_continues_above_the_one_before()
    {
        await using var site = await BackupSite.Start();
        var saved = (await site.Put("a", "saved")).Revision;
        await site.Run("save");
        await CtlProgram.Run(site.Cluster.Url, "snapshot", "save", site.PathOf("snapshot.db"));

        var first = await WriteAsync(site.Restore());
        var second = await WriteAsync(site.Restore());
        Assert.InRange(second, first + 1, 1L << 53);
        Assert.InRange(await WriteAsync(RestoreSnapshotAsync(site, ServerKind.Coordinator, "--raise-revisions")), second + 1, 1L << 53);
        Assert.InRange(await WriteAsync(site.Restore("--bump-revision=1000")), saved + 1001, saved + 1010);
    }

    [Theory]
    [InlineData(ServerKind.Coordinator)]
    [InlineData(ServerKind.Etcd)]
    public async Task Exported_snapshot_continues_above_writes_that_it_lacks(ServerKind kind)
    {
        await using var site = await BackupSite.Start();
        await site.Put("a", "saved");
        await site.Run("save");
        await site.Put("lost", "1");
        var lost = (await site.Put("lost", "2")).Revision;

        await site.Run("export", site.PathOf("snapshot.db"));

        Assert.InRange(await WriteAsync(RestoreSnapshotAsync(site, kind)), lost + 1, 1L << 53);
    }

    /// <summary>Returns the revision of a write to a restored cluster, and stops the cluster.</summary>
    private static async Task<long> WriteAsync(Task<ServerCluster> restoring)
    {
        await using var cluster = await restoring;
        await using var client = new CoordinationClient(cluster.Url);
        Assert.Equal(["a=saved"], await BackupSite.ReadKeys(client));
        return (await client.KeyValues.PutAsync("b", "new", cancellationToken: Cancelled)).Revision;
    }

    private static async Task<ServerCluster> RestoreSnapshotAsync(BackupSite site, ServerKind kind, params string[] flags)
    {
        var data = $"--data-dir={site.PathOf("from-snapshot")}";
        var cluster = new ServerCluster(await ServerCommand.Find(kind, Cancelled), size: 1) { FlagsOf = _ => [data] };
        var peer = cluster.Ports[0].PeerUrl.GetLeftPart(UriPartial.Authority);
        var run = await CtlProgram.Try(
            kind == ServerKind.Etcd ? await CtlProgram.EtcdctlPath() : CtlProgram.Path, cluster.Url,
            [
                "snapshot", "restore", site.PathOf("snapshot.db"), data, "--name=m0", $"--initial-cluster=m0={peer}",
                $"--initial-advertise-peer-urls={peer}", .. flags,
            ]);
        Assert.True(run.ExitCode == 0, run.Errors);
        await cluster.StartAll(Cancelled);
        return cluster;
    }
}
