using System.Net;
using System.Net.Sockets;
using Coordination.Client;
using Coordination.Processes;
using Coordination.Recipes;
using Coordination.Server;

namespace Coordination.Api.Tests.Calls;

public sealed class ExpectedClusterTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("own")]
    [InlineData("own with a new id")]
    public async Task A_client_skips_another_cluster_and_finds_its_own_after_a_wipe(string successor)
    {
        var url = LoopbackPorts.Find().ClientUrl;
        await using var other = await StartAsync("other", LoopbackPorts.Find().ClientUrl);
        await using var observer = new CoordinationClient($"{other.ClientUrl}");
        var before = await observer.KeyValues.PutAsync("k", "other", cancellationToken: Token);
        await using var client = new CoordinationClient(
            new CoordinationClientOptions { Endpoints = { url, other.ClientUrl }, RequestTimeout = TimeSpan.FromMinutes(1) });
        await using (await StartAsync("own", url))
        {
            await client.KeyValues.PutAsync("k", "lost", cancellationToken: Token);
        }

        var acquiring = new DistributedMutex(client.Root, "lock").AcquireAsync(Token);
        var writing = client.KeyValues.PutAsync("written", "v", cancellationToken: Token);
        await using var wiped = await StartAsync(successor, url);
        await using var held = await acquiring;
        await writing;

        Assert.Null((await client.KeyValues.GetAsync("k", cancellationToken: Token)).KeyValue);
        Assert.Equal(before.Revision + 1, (await observer.KeyValues.PutAsync("k", "other", cancellationToken: Token)).Revision);
    }

    [Fact]
    public async Task Another_cluster_processes_no_call_stream_or_session()
    {
        await using var other = await StartAsync("other", LoopbackPorts.Find().ClientUrl);
        var (pin, options) = (new ClusterPin(endpointCount: 2), new CoordinationClientOptions());
        pin.Observe(new Uri("http://own"), new ClusterName("1"), hasLeader: true);
        using var endpoint = new Client.Endpoint(other.ClientUrl, options, pin);
        using var separate = endpoint.ConnectSeparately();
        using var stream = new Protocol.Etcd.Lease.LeaseClient(separate).LeaseKeepAlive(cancellationToken: Token);
        using var connection = new TcpClient(other.ClientUrl.Host, other.ClientUrl.Port);

        Grpc.Core.RpcException[] refusals =
        [
            await Assert.ThrowsAsync<Grpc.Core.RpcException>(() => stream.ResponseStream.MoveNext(Token)),
            await Assert.ThrowsAsync<Grpc.Core.RpcException>(
                () => endpoint.Leases.LeaseGrantAsync(new() { TTL = 600 }, cancellationToken: Token).ResponseAsync),
        ];
        var upgrade = WebSocketUpgrade.Run(connection.GetStream(), other.ClientUrl.Authority, pin.Name);

        Assert.True(upgrade is { IsAccepted: false, Cluster: not (null or "1") }, $"{upgrade}");
        Assert.All(refusals, static refusal => Assert.Equal(FailureKind.NotDone, CallFailure.KindOf(refusal)));
        Assert.Contains("this client uses cluster 1", CallFailure.ReasonOf(refusals[1]), StringComparison.Ordinal);
        Assert.Contains("this client uses cluster 1", await endpoint.IdentifyAsync(), StringComparison.Ordinal);
        var leases = await endpoint.Leases.LeaseLeasesAsync(new(), [new(ClusterGuard.Header, ClusterGuard.Any)], cancellationToken: Token);
        Assert.Empty(leases.Leases);
    }

    [Theory]
    [InlineData("", HttpStatusCode.OK)]
    [InlineData(";bootstrap=2", HttpStatusCode.PreconditionFailed)]
    [InlineData(";restored=5", HttpStatusCode.PreconditionFailed)]
    public async Task A_member_refuses_requests_for_another_incarnation_of_its_cluster(string incarnation, HttpStatusCode expected)
    {
        await using var node = await StartAsync("own", LoopbackPorts.Find().ClientUrl);
        using var http = new HttpClient { DefaultRequestHeaders = { { ClusterGuard.Header, $"{node.ClusterId:x}{incarnation}" } } };

        using var response = await http.GetAsync(new Uri(node.ClientUrl, "/health"), Token);

        Assert.Equal(expected, response.StatusCode);
    }

    [Fact]
    public async Task A_member_names_its_cluster_without_a_sign_in()
    {
        await using var node = await EmbeddedNodes.GuardedNode.StartAsync();
        var pin = new ClusterPin(endpointCount: 2);
        using var endpoint = new Client.Endpoint(node.Node.ClientUrl, new CoordinationClientOptions(), pin);

        Assert.Null(await endpoint.IdentifyAsync());

        Assert.Equal($"{(await node.PutAsync("a", await node.SignInAsync("ada"))).Header.ClusterId:x}", new ClusterName(pin.Name!).Id);
    }

    private static Task<CoordinatorNode> StartAsync(string cluster, Uri url) => CoordinatorNode.StartEmbeddedAsync(
        options => options with { InitialClusterToken = cluster, ListenClientUrls = [url], AdvertiseClientUrls = [url] }, null, Token);
}
