using System.Net;
using System.Net.Sockets;
using Coordination.Fixtures.Dns;
using Microsoft.Extensions.Logging.Abstractions;
using static Coordination.Discovery.Tests.Dns.Zones.TestZone;

namespace Coordination.Discovery.Tests.Dns.Serving;

/// <summary>Replies that need another server. A second server with another domain is the resolver.</summary>
public sealed class OutsideNameTests : IDisposable
{
    private const string Foreign = "web.service.example";

    private readonly TestServer _resolver = new(new DnsOptions { Domain = "example" }, Instance("web", "10.0.0.7"));

    [Fact]
    public async Task Other_domains_are_forwarded_to_the_first_resolver_that_answers()
    {
        using var refusing = new TestServer(new DnsOptions { Domain = "other" });
        using var server = new TestServer(new DnsOptions { Forward = [refusing.EndPoint, _resolver.EndPoint] });

        var reply = await server.AskAsync(Foreign);

        Assert.Equal((0x1234, "10.0.0.7"), (reply.Id, Assert.Single(reply.Answers)));
        Assert.Equal(ReplyCode.NoSuchName, (await server.AskAsync("missing.service.example")).Code);
        Assert.Equal(ReplyCode.ServerFailure, (await server.AskAsync("unknown.test")).Code);
        Assert.Equal(ReplyCode.NoSuchName, (await server.AskAsync("missing.service.coordination")).Code);
        var response = await Programs.DnsExchange.ByTcpAsync(
            server.EndPoint, Question.Of(Foreign, RecordType.Address), TestContext.Current.CancellationToken);
        Assert.Equal(["10.0.0.7"], new ReceivedReply(response).Answers);
    }

    [Theory]
    [InlineData("10.1.0.9", ReplyCode.NoError)]
    [InlineData("10.2.0.9", ReplyCode.Refused)]
    public async Task Only_allowed_clients_are_forwarded(string client, ReplyCode code) =>
        Assert.Equal(code, (await AskAsync(Foreign, RecordType.Address, client)).Code);

    [Theory]
    [InlineData("db", RecordType.Address, "db.example.org 192.0.2.1")]
    [InlineData("db", RecordType.AddressV6, "db.example.org 2001:db8::1")]
    [InlineData("db", RecordType.Alias, "db.example.org")]
    [InlineData("unknown", RecordType.Address, "unknown.example.org")]
    public async Task An_alias_has_the_addresses_of_its_host(string service, RecordType type, string expected) =>
        Assert.Equal(expected, string.Join(' ', (await AskAsync($"{service}.service.coordination", type, "10.2.0.9")).Answers));

    [Fact]
    public void A_server_does_not_forward_to_itself() => Assert.Single(
        new DnsOptions { Listen = [new(IPAddress.IPv6Any, 53)], Forward = [new(IPAddress.Loopback, 53)] }.FindProblems());

    public void Dispose() => _resolver.Dispose();

    private async Task<ReceivedReply> AskAsync(string name, RecordType type, string client)
    {
        var options = new DnsOptions { Forward = [_resolver.EndPoint], ForwardClients = [IPNetwork.Parse("10.1.0.0/16")] };
        var content = With(Instance("db", "db.example.org"), Instance("unknown", "unknown.example.org")).Content;
        var outside = new OutsideNames(options, static host => host == "db.example.org"
            ? [IPAddress.Parse("192.0.2.1"), IPAddress.Parse("2001:db8::1")]
            : throw new SocketException((int)SocketError.HostNotFound));
        var responder = new DnsResponder(
            new DnsZone(options, () => content, TimeProvider.System, Random.Shared), new ReplyLimiter(0, TimeProvider.System), null, 512,
            NullLogger.Instance, outside);
        var (question, writer) = (Question.Of(name, type), new DnsReply(new byte[DnsReply.SizeMax]));
        var reply = responder.AnswerMessage(question, writer, IPAddress.Loopback);
        return new ReceivedReply(
            writer.IsPending ? await responder.CompleteAsync(question, writer, IPAddress.Parse(client), isTcp: false) : reply);
    }
}
