using Coordination.Client;
using Coordination.Ctl.Backups.Files;
using Coordination.Ctl.Backups.Places;
using Coordination.Ctl.Backups.Saving;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Printing;

namespace Coordination.Ctl.Tests.Backups.Saving;

/// <summary>A backup does not count if its place returns something other than the cluster's data.</summary>
public sealed class BackupMakerTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Damaged_and_outdated_snapshots_do_not_count()
    {
        await using var site = await BackupSite.Start();
        await site.CreatePartition("orders/");
        await site.Put("orders/1", "old");
        var outdated = site.PathOf("outdated.db");
        await CtlProgram.Run(site.Cluster.Url, "snapshot", "save", outdated);
        var content = await File.ReadAllBytesAsync(outdated, Cancelled);

        Assert.Contains("it is damaged", await Fail(site, [.. content[..^40], (byte)~content[^40], .. content[^39..]]));

        await site.Put("orders/1", "new");
        Assert.Contains("the key \"orders/1\" is missing or has another value", await Fail(site, content));

        var revision = (await site.Put("other", "new")).Revision;
        Assert.Contains($"its history up to revision {revision} has another hash", await Fail(site, content));
    }

    private static async Task<string> Fail(BackupSite site, byte[] content)
    {
        using var archive = new BackupArchive(new WrongPlace(new FolderPlace(site.Place), content), cipher: null);
        var maker = new BackupMaker(
            archive,
            new RetentionRules(1, 0, 0, TimeSpan.Zero),
            () => new Connection([("server", new Uri(site.Cluster.Url))], new CoordinationClientOptions(), TimeSpan.FromSeconds(30)),
            new Output(OutputFormat.Simple, isHex: false));

        var failure = await Assert.ThrowsAsync<CommandException>(() => maker.RunAsync(every: null, Cancelled));

        Assert.Empty(Directory.GetFiles(site.Place));
        Assert.Empty(await site.ReadMetrics());
        return failure.Message;
    }
}
