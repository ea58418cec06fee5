using System.IO.Pipelines;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Coordination.Proxy.Tests.Tls;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Proxy.Tests.ProxyProtocol;

/// <summary>Tests the PROXY protocol with HAProxy as the load balancer and as the instance.</summary>
[Trait("Tier", "System")]
public sealed class LoadBalancerTests(BalancedProxy site) : IClassFixture<BalancedProxy>
{
    private const string Client = "127.0.0.77";
    private const string Request = "GET /web/ HTTP/1.0\r\nHost: edge.test\r\n\r\n";
    private const string Line = "PROXY TCP4 192.0.2.1 192.0.2.2 1000 80\r\n";

    /// <summary>Version 2 with an empty field and then the field for TLS, up to its flags.</summary>
    private const string Binary = "\r\n\r\n\0\r\nQUIT\n!\u0011\0\u0017\n\0\0\n\n\0\0\n\0P\0P\u0004\0\0 \0\u0005";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("http", "v1")]
    [InlineData("http", "v2")]
    [InlineData("https", "v1")]
    [InlineData("https", "v2")]
    public async Task An_HTTP_instance_gets_the_address_of_the_client(string port, string version)
    {
        await using var connection = await Connect(Client, site.PortOf(port, version));
        await using var secure = new SslStream(connection);
        if (port == "https")
        {
            var options = TlsClient.Options(site.Authority, own: null);
            options.TargetHost = "edge.test";
            await secure.AuthenticateAsClientAsync(options, Token);
        }

        Assert.EndsWith($"<{Client}>", await Send(port == "https" ? secure : connection, Request), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("tcp-v1", null)]
    [InlineData("tcp-v2", null)]
    [InlineData("tcp-v1", "v2")]
    [InlineData("tcp-v2", "v1")]
    public async Task A_TCP_instance_gets_both_addresses_of_the_connection(string port, string? version)
    {
        await using var connection = await Connect(Client, site.PortOf(port, version));
        var expected = $"<{Client}> {((IPEndPoint)connection.Socket.LocalEndPoint!).Port} {connection.Socket.RemoteEndPoint}";

        Assert.EndsWith(expected, await Send(connection, Request), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(BalancedProxy.Balancer, "http", "PROXY TCP6 2001:db8::1 2001:db8::2 1 2\r\n", "<2001:db8::1>")]
    [InlineData(BalancedProxy.Balancer, "tcp-v1", "PROXY TCP6 2001:db8::1 2001:db8::2 1 2\r\n", "<2001:db8::1> 1 2001:db8::2:2")]
    [InlineData(BalancedProxy.Balancer, "tcp-v2", "PROXY TCP6 2001:db8::1 2001:db8::2 1 2\r\n", "<2001:db8::1> 1 2001:db8::2:2")]
    [InlineData(BalancedProxy.Balancer, "http", "PROXY UNKNOWN\r\n", $"<{BalancedProxy.Balancer}>")]
    [InlineData(BalancedProxy.Balancer, "plain", "", $"<{BalancedProxy.Balancer}>")]
    [InlineData(Client, "http", "", $"<{Client}>")]
    public async Task The_address_comes_from_the_header_or_else_from_the_socket(string from, string port, string header, string seen)
    {
        await using var connection = await Connect(from, site.PortOf(port));

        Assert.EndsWith(seen, await Send(connection, header + Request), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("http")]
    [InlineData("tcp-v1")]
    public async Task A_header_from_a_stranger_is_an_invalid_request(string port)
    {
        await using var connection = await Connect(Client, site.PortOf(port));

        Assert.Matches(@"^HTTP/1\.[01] (400|505) ", await Send(connection, Line + Request));
    }

    [Theory]
    [InlineData("http")]
    [InlineData("https")]
    [InlineData("tcp-v1")]
    public async Task A_connection_from_the_balancer_without_a_complete_header_is_closed(string port)
    {
        await using var half = await Connect(BalancedProxy.Balancer, site.PortOf(port));
        await half.WriteAsync(Encoding.ASCII.GetBytes(Line[..20]), Token);
        await using var none = await Connect(BalancedProxy.Balancer, site.PortOf(port));

        Assert.Empty(await Send(none, Request));
        half.Socket.Shutdown(SocketShutdown.Send);
        Assert.Empty(await Read(half));
    }

    [Fact]
    public async Task TLS_can_end_at_the_balancer_and_its_health_checks_can_have_a_header()
    {
        (string Port, string Start, int Status)[] cases =
        [
            ("http", $"{Line}GET /web/", 308), ("http", "PROXY TCP4 192.0.2.1 192.0.2.2 1000 443\r\nGET /web/", 200),
            ("http", $"{Binary}\0\0\0\0\0GET /web/", 308), ("http", $"{Binary}\u0001\0\0\0\0GET /web/", 200),
            ("admin", $"{Line}GET /readyz", 200), ("admin", $"{Binary}\0\0\0\0\0GET /readyz", 200), ("admin", "GET /readyz", 200),
        ];
        foreach (var (port, start, status) in cases)
        {
            await using var connection = await Connect(BalancedProxy.Balancer, site.PortOf(port));
            var response = await Send(connection, $"{start} HTTP/1.0\r\nHost: secure.test\r\n\r\n");
            Assert.StartsWith($"HTTP/1.1 {status} ", response, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Half_a_header_times_out()
    {
        var (time, pipe, address) = (new FakeTimeProvider(), new Pipe(), new IPEndPoint(IPAddress.Loopback, 1));
        var receiver = new ProxyHeaderReceiver([], [], time, NullLogger<ProxyHeaderReceiver>.Instance);
        await pipe.Writer.WriteAsync(Encoding.ASCII.GetBytes(Line[..20]), Token);

        var receiving = receiver.ReceiveAsync(pipe.Reader.AsStream(), new ProxyHeader(address, address), Token);
        Assert.False(receiving.IsCompleted);
        time.Advance(ProxyHeaderReceiver.HeaderTimeout);

        Assert.Null(await receiving);
    }

    private static async Task<NetworkStream> Connect(string from, int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Parse(from), 0));
        await socket.ConnectAsync(IPAddress.Loopback, port, Token);
        return new NetworkStream(socket, ownsSocket: true);
    }

    private static async Task<string> Send(Stream connection, string text)
    {
        await connection.WriteAsync(Encoding.ASCII.GetBytes(text), Token);
        return await Read(connection);
    }

    /// <summary>Returns what arrives until the connection is closed or reset.</summary>
    private static async Task<string> Read(Stream connection)
    {
        using var received = new MemoryStream();
        try
        {
            await connection.CopyToAsync(received, Token);
        }
        catch (IOException)
        {
            // A socket that is closed with unread data sends a reset.
        }

        return Encoding.ASCII.GetString(received.ToArray());
    }
}
