using System.Text.Json.Nodes;

namespace Coordination.Ctl.Tests.Backups.Saving;

/// <summary>A cluster that has lost its data must not displace the good backups.</summary>
public sealed class OriginCheckTests
{
    private static readonly string[] KeepOne = ["--keep-last=1", "--keep-hourly=0", "--keep-daily=0", "--keep-changes=0s"];

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Cluster_that_comes_back_empty_is_refused_until_it_is_confirmed()
    {
        await using var site = await BackupSite.Start();
        await using (var worker = site.Begin("save", "--every=1h", "--changes-every=100ms"))
        {
            await worker.Prints("was restored and compared");
            await Write(site, "good", count: 10);
            await site.Saved("good");
        }

        var good = Directory.GetFiles(site.Place, "*.db").Single();
        await LoseData(site);

        // The revision is above that of the snapshot, but below that of its changes.
        await Write(site, "new", count: 5);
        Assert.Contains("is lower than the saved revision", await site.Fail("save", KeepOne));
        Assert.Contains("The cluster is refused", await site.ListWarnings());
        Assert.Contains("The cluster is refused", await site.ListWarnings(site.Place));
        Assert.Contains("failed or was refused", await site.Examine());

        await Write(site, "new", count: 20);
        Assert.Contains("it was refused before", await site.Fail("save", KeepOne));
        Assert.Equal([good], Directory.GetFiles(site.Place, "*.db"));
        Assert.Contains("put \"good\"", await site.Run("restore-prefix", "good"));

        await site.Run("save", "--accept-cluster");
        await site.Run("save");
        Assert.Empty(await site.ListWarnings());
    }

    [Fact]
    public async Task Empty_cluster_is_refused_although_its_revision_has_grown()
    {
        await using var site = await BackupSite.Start();
        await site.Run("save");
        await site.Run("save");
        await LoseData(site);
        await Write(site, "new", count: 5);

        Assert.Contains("it has no record of the earlier backups", await site.Fail("save"));
    }

    [Fact]
    public async Task Another_cluster_is_refused_and_does_not_stop_the_right_one()
    {
        await using var site = await BackupSite.Start();
        await using var other = await BackupSite.Start();
        other.Place = site.Place;
        await site.Run("save");
        await Write(other, "other", count: 5);

        Assert.Contains("it has the id", await other.Fail("save"));
        await site.Run("save");
    }

    [Fact]
    public async Task Backup_of_an_earlier_release_is_protected_by_its_revision()
    {
        await using var site = await BackupSite.Start();
        await Write(site, "good", count: 5);
        await site.Run("save");
        var path = Directory.GetFiles(site.Place, "*.json").Single();
        var description = JsonNode.Parse(await File.ReadAllTextAsync(path, Cancelled))!.AsObject();
        description.Remove("origin");
        await File.WriteAllTextAsync(path, description.ToJsonString(), Cancelled);
        await LoseData(site);

        Assert.Contains("its revision 1 is lower than the saved revision 6", await site.Fail("save"));
    }

    private static async Task Write(BackupSite site, string key, int count)
    {
        for (var number = 0; number < count; number++)
        {
            await site.Put(key, $"{number}");
        }
    }

    /// <summary>Starts the member again with an empty data directory, so the cluster has the same id.</summary>
    private static async Task LoseData(BackupSite site)
    {
        await site.Cluster.Stop(0, Cancelled);
        Directory.Delete(site.Cluster.DataDirectoryOf(0), recursive: true);
        await site.Cluster.StartAll(Cancelled);
    }
}
