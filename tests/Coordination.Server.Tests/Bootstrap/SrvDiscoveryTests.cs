using Coordination.Fixtures.Dns;
using Coordination.Processes;
using Coordination.Server.Bootstrap;

namespace Coordination.Server.Tests.Bootstrap;

/// <summary>Tests <c>--discovery-srv</c> with a DNS server of the test.</summary>
public sealed class SrvDiscoveryTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("", "_etcd-server._tcp.cluster.test")]
    [InlineData("blue", "_etcd-server-blue._tcp.cluster.test")]
    [Trait("Tier", "System")]
    public async Task Members_find_each_other_by_their_records(string suffix, string record)
    {
        int[] ports = [ReservedPorts.Next(), ReservedPorts.Next()];
        await using var dns = new SrvServer(new() { [record] = ports });
        await using var nodes = new DiscoveringNodes();
        var discovery = Discovery(dns) with { SrvName = suffix };

        var started = await Task.WhenAll(
            nodes.StartAsync("a", ports[0], discovery), nodes.StartAsync("b", ports[1], discovery));

        Assert.Equal(started[0].ClusterId, started[1].ClusterId);
        Assert.Equal(["a", "b"], await DiscoveringNodes.ReadNamesAsync(started[0]));
    }

    [Fact]
    public async Task Member_that_is_missing_in_the_records_is_told_what_they_have()
    {
        await using var dns = new SrvServer(new() { ["_etcd-server._tcp.cluster.test"] = [1, 2] });
        await using var nodes = new DiscoveringNodes();

        var refusal = await Assert.ThrowsAsync<NodeStartException>(
            () => nodes.StartAsync("a", ReservedPorts.Next(), Discovery(dns)));

        Assert.StartsWith("cannot find local etcd member \"a\" in SRV records", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("http://localhost:1, http://localhost:2", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Record_with_another_scheme_than_the_member_does_not_count()
    {
        var port = ReservedPorts.Next();
        await using var dns = new SrvServer(new() { ["_etcd-server-ssl._tcp.cluster.test"] = [port] });
        await using var nodes = new DiscoveringNodes();

        var refusal = await Assert.ThrowsAsync<NodeStartException>(() => nodes.StartAsync("a", port, Discovery(dns)));

        Assert.StartsWith("cannot find local etcd member \"a\" in SRV records", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Missing_records_are_named()
    {
        await using var dns = new SrvServer([]);
        await using var nodes = new DiscoveringNodes();

        var refusal = await Assert.ThrowsAsync<NodeStartException>(
            () => nodes.StartAsync("a", ReservedPorts.Next(), Discovery(dns)));

        Assert.StartsWith(
            "--discovery-srv=cluster.test finds no members: lookup _etcd-server-ssl._tcp.cluster.test: no such host; "
            + "lookup _etcd-server._tcp.cluster.test: no such host.",
            refusal.Message, StringComparison.Ordinal);
    }

    private static DiscoveryOptions Discovery(SrvServer dns) => new() { SrvDomain = "cluster.test", SrvServer = dns.EndPoint };
}
