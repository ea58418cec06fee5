using Coordination.Client;
using Coordination.Ctl.Backups.Files;
using Coordination.Ctl.Backups.Places;
using Coordination.Ctl.Backups.Saving;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Printing;
using Coordination.Protocol.Etcd;
using Google.Protobuf;

namespace Coordination.Ctl.Tests.Backups.Saving;

public sealed class ChangeRecorderTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Idle_cluster_compacted_changes_and_another_cluster_give_no_file()
    {
        await using var site = await BackupSite.Start();
        using var archive = new BackupArchive(new FolderPlace(site.Place), cipher: null);
        var position = await Record(site, archive, await MakeBackup(site, archive));
        var files = await archive.ListAsync(Cancelled);

        Assert.Same(position, await Record(site, archive, position));

        await site.Put("a", "1");
        Assert.Equal("the cluster has another id", (await Record(site, archive, position with { Cluster = 1 })).Gap);

        await site.Client.KeyValues.CompactAsync((await site.Put("a", "2")).Revision, Cancelled);
        Assert.Equal("the cluster has compacted them", (await Record(site, archive, position)).Gap);
        Assert.Equal(files, await archive.ListAsync(Cancelled));
    }

    [Theory]
    [InlineData(0, "a restore would have 1 keys instead of 2")]
    [InlineData(7, "a restore would fail: the change of revision 2 needs the lease 7, which is missing")]
    public async Task File_that_does_not_replay_to_the_state_of_the_cluster_is_deleted(long lease, string gap)
    {
        await using var site = await BackupSite.Start();
        using var archive = new BackupArchive(new FolderPlace(site.Place), cipher: null);
        var position = await MakeBackup(site, archive);
        await site.Put("a", "1");
        using (var wrong = new ChangeFile(site.PathOf("wrong"), position.File))
        {
            var key = ByteString.CopyFromUtf8("a");
            wrong.Add(new Event { Kv = new() { Key = key, CreateRevision = 2, ModRevision = 2, Version = 1, Lease = lease } });
            wrong.Finish();
        }

        var content = await File.ReadAllBytesAsync(site.PathOf("wrong"), Cancelled);
        using var faulty = new BackupArchive(new WrongPlace(new FolderPlace(site.Place), content), cipher: null);

        Assert.Equal(gap, (await Record(site, faulty, position)).Gap);
        Assert.Empty(Directory.GetFiles(site.Place, "*.changes"));
    }

    private static Connection Connect(BackupSite site) =>
        new([("server", new Uri(site.Cluster.Url))], new CoordinationClientOptions(), TimeSpan.FromSeconds(30));

    private static async Task<SavedPosition> MakeBackup(BackupSite site, BackupArchive archive)
    {
        var rules = new RetentionRules(1, 0, 0, TimeSpan.Zero);
        var maker = new BackupMaker(archive, rules, () => Connect(site), new Output(OutputFormat.Simple, isHex: false))
        {
            IsContinued = true,
        };
        return (await maker.RunAsync(every: null, Cancelled))!;
    }

    private static async Task<SavedPosition> Record(BackupSite site, BackupArchive archive, SavedPosition position)
    {
        using var connection = Connect(site);
        return await new ChangeRecorder(archive, connection, position).RunAsync(Cancelled);
    }
}
