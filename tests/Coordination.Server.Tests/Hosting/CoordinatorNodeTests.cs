using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;

namespace Coordination.Server.Tests.Hosting;

/// <summary>Nodes inside an application's process.</summary>
public sealed class CoordinatorNodeTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_name_needs_no_list_of_members()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(static options => options with { Name = "named" }, null, Token);
        await PutAsync(node, "key");

        Assert.Equal(1, (await ReadAllAsync(node)).Count);
    }

    [Fact]
    public async Task Several_nodes_in_one_process_have_ports_and_data_of_their_own()
    {
        var nodes = await Task.WhenAll(
            Enumerable.Range(0, 3).Select(_ => CoordinatorNode.StartEmbeddedAsync(null, null, Token)));
        try
        {
            for (var i = 0; i < nodes.Length; i++)
            {
                await PutAsync(nodes[i], $"key of {i}");
            }

            Assert.Equal(nodes.Length, nodes.Select(node => node.ClientUrl).Distinct().Count());
            foreach (var node in nodes)
            {
                Assert.Equal(1, (await ReadAllAsync(node)).Count);
            }
        }
        finally
        {
            foreach (var node in nodes)
            {
                await node.DisposeAsync();
            }
        }
    }

    [Fact]
    public async Task The_temporary_folder_goes_with_the_node()
    {
        var folder = string.Empty;
        var node = await CoordinatorNode.StartEmbeddedAsync(
            options =>
            {
                folder = options.DataDirectory;
                return options;
            },
            null,
            Token);
        Assert.True(Directory.Exists(folder));

        await node.DisposeAsync();

        Assert.False(Directory.Exists(folder));
        Assert.False(Directory.Exists(Path.GetDirectoryName(folder)));
    }

    [Fact]
    public async Task Members_are_told_by_the_port_that_the_system_chose()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, Token);
        using var channel = GrpcChannel.ForAddress(node.ClientUrl);

        var members = await new Protocol.Etcd.Cluster.ClusterClient(channel).MemberListAsync(
            new MemberListRequest(), cancellationToken: Token);

        Assert.Equal([node.ClientUrl.GetLeftPart(UriPartial.Authority)], Assert.Single(members.Members).ClientURLs);
    }

    [Fact]
    public async Task A_named_data_directory_stays_and_can_be_opened_again()
    {
        var folder = Directory.CreateTempSubdirectory("embedded-").FullName;
        try
        {
            NodeOptions In(NodeOptions options) => options with { DataDirectory = Path.Combine(folder, "data") };
            await using (var first = await CoordinatorNode.StartEmbeddedAsync(In, null, Token))
            {
                await PutAsync(first, "k");
            }

            await using var second = await CoordinatorNode.StartEmbeddedAsync(In, null, Token);

            Assert.Equal(1, (await ReadAllAsync(second)).Count);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Fact]
    public async Task A_directory_in_use_is_refused_in_the_same_process_too()
    {
        var data = string.Empty;
        await using var first = await CoordinatorNode.StartEmbeddedAsync(
            options =>
            {
                data = options.DataDirectory;
                return options;
            },
            null,
            Token);

        var refusal = await Assert.ThrowsAsync<NodeStartException>(
            () => CoordinatorNode.StartEmbeddedAsync(options => options with { DataDirectory = data }, null, Token));

        Assert.Contains(data, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_stops_warns_of_nothing()
    {
        using var logs = new CapturedLogs();
        using var loggers = LoggerFactory.Create(logging => logging.AddProvider(logs));

        // A busy machine causes warnings about slow calls and a slow disk.
        static NodeOptions Patient(NodeOptions options) => options with
        {
            WarningApplyDuration = TimeSpan.FromHours(1),
            WarningUnaryRequestDuration = TimeSpan.FromHours(1),
            UnsafeNoFsync = true,
        };
        await using (var node = await CoordinatorNode.StartEmbeddedAsync(Patient, loggers, Token))
        {
            await PutAsync(node, "k");
        }

        Assert.Empty(logs.Warnings);
    }

    private static async Task PutAsync(CoordinatorNode node, string key)
    {
        using var channel = GrpcChannel.ForAddress(node.ClientUrl);
        await new KV.KVClient(channel).PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8(key) }, cancellationToken: Token);
    }

    private static async Task<RangeResponse> ReadAllAsync(CoordinatorNode node)
    {
        using var channel = GrpcChannel.ForAddress(node.ClientUrl);
        var zero = ByteString.CopyFrom(0);
        return await new KV.KVClient(channel).RangeAsync(new RangeRequest { Key = zero, RangeEnd = zero }, cancellationToken: Token);
    }
}
