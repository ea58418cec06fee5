using System.Net;
using Coordination.Discovery;
using Coordination.EmbeddedNodes;
using Coordination.Fixtures.Dns;
using Coordination.Protocol.Etcd;
using Coordination.Server.Hosting;
using Google.Protobuf;
using Grpc.Net.Client;

namespace Coordination.Server.Tests.Discovery;

/// <summary>A member as DNS server.</summary>
public sealed class DnsHostTests
{
    private const string Orders = "orders.service.coordination";
    private const string Key = "services/orders/a";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_member_answers_from_its_store()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(WithDns, null, Cancelled);
        using var channel = GrpcChannel.ForAddress(node.ClientUrl);
        var keys = new KV.KVClient(channel);

        await PutAsync(keys, """{"address":"10.0.0.1","port":80}""");
        await ExpectAsync(node, ReplyCode.NoError, "10.0.0.1");
        await PutAsync(keys, """{"address":"10.0.0.2","port":80}""");
        await ExpectAsync(node, ReplyCode.NoError, "10.0.0.2");
        await keys.DeleteRangeAsync(new DeleteRangeRequest { Key = ByteString.CopyFromUtf8(Key) }, cancellationToken: Cancelled);
        await ExpectAsync(node, ReplyCode.NoSuchName);

        using var http = new HttpClient();
        var metrics = await http.GetStringAsync(new Uri(node.ClientUrl, "/metrics"), Cancelled);
        Assert.Contains("coordination_dns_replies_total{result=\"NXDOMAIN\"} ", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_without_the_setting_has_no_server()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, Cancelled);

        Assert.Empty(node.DnsEndPoints);
    }

    [Fact]
    public void A_witness_says_that_it_has_no_server()
    {
        var options = WithDns(NodeOptions.Default);

        Assert.Empty(ListeningNotices.Of(options));
        var notice = Assert.Single(ListeningNotices.Of(options with { Witness = options.Name }));
        Assert.StartsWith("--dns-listen has no effect", notice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_taken_port_prevents_the_start()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(WithDns, null, Cancelled);
        var taken = node.DnsEndPoints[0];

        var failure = await Assert.ThrowsAsync<NodeStartException>(() => CoordinatorNode.StartEmbeddedAsync(
            options => options with { Dns = new DnsOptions { Listen = [taken] } }, null, Cancelled));

        Assert.Contains($"DNS cannot use {taken}", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task With_authentication_the_server_reads_what_its_user_may_read()
    {
        await using var guarded = await GuardedNode.StartAsync(options => WithDns(options) with { RegistryUser = "ada" });
        var root = await guarded.SignInAsync("root");
        await guarded.Keys.PutAsync(
            new PutRequest { Key = ByteString.CopyFromUtf8(Key), Value = ByteString.CopyFromUtf8("""{"address":"10.0.0.1"}""") }, root,
            cancellationToken: Cancelled);
        await ExpectAsync(guarded.Node, ReplyCode.ServerFailure);

        var registry = new Permission { Key = ByteString.CopyFromUtf8("services/"), RangeEnd = ByteString.CopyFromUtf8("services0") };
        await guarded.Auth.RoleGrantPermissionAsync(
            new AuthRoleGrantPermissionRequest { Name = "a", Perm = registry }, root, cancellationToken: Cancelled);
        await ExpectAsync(guarded.Node, ReplyCode.NoError, "10.0.0.1");

        await guarded.Auth.RoleRevokePermissionAsync(
            new AuthRoleRevokePermissionRequest { Role = "a", Key = registry.Key, RangeEnd = registry.RangeEnd }, root,
            cancellationToken: Cancelled);
        await ExpectAsync(guarded.Node, ReplyCode.ServerFailure);
    }

    private static NodeOptions WithDns(NodeOptions options) =>
        options with { Dns = new DnsOptions { Listen = [new IPEndPoint(IPAddress.Loopback, 0)] } };

    private static async Task PutAsync(KV.KVClient keys, string value) => await keys.PutAsync(
        new PutRequest { Key = ByteString.CopyFromUtf8(Key), Value = ByteString.CopyFromUtf8(value) }, cancellationToken: Cancelled);

    /// <summary>Asks until the reply is as expected.</summary>
    private static Task ExpectAsync(CoordinatorNode node, ReplyCode code, params string[] addresses)
    {
        var server = node.DnsEndPoints[0];
        return Eventually.Holds(
            async () =>
            {
                var reply = await UdpClientSocket.AskAsync(server, Question.Of(Orders, RecordType.Address));
                return reply.Code == code && reply.Answers.SequenceEqual(addresses);
            });
    }
}
