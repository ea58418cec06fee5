using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Coordination.Fixtures.Dns;
using Microsoft.Extensions.Logging.Abstractions;
using static Coordination.Discovery.Tests.Dns.Zones.TestZone;

namespace Coordination.Discovery.Tests.Dns.Serving;

/// <summary>The server on real ports.</summary>
public sealed class ServerTests
{
    private const string Orders = "orders.service.coordination";

    [Fact]
    public async Task Replies_come_from_the_address_that_was_asked()
    {
        using var server = new TestServer(new DnsOptions { Listen = [new IPEndPoint(IPAddress.IPv6Any, 0)] });

        foreach (var address in (string[])["127.0.0.1", "127.0.0.2", "127.0.0.2", "::1", "::1", "127.0.0.3"])
        {
            var endPoint = new IPEndPoint(IPAddress.Parse(address), server.EndPoint.Port);
            var reply = await UdpClientSocket.AskAsync(endPoint, Question.Of("coordination", RecordType.NameServer));
            Assert.Equal([address], reply.DataOf(ReplySection.Additional));
            using var connection = await TcpClientConnection.OpenAsync(endPoint);
            await connection.SendAsync(TcpClientConnection.Frame(Question.Of("coordination", RecordType.NameServer)));
            Assert.Equal([address], (await connection.ReceiveAsync()).DataOf(ReplySection.Additional));
        }
    }

    [Fact]
    public void A_taken_port_is_reported()
    {
        using var server = new TestServer();

        var error = Assert.Throws<IOException>(() => new DnsServer(
            new DnsOptions { Listen = [server.EndPoint] }, () => RegistryContent.Unknown, TimeProvider.System, null, NullLogger.Instance));

        Assert.Contains(server.EndPoint.ToString(), error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_port_can_be_used_again_after_the_server()
    {
        IPEndPoint endPoint;
        using (var before = new TestServer())
        {
            endPoint = before.EndPoint;
            await before.AskAsync(Orders);
        }

        using var after = new TestServer(new DnsOptions { Listen = [endPoint] }, Instance("orders", "10.0.0.1"));
        Assert.Equal(["10.0.0.1"], (await after.AskAsync(Orders)).Answers);
    }

    [Fact]
    public async Task Packets_without_a_query_do_not_stop_the_server()
    {
        using var server = new TestServer(null, Instance("orders", "10.0.0.1"));
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        var random = new Random(7);
        for (var packet = 0; packet < 2_000; packet++)
        {
            var bytes = new byte[packet % 100 == 0 ? 60_000 : random.Next(0, 64)];
            random.NextBytes(bytes);
            await client.SendToAsync(bytes, server.EndPoint);
        }

        Assert.Equal(["10.0.0.1"], (await server.AskAsync(Orders)).Answers);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Senders_that_cannot_receive_a_reply_do_not_delay_others()
    {
        using var server = new TestServer(null, Instance("orders", "10.0.0.1"));
        using var unanswerable = new UnanswerableClient(server.EndPoint);
        var query = Question.Of(Orders, RecordType.Address);
        var started = Stopwatch.GetTimestamp();

        // A pause of 10 ms for each of these packets would take minutes.
        for (var round = 0; round < 50; round++)
        {
            for (var packet = 0; packet < 500; packet++)
            {
                await unanswerable.SendAsync(query);
            }

            Assert.Equal(["10.0.0.1"], (await server.AskAsync(Orders)).Answers);
            Assert.InRange(Stopwatch.GetElapsedTime(started), TimeSpan.Zero, TimeSpan.FromSeconds(60));
        }
    }

    [Fact]
    public async Task A_connection_carries_several_queries()
    {
        using var server = new TestServer(null, Enumerable.Range(0, 100).Select(number => Instance("orders", $"10.0.0.{number}")));
        using var connection = await TcpClientConnection.OpenAsync(server.EndPoint);
        var query = TcpClientConnection.Frame(Question.Of(Orders, RecordType.Service));

        await connection.SendAsync([.. query, .. query, .. query.AsSpan(0, 7)]);
        Assert.Equal(100, (await connection.ReceiveAsync()).Answers.Count);
        Assert.Equal(100, (await connection.ReceiveAsync()).Answers.Count);
        await connection.SendAsync(query[7..]);
        Assert.Equal(100, (await connection.ReceiveAsync()).Answers.Count);
    }

    [Fact]
    public async Task A_connection_without_queries_ends()
    {
        using var server = new TestServer();
        foreach (var bytes in (byte[][])[[0, 0], [0, 11, 0], [0xFF, 0xFF, 0], [0, 12, 0, 0, 0x80, 0, 0, 1, 0, 0, 0, 0, 0, 0]])
        {
            using var connection = await TcpClientConnection.OpenAsync(server.EndPoint);
            await connection.SendAsync(bytes);
            await connection.ExpectEndAsync();
        }
    }

    [Fact]
    public async Task Silent_and_slow_connections_end()
    {
        var zone = new DnsZone(new DnsOptions(), () => RegistryContent.Unknown, TimeProvider.System, Random.Shared);
        var responder = new DnsResponder(zone, new ReplyLimiter(0, TimeProvider.System), null, 512, NullLogger.Instance);
        using var port = new TcpPort(new IPEndPoint(IPAddress.Loopback, 0), responder, TimeSpan.FromMilliseconds(100));
        _ = port.RunAsync();
        using var silent = await TcpClientConnection.OpenAsync(port.EndPoint);
        using var slow = await TcpClientConnection.OpenAsync(port.EndPoint);
        await slow.SendAsync(0, 40, 1);

        await silent.ExpectEndAsync();
        await slow.ExpectEndAsync();
    }

    [Fact]
    public async Task A_client_with_many_connections_does_not_keep_others_out()
    {
        using var server = new TestServer();
        List<TcpClientConnection> connections = [];
        try
        {
            for (var count = 0; count < TcpPort.ConnectionsPerClientMax; count++)
            {
                connections.Add(await TcpClientConnection.OpenAsync(server.EndPoint));
            }

            // The replies show that the server has accepted the connections before.
            await connections[^1].SendAsync(TcpClientConnection.Frame(Question.Of("coordination", RecordType.Authority)));
            await connections[^1].ReceiveAsync();
            await TcpClientConnection.ExpectRefusalAsync(server.EndPoint);

            using var other = await TcpClientConnection.OpenAsync(server.EndPoint, from: "127.0.0.9");
            await other.SendAsync(TcpClientConnection.Frame(Question.Of("coordination", RecordType.Authority)));
            Assert.Single((await other.ReceiveAsync()).Answers);
        }
        finally
        {
            connections.ForEach(connection => connection.Dispose());
        }
    }
}
