using System.Globalization;
using System.Text;
using System.Text.Json;
using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Members;
using Coordination.Protocol.Etcd;
using Coordination.Server;
using Coordination.StateMachine.Metadata;
using DowngradeAction = Coordination.Protocol.Etcd.DowngradeRequest.Types.DowngradeAction;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Partitioning.Tests.Members;

/// <summary>Tests the version of the cluster during upgrades and downgrades.</summary>
public sealed class ClusterVersionTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Cluster_has_the_lowest_version_of_its_members()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 2);
        await PublishAsync(cluster["n2"], "3.5.21");

        Assert.Equal("3.5.0", await ReadVersionAsync(cluster["n2"].ClientUrl));
        var status = await new Maintenance.MaintenanceClient(cluster.Channel("n2"))
            .StatusAsync(new StatusRequest(), cancellationToken: Token);
        Assert.Equal(("3.6.14", "3.5.0"), (status.Version, status.StorageVersion));
        using var http = new HttpClient();
        Assert.Contains(
            "etcd_cluster_version{cluster_version=\"3.5\"} 1",
            await http.GetStringAsync(new Uri(cluster["n2"].ClientUrl, "/metrics"), Token),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Upgraded_member_raises_the_version_of_the_cluster()
    {
        await using var node = await SingleNode.StartAsync();
        await PublishAsync(node.Node, "3.5.21");

        await node.RestartAsync();

        Assert.Equal("3.6.0", await ReadVersionAsync(node.Node.ClientUrl));
    }

    [Fact]
    public async Task Earlier_release_than_that_of_the_cluster_does_not_start()
    {
        await using var node = await SingleNode.StartAsync();
        await PublishAsync(node.Node, "3.7.1");

        var refusal = await Assert.ThrowsAsync<NodeStartException>(node.RestartAsync);

        Assert.StartsWith(
            "invalid downgrade; server version is lower than determined cluster version", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Downgrade_is_validated_enabled_and_cancelled()
    {
        await using var node = await StartUpgradedAsync();
        using var channel = GrpcChannel.ForAddress(node.Node.ClientUrl);
        var maintenance = new Maintenance.MaintenanceClient(channel);

        await AssertRefusedAsync(maintenance, DowngradeAction.Validate, "x", "etcdserver: wrong downgrade target version format");
        await AssertRefusedAsync(maintenance, DowngradeAction.Validate, "3.4", "etcdserver: invalid downgrade target version");
        await AssertRefusedAsync(maintenance, DowngradeAction.Enable, "3.6", "etcdserver: invalid downgrade target version");
        await AssertRefusedAsync(maintenance, DowngradeAction.Cancel, "", "etcdserver: no inflight downgrade job");
        Assert.Equal("3.6", await CallAsync(maintenance, DowngradeAction.Validate, "3.5"));
        Assert.Equal("3.6", await CallAsync(maintenance, DowngradeAction.Enable, "3.5.0"));
        var status = await maintenance.StatusAsync(new StatusRequest(), cancellationToken: Token);
        Assert.Equal((true, "3.5.0"), (status.DowngradeInfo.Enabled, status.DowngradeInfo.TargetVersion));
        Assert.Equal("3.5.0", await ReadVersionAsync(node.Node.ClientUrl));
        await AssertRefusedAsync(maintenance, DowngradeAction.Enable, "3.4", "etcdserver: cluster has a downgrade job in progress");
        await CallAsync(maintenance, DowngradeAction.Cancel, "");
        Assert.Equal("3.6.0", await ReadVersionAsync(node.Node.ClientUrl));
    }

    [Fact]
    public async Task New_formats_begin_when_the_upgrade_is_finalized()
    {
        await using var node = await StartUpgradedAsync();
        using var channel = GrpcChannel.ForAddress(node.Node.ClientUrl);
        var (members, directory) = (node.Node.Foundation.Members, node.Node.Foundation.Directory);
        Assert.Equal((true, false, 0UL), (members.CanOwnLeases(), members.CanUseReserves(), directory.Identity.Features));

        await CallAsync(new Maintenance.MaintenanceClient(channel), DowngradeAction.Finalize, "");

        Assert.True(members.CanUseReserves());
        await Eventually.Holds(() => directory.Identity.Features == ClusterMembers.Latest);
    }

    [Fact]
    public async Task New_cluster_needs_no_finalization()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 2);

        await Eventually.Holds(() => cluster.Names.All(name => cluster[name].Foundation.Directory.Identity.Features > ClusterFormat.First));
        Assert.True(cluster["n1"].Foundation.Members.CanUseReserves());
    }

    [Fact]
    public async Task Release_does_not_start_after_a_later_one_was_finalized()
    {
        await using var node = await SingleNode.StartAsync();
        var metadata = node.Node.Foundation.Store.Default.Metadata;
        await metadata.TryWriteAsync([ClusterFormat.Write(metadata.Current, ClusterMembers.Latest + 1)]);

        var refusal = await Assert.ThrowsAsync<NodeStartException>(node.RestartAsync);

        Assert.Contains("The data are intact. Start the later release.", refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>Starts a node whose metadata and identity are as 0.3.0 leaves them.</summary>
    private static async Task<SingleNode> StartUpgradedAsync()
    {
        var node = await SingleNode.StartAsync();
        var foundation = node.Node.Foundation;
        await foundation.Store.Default.Metadata.TryWriteAsync(
            [new MetadataWrite("cluster-format", MetadataCondition.None, null), MemberRows.WriteFeatures(node.Node.MemberId, 14)]);
        foundation.Directory.Store(foundation.Directory.Identity with { Features = 0 });
        await node.RestartAsync();
        return node;
    }

    private static async Task PublishAsync(CoordinatorNode node, string version)
    {
        var row = string.Create(CultureInfo.InvariantCulture, $"member-versions/{node.MemberId:x16}");
        await node.Foundation.Store.Default.Metadata.TryWriteAsync(
            [new MetadataWrite(row, MetadataCondition.None, Encoding.UTF8.GetBytes(version))]);
    }

    private static async Task<string?> ReadVersionAsync(Uri url)
    {
        using var http = new HttpClient();
        using var version = JsonDocument.Parse(await http.GetStringAsync(new Uri(url, "/version"), Token));
        return version.RootElement.GetProperty("etcdcluster").GetString();
    }

    private static async Task<string> CallAsync(Maintenance.MaintenanceClient maintenance, DowngradeAction action, string version) =>
        (await maintenance.DowngradeAsync(new DowngradeRequest { Action = action, Version = version }, cancellationToken: Token)).Version;

    private static async Task AssertRefusedAsync(
        Maintenance.MaintenanceClient maintenance, DowngradeAction action, string version, string message)
    {
        var refusal = await Assert.ThrowsAsync<RpcException>(() => CallAsync(maintenance, action, version));
        Assert.Equal(message, refusal.Status.Detail);
    }
}
