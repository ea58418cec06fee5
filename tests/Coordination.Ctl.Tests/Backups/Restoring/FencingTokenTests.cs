using Coordination.Client;

namespace Coordination.Ctl.Tests.Backups.Restoring;

/// <summary>Fencing tokens are revisions. They must grow when a cluster continues from older data.</summary>
public sealed class FencingTokenTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_restore_of_the_same_data_continues_above_the_one_before()
    {
        await using var site = await BackupSite.Start();
        var saved = (await site.Put("a", "saved")).Revision;
        await site.Run("save");
        await CtlProgram.Run(site.Cluster.Url, "snapshot", "save", site.PathOf("snapshot.db"));

        var first = await WriteAsync(site.Restore());
        var second = await WriteAsync(site.Restore());
        Assert.InRange(second, first + 1, 1L << 53);
        Assert.InRange(await WriteAsync(RestoreSnapshotAsync(site)), second + 1, 1L << 53);
        Assert.InRange(await WriteAsync(site.Restore("--bump-revision=1000")), saved + 1001, saved + 1010);
    }

    /// <summary>Returns the revision of a write to a restored cluster, and stops the cluster.</summary>
    private static async Task<long> WriteAsync(Task<ServerCluster> restoring)
    {
        await using var cluster = await restoring;
        await using var client = new CoordinationClient(cluster.Url);
        Assert.Equal(["a=saved"], await BackupSite.ReadKeys(client));
        return (await client.KeyValues.PutAsync("b", "new", cancellationToken: Cancelled)).Revision;
    }

    private static async Task<ServerCluster> RestoreSnapshotAsync(BackupSite site)
    {
        var data = $"--data-dir={site.PathOf("from-snapshot")}";
        var cluster = new ServerCluster(ServerCommand.Coordinator, size: 1) { FlagsOf = _ => [data] };
        var peer = cluster.Ports[0].PeerUrl.GetLeftPart(UriPartial.Authority);
        await CtlProgram.Run(
            cluster.Url, "snapshot", "restore", site.PathOf("snapshot.db"), "--raise-revisions", data, "--name=m0",
            $"--initial-cluster=m0={peer}", $"--initial-advertise-peer-urls={peer}");
        await cluster.StartAll(Cancelled);
        return cluster;
    }
}
