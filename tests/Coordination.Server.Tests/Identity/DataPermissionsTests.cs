using System.Runtime.Versioning;
using Coordination.Protocol.Etcd;
using Coordination.Server.Tests.Restoring;
using Coordination.Snapshots;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Server.Tests.Identity;

/// <summary>Tests that other users of the machine can read nothing that a node stores, although the umask would let them.</summary>
[UnsupportedOSPlatform("windows")]
[Trait("Tier", "System")]
public sealed class DataPermissionsTests : IDisposable
{
    private const UnixFileMode OthersCanRead =
        UnixFileMode.GroupRead | UnixFileMode.GroupExecute | UnixFileMode.OtherRead | UnixFileMode.OtherExecute;

    /// <summary>The files that RocksDB replaces at each start.</summary>
    private static readonly string[] RecreatedNames = ["CURRENT", "LOG"];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("permissions-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Data => Path.Combine(_folder.FullName, "new", "data");

    private string Log => Path.Combine(_folder.FullName, "log");

    [Fact]
    public async Task New_directories_and_files_belong_to_their_owner_alone()
    {
        byte[] snapshot;
        await using (var node = await StartAsync(Data))
        {
            snapshot = await SaveAsync(node);
            AssertPrivate(Data);
            AssertPrivate(Log);
        }

        var file = Path.Combine(_folder.FullName, "snapshot.db");
        await File.WriteAllBytesAsync(file, snapshot, Token);
        var restored = Path.Combine(_folder.FullName, "restored");
        ClusterRestore.Run(RestoreRequests.ForSingleNode(file, restored));
        AssertPrivate(restored);
    }

    [Fact]
    public async Task Data_of_earlier_releases_are_protected_at_the_next_start()
    {
        await (await StartAsync(Data)).DisposeAsync();
        FileSystemInfo[] before = [new DirectoryInfo(Data), new DirectoryInfo(Log), .. All(Data), .. All(Log)];
        foreach (var entry in before)
        {
            entry.UnixFileMode |= OthersCanRead;
        }

        await using var node = await StartAsync(Data);

        Assert.Contains(before, static entry => entry.Extension == ".sst");
        Assert.All(before.Where(static entry => Path.Exists(entry.FullName) && !RecreatedNames.Contains(entry.Name)), static entry =>
        {
            entry.Refresh();
            Assert.Equal((UnixFileMode)0, entry.UnixFileMode & OthersCanRead);
        });
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static IEnumerable<FileSystemInfo> All(string directory) =>
        new DirectoryInfo(directory).EnumerateFileSystemInfos("*", SearchOption.AllDirectories)
            .Where(static entry => entry.LinkTarget is null);

    /// <summary>
    /// Asserts that nobody but the owner can enter a directory or read its files. RocksDB creates files with the permissions of the umask,
    /// which the directories around them protect.
    /// </summary>
    private static void AssertPrivate(string directory)
    {
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, File.GetUnixFileMode(directory));
        Assert.All(All(directory), static entry =>
        {
            if (entry is DirectoryInfo)
            {
                Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, entry.UnixFileMode);
            }
            else if (!File.Exists(Path.Combine(Path.GetDirectoryName(entry.FullName)!, "CURRENT")))
            {
                Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, entry.UnixFileMode);
            }
        });
    }

    private static async Task<byte[]> SaveAsync(CoordinatorNode node)
    {
        using var channel = GrpcChannel.ForAddress(node.ClientUrl);
        await new KV.KVClient(channel).PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8("a") }, cancellationToken: Token);
        using var call = new Maintenance.MaintenanceClient(channel).Snapshot(new SnapshotRequest(), cancellationToken: Token);
        using var content = new MemoryStream();
        await foreach (var part in call.ResponseStream.ReadAllAsync(Token))
        {
            part.Blob.WriteTo(content);
        }

        return content.ToArray();
    }

    private Task<CoordinatorNode> StartAsync(string directory) => CoordinatorNode.StartEmbeddedAsync(
        options => options with { DataDirectory = directory, LogDirectory = Log }, cancellationToken: Token);
}
