using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.Replication.Directories;
using Google.Protobuf;
using Grpc.Net.Client;

namespace Coordination.Server.Tests.Restoring;

public sealed class StoppedMemberTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("stopped-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Data => Path.Combine(_folder.FullName, "data");

    /// <summary>Partitions other than 0 share a database.</summary>
    [Theory]
    [InlineData("a", 0)]
    [InlineData("b/1", 1)]
    public async Task Stopped_member_is_defragmented_and_a_running_one_is_refused(string key, uint partition)
    {
        await using (var node = await StartAsync())
        {
            using var channel = GrpcChannel.ForAddress(node.ClientUrl);
            await new PartitionClient(channel).CreateAsync("b/");
            await PutAsync(channel, key, new byte[1_000_000]);
        }

        // The first value is in a file now.
        await using (var node = await StartAsync())
        {
            using var channel = GrpcChannel.ForAddress(node.ClientUrl);
            await PutAsync(channel, key, [1]);
            await new Partitions.PartitionsClient(channel).CompactPartitionAsync(
                new CompactPartitionRequest { PartitionId = partition }, cancellationToken: Token);
            await node.Foundation.Store.Find(partition)!.CompactionFinishedAsync();

            Assert.Contains("running node", Refuse(Data), StringComparison.Ordinal);
        }

        var before = GetStateBytes();
        StoppedMember.Defragment(Data);
        Assert.InRange(GetStateBytes(), 1, before - 900_000);

        await using var again = await StartAsync();
        using var reading = GrpcChannel.ForAddress(again.ClientUrl);
        var found = await new PartitionClient(reading).RangeAsync(key);
        Assert.Equal("AQ==", Assert.Single(found.Kvs).Value.ToBase64());
    }

    [Fact]
    public void Other_directory_is_refused_and_stays_empty()
    {
        Assert.Contains("not the data directory", Refuse(_folder.FullName), StringComparison.Ordinal);
        Assert.Empty(_folder.EnumerateFileSystemInfos());
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static string Refuse(string directory) =>
        Assert.Throws<DataDirectoryException>(() => StoppedMember.Defragment(directory)).Message;

    private static async Task PutAsync(GrpcChannel channel, string key, byte[] value)
    {
        Random.Shared.NextBytes(value.AsSpan(1));
        var request = new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFrom(value) };
        await new KV.KVClient(channel).PutAsync(request, cancellationToken: Token);
    }

    private long GetStateBytes() => new DirectoryInfo(Path.Combine(Data, "state")).EnumerateFiles("*", SearchOption.AllDirectories)
        .Sum(static file => file.Length);

    private Task<CoordinatorNode> StartAsync() => CoordinatorNode.StartEmbeddedAsync(
        options => options with { DataDirectory = Data }, cancellationToken: Token);
}
