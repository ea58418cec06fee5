using System.Net.Sockets;
using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Google.Protobuf;

namespace Coordination.Server.Tests.Cluster;

/// <summary>Members and clients on unix sockets.</summary>
[Collection(ClusterCollection.Name)]
[Trait("Tier", "System")]
public sealed class UnixSocketTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("unix-sockets-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Members_replicate_and_ask_each_other_about_replicas()
    {
        await using var cluster = await EmbeddedCluster.StartOnSocketsAsync();
        var partition = await cluster.CreatePartitionAsync();

        // The member that is asked calls the leader by its silo.
        var leader = partition.Replicas[0].LeaderId;
        var follower = cluster.Names.First(name => cluster[name].MemberId != leader);
        var client = new PartitionClient(cluster.Channel(follower));
        await client.PutAsync("k");
        await client.MoveLeaderAsync(partition.Id, cluster[follower].MemberId);

        Assert.Equal(cluster[follower].MemberId, (await cluster.UntilAllAnswerAsync("n2", partition.Id)).Replicas[0].LeaderId);
    }

    [Fact]
    public async Task A_node_replaces_the_socket_of_a_killed_process_and_serves_the_sdk()
    {
        var file = Path.Combine(_folder, "node");
        using (var killed = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified))
        {
            killed.Bind(new UnixDomainSocketEndPoint(file));
            File.Move(file, file + ".left");
        }

        File.Move(file + ".left", file);
        Uri[] urls = [new($"unix://{file}")];

        await using (var node = await CoordinatorNode.StartEmbeddedAsync(
            options => options with { ListenClientUrls = urls }, cancellationToken: Token))
        {
            await using var client = new Client.CoordinationClient(node.ClientUrl.OriginalString);
            await client.KeyValues.PutAsync("k", "v", cancellationToken: Token);
            var refusal = await Assert.ThrowsAsync<NodeStartException>(() => CoordinatorNode.StartEmbeddedAsync(
                options => options with { ListenClientUrls = urls }, cancellationToken: Token));

            Assert.Equal(urls, node.ClientUrls);
            Assert.Contains("another process listens on it", refusal.Message, StringComparison.Ordinal);
            Assert.Equal("v", (await client.KeyValues.GetAsync("k", cancellationToken: Token)).KeyValue?.Value.ToString());
        }

        Assert.False(File.Exists(file));
    }

    [Fact]
    public async Task Files_that_are_no_sockets_stay_and_folders_are_not_created()
    {
        var file = Path.Combine(_folder, "file");
        await File.WriteAllTextAsync(file, "mine", Token);

        Assert.Contains("is not a socket", await RefuseAsync(file), StringComparison.Ordinal);
        Assert.Contains("its folder does not exist", await RefuseAsync(Path.Combine(_folder, "none", "node")), StringComparison.Ordinal);

        Assert.Equal("mine", await File.ReadAllTextAsync(file, Token));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static async Task<string> RefuseAsync(string file)
    {
        Uri[] urls = [new($"unix://{file}")];
        return (await Assert.ThrowsAsync<NodeStartException>(() => CoordinatorNode.StartEmbeddedAsync(
            options => options with { ListenClientUrls = urls }, cancellationToken: Token))).Message;
    }
}
