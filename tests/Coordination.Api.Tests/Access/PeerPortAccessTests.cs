using System.Net;
using System.Net.Sockets;
using Coordination.EmbeddedNodes;
using Coordination.Processes;
using Coordination.Server;
using Grpc.AspNetCore.Server;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Api.Tests.Access;

/// <summary>
/// Calls everything on the port for members as a client. This port has no users: without TLS only the metadata between members is checked,
/// and with it the certificates.
/// </summary>
public sealed class PeerPortAccessTests(SecuredNode secured) : IClassFixture<SecuredNode>
{
    /// <summary>Members and versions, for members that join, and whether this one skips an entry that another member skips.</summary>
    private static readonly string[] OpenRoutes = ["/version", "/members", "/skipped-entries/{entry}"];

    /// <summary>The only route that changes something. It needs the id of the cluster.</summary>
    private const string WitnessRoute = "/members/{id}/witness";

    public static TheoryData<string> Methods =>
    [
        "/coordination.peer.v1.PeerTransport/Messages", "/coordination.peer.v1.PeerTransport/Forward",
        "/coordination.peer.v1.PeerTransport/ForwardUrgent", "/coordination.peer.v1.PeerTransport/Ping",
        "/coordination.peer.v1.PeerTransport/SendSnapshot", "/etcdserverpb.Watch/Watch",
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private Uri Url => new($"http://{secured.Node.Foundation.Ports.Peer[0].Bound}");

    [Fact]
    public async Task Every_method_and_route_is_in_the_table()
    {
        using var client = new HttpClient();
        await client.GetStringAsync(new Uri(Url, "/version"), Token);
        var application = await secured.Node.Foundation.PeerPort!.Application;
        var endpoints = application!.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>().ToList();
        var methods = endpoints.Select(static endpoint => endpoint.Metadata.GetMetadata<GrpcMethodMetadata>()?.Method.FullName);
        var routes = endpoints.Where(static endpoint => endpoint.Metadata.GetMetadata<GrpcMethodMetadata>() is null)
            .Select(static endpoint => endpoint.RoutePattern.RawText!)
            .Where(static route => !route.EndsWith("{unimplementedMethod:grpcunimplemented}", StringComparison.Ordinal));

        Assert.Equal(Methods.Select(static row => row.Data).Order(), methods.OfType<string>().Distinct().Order());
        Assert.Equal(OpenRoutes.Append(WitnessRoute).Order(), routes.Distinct().Order());
    }

    [Fact]
    public async Task Request_for_a_witness_needs_the_id_of_the_cluster()
    {
        using var client = new HttpClient();
        var target = new Uri(Url, WitnessRoute.Replace("{id}", "1", StringComparison.Ordinal));

        using var answer = await client.PutAsync(target, null, Token);

        Assert.Equal(HttpStatusCode.Forbidden, answer.StatusCode);
    }

    [Theory, MemberData(nameof(Methods))]
    public async Task A_method_refuses_clients_whoever_they_are(string method)
    {
        using var channel = GrpcChannel.ForAddress(Url);
        foreach (var token in new[] { null, "wrong", secured.Token, secured.RootToken })
        {
            var refusal = await Assert.ThrowsAsync<RpcException>(() => CallAsync(channel, method, token));

            Assert.Equal(StatusCode.FailedPrecondition, refusal.StatusCode);
            Assert.EndsWith("its sender is not a member of a cluster.", refusal.Status.Detail, StringComparison.Ordinal);
        }
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task With_tls_everything_refuses_clients_without_a_certificate_of_a_member()
    {
        using var authority = new TestCertificateAuthority();
        using var other = new TestCertificateAuthority();
        var member = authority.IssueServer("member");
        await using var node = await CoordinatorNode.StartEmbeddedAsync(
            options => options with
            {
                ListenPeerUrls = [new Uri("https://127.0.0.1:0")],
                PeerTls = new TlsOptions
                {
                    CertificateFile = member.CertificateFile,
                    KeyFile = member.KeyFile,
                    AuthorityFile = authority.CertificateFile,
                    RequireClientCertificate = true,
                    AllowedCommonNames = ["member"],
                },
            },
            null, Token);
        var url = new Uri($"https://{node.Foundation.Ports.Peer[0].Bound}");

        foreach (var path in Methods.Select(static row => row.Data).Concat(OpenRoutes))
        {
            foreach (var certificate in new[] { null, other.IssueClient("member"), authority.IssueClient("user") })
            {
                await Assert.ThrowsAnyAsync<HttpRequestException>(() => GetAsync(new Uri(url, path), certificate));
            }
        }

        Assert.Equal(HttpStatusCode.OK, await GetAsync(new Uri(url, "/members"), member));

        // The greeting of a connection for messages, without TLS.
        using var plain = new TcpClient();
        await plain.ConnectAsync(url.Host, url.Port, Token);
        await plain.GetStream().WriteAsync(
            (byte[])[
                0xC0, (byte)'M', (byte)'S', 1, .. BitConverter.GetBytes(node.ClusterId), .. BitConverter.GetBytes(1UL),
                .. BitConverter.GetBytes(node.MemberId),
            ],
            Token);
        Assert.NotEqual(1, plain.GetStream().ReadByte());

        async Task<HttpStatusCode> GetAsync(Uri address, TestCertificate? certificate)
        {
            using var client = new HttpClient(new SocketsHttpHandler { SslOptions = authority.ClientOptions(certificate) });
            using var response = await client.GetAsync(address, Token);
            return response.StatusCode;
        }
    }

    private static async Task CallAsync(GrpcChannel channel, string method, string? token)
    {
        var bytes = new Marshaller<byte[]>(static message => message, static message => message);
        var path = method.Split('/');
        var calls = token is null ? channel.CreateCallInvoker() : Users.With(channel, token);
        using var call = calls.AsyncDuplexStreamingCall(
            new Method<byte[], byte[]>(MethodType.DuplexStreaming, path[1], path[2], bytes, bytes), null,
            new CallOptions(deadline: DateTime.UtcNow.AddSeconds(30), cancellationToken: Token));
        if (method.EndsWith("/Ping", StringComparison.Ordinal))
        {
            // Calls with streams are refused before the first message, which would then fail instead.
            await call.RequestStream.WriteAsync([], Token);
            await call.RequestStream.CompleteAsync();
        }

        await call.ResponseStream.MoveNext(Token);
    }
}
