using Coordination.EmbeddedNodes;
using Coordination.Processes;

namespace Coordination.Server.Tests.Bootstrap;

/// <summary>Tests <c>--discovery-token</c> and <c>--discovery</c> with another cluster in the test's process.</summary>
public sealed class RendezvousDiscoveryTests
{
    private const string SizeKey = "/_etcd/registry/t1/_config/size";

    [Fact]
    [Trait("Tier", "System")]
    public async Task Members_find_each_other_and_later_ones_are_refused()
    {
        await using var other = await SingleNode.StartAsync();
        await other.Client.PutAsync(SizeKey, "2");
        await using var nodes = new DiscoveringNodes();
        var discovery = Discovery(other, "t1");

        var started = await Task.WhenAll(
            nodes.StartAsync("a", ReservedPorts.Next(), discovery),
            nodes.StartAsync("b", ReservedPorts.Next(), discovery));

        Assert.Equal(["a", "b"], await DiscoveringNodes.ReadNamesAsync(started[0]));
        var refusal = await Assert.ThrowsAsync<NodeStartException>(
            () => nodes.StartAsync("c", ReservedPorts.Next(), discovery));
        Assert.StartsWith("discovery: cluster is full: --discovery-token=t1 is for 2 members", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Members_find_each_other_by_the_url_of_a_directory()
    {
        await using var other = await SingleNode.StartAsync(static options => options with { HasV2 = true });
        await other.Client.PutAsync("/clusters/new/_config/size", "2");
        await using var nodes = new DiscoveringNodes();
        DiscoveryOptions discovery = new() { Url = new Uri(other.Node.ClientUrl, "/v2/keys/clusters/new") };

        var started = await Task.WhenAll(
            nodes.StartAsync("a", ReservedPorts.Next(), discovery),
            nodes.StartAsync("b", ReservedPorts.Next(), discovery));

        Assert.Equal(["a", "b"], await DiscoveringNodes.ReadNamesAsync(started[0]));
        var refusal = await Assert.ThrowsAsync<NodeStartException>(
            () => nodes.StartAsync("c", ReservedPorts.Next(), discovery));
        Assert.StartsWith("discovery: cluster is full: --discovery=http", refusal.Message, StringComparison.Ordinal);
        refusal = await Assert.ThrowsAsync<NodeStartException>(() => nodes.StartAsync(
            "d", ReservedPorts.Next(), new DiscoveryOptions { Url = new Uri(other.Node.ClientUrl, "/metrics?") }));
        Assert.StartsWith("discovery: bad discovery endpoint: http", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Certificate_of_the_other_cluster_is_not_checked_on_request()
    {
        await using var other = await SingleNode.StartAsync(static options => options with
        {
            ListenClientUrls = [new Uri("http://127.0.0.1:0"), new Uri("https://127.0.0.1:0")],
            ClientTls = new TlsOptions { GenerateCertificate = true },
        });
        await other.Client.PutAsync(SizeKey, "1");
        await using var nodes = new DiscoveringNodes();
        var discovery = new DiscoveryOptions { Token = "t1", Endpoints = [other.Node.ClientUrls[1]], SkipsCertificateChecks = true };

        var started = await nodes.StartAsync("a", ReservedPorts.Next(), discovery);

        Assert.Equal(["a"], await DiscoveringNodes.ReadNamesAsync(started));
    }

    [Fact]
    public async Task Member_with_data_does_not_need_the_other_cluster()
    {
        await using var nodes = new DiscoveringNodes();
        var port = ReservedPorts.Next();
        DiscoveryOptions discovery;
        ulong id;
        await using (var other = await SingleNode.StartAsync())
        {
            await other.Client.PutAsync(SizeKey, "1");
            discovery = Discovery(other, "t1");
            var first = await nodes.StartAsync("a", port, discovery);
            id = first.MemberId;
            await nodes.StopAsync(first);
        }

        Assert.Equal(id, (await nodes.StartAsync("a", port, discovery)).MemberId);
    }

    [Theory]
    [InlineData("t2", "discovery: size key not found")]
    [InlineData("t1", "discovery: size key is bad")]
    public async Task Wrong_token_is_explained(string token, string message)
    {
        await using var other = await SingleNode.StartAsync();
        await other.Client.PutAsync(SizeKey, "many");
        await using var nodes = new DiscoveringNodes();

        var refusal = await Assert.ThrowsAsync<NodeStartException>(
            () => nodes.StartAsync("a", ReservedPorts.Next(), Discovery(other, token)));

        Assert.StartsWith(message, refusal.Message, StringComparison.Ordinal);
    }

    private static DiscoveryOptions Discovery(SingleNode other, string token) =>
        new() { Token = token, Endpoints = [other.Node.ClientUrl] };
}
