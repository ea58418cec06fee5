using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Coordination.Processes;

namespace Coordination.Discovery.Tests.Checks;

/// <summary>Checks of servers on the loopback interface.</summary>
public sealed class NetworkProbeTests
{
    private static readonly NetworkProbe Probe = new(new CheckNetworks([IPNetwork.Parse("127.0.0.0/8")]));
    private static readonly CheckDefinition Http = new() { Probe = new(ProbeKind.Http, "/health") };
    private static readonly ProbeResult TimedOut = new(InstanceHealth.Critical, "no response in 2 s", IsSilent: true);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("200 OK", InstanceHealth.Passing, "HTTP 200")]
    [InlineData("204 No Content", InstanceHealth.Passing, "HTTP 204")]
    [InlineData("429 Too Many Requests", InstanceHealth.Warning, "HTTP 429")]
    [InlineData("404 Not Found", InstanceHealth.Critical, "HTTP 404")]
    [InlineData("503 secret text", InstanceHealth.Critical, "HTTP 503")]
    public async Task Http_status(string status, InstanceHealth health, string text)
    {
        using var service = new LoopbackService { Response = LoopbackService.RespondWith(status, "secret body") };

        Assert.Equal(new ProbeResult(health, text), await CheckAsync(service.EndPoint, Http));
        Assert.Equal(["GET /health HTTP/1.1"], service.Requests);
    }

    [Fact]
    public async Task Redirects_are_not_followed()
    {
        using var other = new LoopbackService();
        using var service = new LoopbackService
        {
            Response = LoopbackService.RespondWith("302 Found", "", $"Location: http://{other.EndPoint}/\r\n"),
        };

        Assert.Equal(new ProbeResult(InstanceHealth.Critical, "HTTP 302"), await CheckAsync(service.EndPoint, Http));
        Assert.Empty(other.Requests);
    }

    [Fact]
    public async Task Other_protocols_are_no_http_response()
    {
        using var service = new LoopbackService { Response = "SSH-2.0-OpenSSH_9.2" };
        Assert.Equal(new ProbeResult(InstanceHealth.Critical, "no HTTP response"), await CheckAsync(service.EndPoint, Http));
        service.Response = string.Empty;
        Assert.Equal(new ProbeResult(InstanceHealth.Critical, "no HTTP response"), await CheckAsync(service.EndPoint, Http));
    }

    [Fact]
    public async Task Tcp_needs_an_accepted_connection()
    {
        var service = new LoopbackService();
        var check = new CheckDefinition();
        Assert.Equal(new ProbeResult(InstanceHealth.Passing, "accepts connections"), await CheckAsync(service.EndPoint, check));

        service.Dispose();
        Assert.Equal(new ProbeResult(InstanceHealth.Critical, "Connection refused"), await CheckAsync(service.EndPoint, check));
    }

    /// <summary>Such a result is not silent, so it counts even if most instances have it.</summary>
    [Theory, InlineData(nameof(ProbeKind.Http)), InlineData(nameof(ProbeKind.Grpc))]
    public async Task A_refused_connection_is_a_reply(string kind)
    {
        var check = new CheckDefinition { Probe = new(Enum.Parse<ProbeKind>(kind), "/") };

        var result = await CheckAsync(new IPEndPoint(IPAddress.Loopback, Coordination.Processes.ReservedPorts.Next()), check);

        Assert.Equal(new ProbeResult(InstanceHealth.Critical, "Connection refused", IsSilent: false), result);
    }

    [Fact]
    public async Task A_name_that_cannot_be_resolved_is_no_reply()
    {
        var probe = new NetworkProbe(new CheckNetworks([]), static _ => throw new SocketException((int)SocketError.TryAgain));

        Assert.True((await probe.RunAsync(new CheckTarget("db.test", 80, Http), Token)).IsSilent);
    }

    [Fact]
    public async Task Many_checks_wait_for_their_own_servers()
    {
        using var service = new LoopbackService();
        using var silent = new TcpListener(IPAddress.Loopback, ReservedPorts.Next());
        silent.Start();
        var slow = CheckAsync((IPEndPoint)silent.LocalEndpoint, Http);

        var results = await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => CheckAsync(service.EndPoint, Http)));

        Assert.All(results, static result => Assert.Equal("HTTP 200", result.Text));
        using var connection = await silent.AcceptSocketAsync(Token);
        await connection.SendAsync("HTTP/1.1 4"u8.ToArray(), Token);
        Assert.False(slow.IsCompleted);
        await connection.SendAsync("29 Later\r\nContent-Length: 0\r\n\r\n"u8.ToArray(), Token);
        Assert.Equal("HTTP 429", (await slow).Text);
    }

    [Theory]
    [InlineData(nameof(ProbeKind.Http))]
    [InlineData(nameof(ProbeKind.Grpc))]
    public async Task A_silent_server_fails_when_the_time_is_over(string kind)
    {
        using var silent = new TcpListener(IPAddress.Loopback, ReservedPorts.Next());
        silent.Start();
        using var attempt = new CancellationTokenSource();
        var check = new CheckDefinition { Probe = new(Enum.Parse<ProbeKind>(kind), "/") };
        var running = Probe.RunAsync(TargetOf((IPEndPoint)silent.LocalEndpoint, check), attempt.Token);
        using var connection = await silent.AcceptSocketAsync(Token);
        Assert.False(running.IsCompleted);

        await attempt.CancelAsync();

        Assert.Equal(TimedOut, await running);
        await AssertClosedAsync(connection);
    }

    /// <summary>Many servers log an error when the client is gone before the end of the response.</summary>
    [Fact]
    public async Task The_server_can_send_the_rest_of_its_response_up_to_a_limit()
    {
        using var listener = new TcpListener(IPAddress.Loopback, ReservedPorts.Next());
        listener.Start();
        var running = CheckAsync((IPEndPoint)listener.LocalEndpoint, Http);
        using var connection = await listener.AcceptSocketAsync(Token);
        Assert.NotEqual(0, await connection.ReceiveAsync(new byte[1_000], Token));
        await connection.SendAsync("HTTP/1.1 200 OK\r\n\r\n"u8.ToArray(), Token);
        Assert.False(connection.Poll(TimeSpan.FromMilliseconds(100), SelectMode.SelectRead));

        await connection.SendAsync(new byte[64 * 1024], Token);

        Assert.Equal(new ProbeResult(InstanceHealth.Passing, "HTTP 200"), await running);
        await AssertClosedAsync(connection);
    }

    [Fact]
    public async Task An_informational_response_is_not_the_result()
    {
        using var service = new LoopbackService();
        service.Response = "HTTP/1.1 103 Early Hints\r\nLink: </a.css>; rel=preload\r\n\r\n" + service.Response;

        Assert.Equal(new ProbeResult(InstanceHealth.Passing, "HTTP 200"), await CheckAsync(service.EndPoint, Http));
    }

    [Fact]
    public async Task The_status_counts_although_the_body_is_incomplete()
    {
        using var service = new LoopbackService { Response = "HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nup" };

        Assert.Equal(new ProbeResult(InstanceHealth.Passing, "HTTP 200"), await CheckAsync(service.EndPoint, Http));
    }

    /// <summary>The address that is connected is the one that was compared with the networks.</summary>
    [Fact]
    public async Task Names_are_resolved_before_the_networks_are_compared()
    {
        using var service = new LoopbackService();
        var target = new CheckTarget("localhost", service.EndPoint.Port, Http);
        Assert.Equal("HTTP 200", (await Probe.RunAsync(target, Token)).Text);

        var elsewhere = new NetworkProbe(new CheckNetworks([IPNetwork.Parse("10.0.0.0/8")]));
        var result = await elsewhere.RunAsync(target, Token);
        Assert.Null(result.Health);
        Assert.EndsWith(" is not in --check-networks", result.Text, StringComparison.Ordinal);
        Assert.Single(service.Requests);
    }

    [Fact]
    public async Task A_silent_resolver_blocks_no_thread_of_the_pool_and_no_other_check()
    {
        const int Names = 60;
        var lookups = Channel.CreateUnbounded<bool>();
        var stop = TestContext.Current.CancellationToken;
        using var over = new ManualResetEventSlim();
        var probe = new NetworkProbe(new CheckNetworks([IPNetwork.Parse("127.0.0.0/8")]), name =>
        {
            if (name != "known.test")
            {
                lookups.Writer.TryWrite(Thread.CurrentThread.IsThreadPoolThread);
                over.Wait(stop);
            }

            return [IPAddress.Loopback];
        });
        using var service = new LoopbackService();

        // Two instances have each name.
        using var attempts = new CancellationTokenSource();
        Task<ProbeResult>[] checks =
        [
            .. Enumerable.Range(0, 2 * Names)
                .Select(i => probe.RunAsync(new CheckTarget($"n{i / 2}.test", service.EndPoint.Port, Http), attempts.Token)),
        ];
        for (var i = 0; i < Names; i++)
        {
            Assert.False(await lookups.Reader.ReadAsync(stop));
        }

        var known = await probe.RunAsync(new CheckTarget("known.test", service.EndPoint.Port, Http), Token);
        await attempts.CancelAsync();
        var results = await Task.WhenAll(checks);
        over.Set();

        Assert.Equal("HTTP 200", known.Text);
        Assert.All(results, static result => Assert.Equal(TimedOut, result));
        Assert.Equal(0, lookups.Reader.Count);
    }

    [Theory]
    [InlineData("127.0.0.1", 0, "the instance has no port")]
    [InlineData("127.0.0.1", 70_000, "the instance has no port")]
    [InlineData("a b", 80, "the address is not a host name or an IP address")]
    [InlineData("127.0.0.1\r\nX: y", 80, "the address is not a host name or an IP address")]
    public async Task Invalid_addresses_are_not_checked(string host, int port, string reason) => Assert.Equal(
        ProbeResult.NotChecked(reason), await Probe.RunAsync(new CheckTarget(host, port, Http), Token));

    private static async Task AssertClosedAsync(Socket connection)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        try
        {
            while (await connection.ReceiveAsync(new byte[1_000], limit.Token) > 0)
            {
            }
        }
        catch (SocketException reset)
        {
            Assert.Equal(SocketError.ConnectionReset, reset.SocketErrorCode);
        }
    }

    private static CheckTarget TargetOf(IPEndPoint endPoint, CheckDefinition check) =>
        new(endPoint.Address.ToString(), endPoint.Port, check);

    private static Task<ProbeResult> CheckAsync(IPEndPoint endPoint, CheckDefinition check) =>
        Probe.RunAsync(TargetOf(endPoint, check), Token);
}
