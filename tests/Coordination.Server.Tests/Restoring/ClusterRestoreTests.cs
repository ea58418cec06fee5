using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Directories;
using Coordination.Snapshots;
using Google.Protobuf;
using Grpc.Net.Client;

namespace Coordination.Server.Tests.Restoring;

/// <summary>Tests that a new cluster continues with a snapshot of an old one.</summary>
[Trait("Tier", "System")]
public sealed class ClusterRestoreTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("restore-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Snapshot => Path.Combine(_folder.FullName, "snapshot.db");

    [Fact]
    public async Task New_cluster_has_the_keys_the_history_the_leases_and_the_users()
    {
        HashKVResponse expected;
        await using (var node = await CoordinatorNode.StartEmbeddedAsync(cancellationToken: Token))
        {
            using var channel = GrpcChannel.ForAddress(node.ClientUrl);
            await new Lease.LeaseClient(channel).LeaseGrantAsync(new LeaseGrantRequest { ID = 7, TTL = 300 }, cancellationToken: Token);
            await PutAsync(channel, "a", "1");
            await PutAsync(channel, "a", "2", lease: 7);
            await new Auth.AuthClient(channel).RoleAddAsync(new AuthRoleAddRequest { Name = "team" }, cancellationToken: Token);
            expected = await HashAsync(channel);
            await SaveAsync(channel);
        }

        Assert.Equal(3, ClusterRestore.Run(Request("data")));

        await using var restored = await StartAsync("data");
        using var restoredChannel = GrpcChannel.ForAddress(restored.ClientUrl);
        var actual = await HashAsync(restoredChannel);
        Assert.Equal((expected.Hash, expected.Header.Revision), (actual.Hash, actual.Header.Revision));
        var past = await new KV.KVClient(restoredChannel).RangeAsync(
            new RangeRequest { Key = ByteString.CopyFromUtf8("a"), Revision = 2 }, cancellationToken: Token);
        Assert.Equal("1", Assert.Single(past.Kvs).Value.ToStringUtf8());
        var lease = await new Lease.LeaseClient(restoredChannel).LeaseTimeToLiveAsync(
            new LeaseTimeToLiveRequest { ID = 7, Keys = true }, cancellationToken: Token);
        Assert.Equal("a", Assert.Single(lease.Keys).ToStringUtf8());
        var roles = await new Auth.AuthClient(restoredChannel).RoleListAsync(new AuthRoleListRequest(), cancellationToken: Token);
        Assert.Equal("team", Assert.Single(roles.Roles));
    }

    [Fact]
    public async Task Revisions_can_be_skipped_and_compacted()
    {
        await SaveOneKeyAsync();

        var revision = ClusterRestore.Run(Request("data") with { RevisionsAdded = 1000, MarksCompacted = true });

        Assert.Equal(1002, revision);
        await using var restored = await StartAsync("data");
        using var channel = GrpcChannel.ForAddress(restored.ClientUrl);
        Assert.Equal(1003, (await PutAsync(channel, "a", "2")).Header.Revision);
        Assert.Equal(1002, (await HashAsync(channel)).CompactRevision);
    }

    [Fact]
    public async Task Members_raise_the_revision_once_even_if_one_is_restored_much_later()
    {
        await SaveOneKeyAsync();
        await using var cluster = EmbeddedCluster.NotStarted();
        var members = cluster.Names.ToDictionary(static name => name, IReadOnlyList<Uri> (name) => [cluster.PeerUrl(name)]);
        Task RestoreAsync(string name)
        {
            var identity = InitialCluster.IdentityOf(name, members, NodeOptions.Default.InitialClusterToken);
            ClusterRestore.Run(new RestoreRequest(Snapshot, cluster.GetDataDirectory(name), identity) { RaisesRevisions = true });
            return cluster.StartAsync(name);
        }

        var clock = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() * 1000;
        await Task.WhenAll(RestoreAsync("n1"), RestoreAsync("n2"));
        var written = (await PutAsync(cluster.Channel("n1"), "a", "2")).Header.Revision;
        await RestoreAsync("n3");
        await cluster.StopAsync("n1");
        await cluster.StartAsync("n1");

        Assert.InRange(written, clock, 1L << 53);
        var hashes = await Task.WhenAll(cluster.Names.Select(async name =>
        {
            Assert.Equal("a", await new PartitionClient(cluster.Channel(name)).KeysAsync("a", "b"));
            Assert.Null(cluster[name].Foundation.Directory.Identity.RestoredRevision);
            var hash = await HashAsync(cluster.Channel(name));
            return (hash.Hash, hash.Header.Revision, hash.CompactRevision);
        }));
        Assert.Equal((hashes[0].Hash, written, written - 1), Assert.Single(hashes.Distinct()));
    }

    [Fact]
    public async Task Log_is_created_in_the_folder_for_it()
    {
        await SaveOneKeyAsync();
        var log = Path.Combine(_folder.FullName, "fast-disk");

        ClusterRestore.Run(Request("data") with { LogDirectory = log });

        Assert.NotEmpty(Directory.GetFiles(log, "*.wal"));
        var inside = Request("inside");
        Assert.Equal(2, ClusterRestore.Run(inside with { LogDirectory = Path.Combine(inside.DataDirectory, "member", "wal") }));
        var second = Assert.Throws<DataDirectoryException>(() => ClusterRestore.Run(Request("other") with { LogDirectory = log }));
        Assert.Contains("has files", second.Message, StringComparison.Ordinal);
        await using var restored = await StartAsync("data");
        using var channel = GrpcChannel.ForAddress(restored.ClientUrl);
        Assert.Equal(3, (await PutAsync(channel, "a", "2")).Header.Revision);
    }

    [Fact]
    public async Task Damaged_snapshots_and_existing_directories_are_refused()
    {
        await SaveOneKeyAsync();
        var content = await File.ReadAllBytesAsync(Snapshot, Token);

        Assert.Contains("exists already", Refuse(Path.GetFileName(Snapshot)), StringComparison.Ordinal);
        content[5000] ^= 1;
        await File.WriteAllBytesAsync(Snapshot, content, Token);
        Assert.Contains("it is damaged: its sha256 is", Refuse("data"), StringComparison.Ordinal);
        await File.WriteAllBytesAsync(Snapshot, content[..^32], Token);
        Assert.Contains("--skip-hash-check", Refuse("data"), StringComparison.Ordinal);
        await File.WriteAllBytesAsync(Snapshot, content[..^600], Token);
        Assert.Contains("cannot be restored", Refuse("data"), StringComparison.Ordinal);
        Assert.Equal([Snapshot], _folder.EnumerateFileSystemInfos().Select(static file => file.FullName));
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static async Task<PutResponse> PutAsync(GrpcChannel channel, string key, string value, long lease = 0) =>
        await new KV.KVClient(channel).PutAsync(
            new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(value), Lease = lease },
            cancellationToken: Token);

    private static async Task<HashKVResponse> HashAsync(GrpcChannel channel) =>
        await new Maintenance.MaintenanceClient(channel).HashKVAsync(new HashKVRequest(), cancellationToken: Token);

    private string Refuse(string directory) => Assert.Throws<DataDirectoryException>(() => ClusterRestore.Run(Request(directory))).Message;

    private RestoreRequest Request(string directory) => RestoreRequests.ForSingleNode(Snapshot, Path.Combine(_folder.FullName, directory));

    private Task<CoordinatorNode> StartAsync(string directory) => CoordinatorNode.StartEmbeddedAsync(
        options => options with { DataDirectory = Request(directory).DataDirectory }, cancellationToken: Token);

    private async Task SaveOneKeyAsync()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(cancellationToken: Token);
        using var channel = GrpcChannel.ForAddress(node.ClientUrl);
        await PutAsync(channel, "a", "1");
        await SaveAsync(channel);
    }

    private async Task SaveAsync(GrpcChannel channel)
    {
        using var call = new Maintenance.MaintenanceClient(channel).Snapshot(new SnapshotRequest(), cancellationToken: Token);
        await using var file = File.Create(Snapshot);
        while (await call.ResponseStream.MoveNext(Token))
        {
            await file.WriteAsync(call.ResponseStream.Current.Blob.Memory, Token);
        }
    }
}
