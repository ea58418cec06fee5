using Coordination.Client;
using Coordination.Ctl.Backups;
using Coordination.Ctl.Backups.Files;
using Coordination.Ctl.Backups.Places;
using Coordination.Ctl.Backups.Saving;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Partitioning;

namespace Coordination.Ctl.Tests.Backups.Saving;

public sealed class ChangeRecorderTests
{
    [Fact]
    public async Task Idle_cluster_and_compacted_changes_give_no_file()
    {
        var cancelled = TestContext.Current.CancellationToken;
        await using var site = await BackupSite.Start();
        using var archive = new BackupArchive(new FolderPlace(site.Place), cipher: null);
        using var connection = new Connection(
            [("server", new Uri(site.Cluster.Url))], new CoordinationClientOptions(), TimeSpan.FromSeconds(30));
        var layout = await PartitionLayout.ReadAsync(connection);
        var position = new SavedPosition(BackupFile.Snapshot(BackupTime.Now(), false), layout, await layout.ReadRevisionsAsync(connection));

        Assert.Same(position, await new ChangeRecorder(archive, connection, position).RunAsync(cancelled));

        await site.Put("a", "1");
        await site.Client.KeyValues.CompactAsync((await site.Put("a", "2")).Revision, cancelled);
        Assert.Null(await new ChangeRecorder(archive, connection, position).RunAsync(cancelled));
        Assert.Empty(await archive.ListAsync(cancelled));
    }
}
