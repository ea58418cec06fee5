using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Coordination.Discovery.Tests.Checks;

/// <summary>Checks of servers on the loopback interface.</summary>
public sealed class NetworkProbeTests
{
    private static readonly NetworkProbe Probe = new(new CheckNetworks([IPNetwork.Parse("127.0.0.0/8")]));
    private static readonly CheckDefinition Http = new() { Kind = CheckKind.Http, Argument = "/health" };

    [Theory]
    [InlineData("200 OK", InstanceHealth.Passing, "HTTP 200")]
    [InlineData("204 No Content", InstanceHealth.Passing, "HTTP 204")]
    [InlineData("429 Too Many Requests", InstanceHealth.Warning, "HTTP 429")]
    [InlineData("404 Not Found", InstanceHealth.Critical, "HTTP 404")]
    [InlineData("503 secret text", InstanceHealth.Critical, "HTTP 503")]
    public async Task Http_status(string status, InstanceHealth health, string text)
    {
        using var service = new LoopbackService { Response = LoopbackService.RespondWith(status, "secret body") };

        Assert.Equal(new CheckResult(health, text), await CheckAsync(service.EndPoint, Http));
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

        Assert.Equal(new CheckResult(InstanceHealth.Critical, "HTTP 302"), await CheckAsync(service.EndPoint, Http));
        Assert.Empty(other.Requests);
    }

    [Fact]
    public async Task Other_protocols_are_no_http_response()
    {
        using var service = new LoopbackService { Response = "SSH-2.0-OpenSSH_9.2" };
        Assert.Equal(new CheckResult(InstanceHealth.Critical, "no HTTP response"), await CheckAsync(service.EndPoint, Http));
        service.Response = string.Empty;
        Assert.Equal(new CheckResult(InstanceHealth.Critical, "no HTTP response"), await CheckAsync(service.EndPoint, Http));
    }

    [Fact]
    public async Task Tcp_needs_an_accepted_connection()
    {
        var service = new LoopbackService();
        var check = new CheckDefinition { Kind = CheckKind.Tcp };
        Assert.Equal(new CheckResult(InstanceHealth.Passing, "accepts connections"), await CheckAsync(service.EndPoint, check));

        service.Dispose();
        Assert.Equal(new CheckResult(InstanceHealth.Critical, "Connection refused"), await CheckAsync(service.EndPoint, check));
    }

    [Fact]
    public async Task Many_checks_wait_for_their_own_servers()
    {
        using var service = new LoopbackService();
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var attempt = new CheckAttempt();
        var slow = Probe.RunAsync(TargetOf((IPEndPoint)silent.LocalEndpoint, Http), attempt);

        var results = await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => CheckAsync(service.EndPoint, Http)));

        Assert.All(results, static result => Assert.Equal("HTTP 200", result.Text));
        using var connection = await silent.AcceptSocketAsync(TestContext.Current.CancellationToken);
        await connection.SendAsync("HTTP/1.1 4"u8.ToArray(), TestContext.Current.CancellationToken);
        Assert.False(slow.IsCompleted);
        await connection.SendAsync("29 Later\r\n"u8.ToArray(), TestContext.Current.CancellationToken);
        Assert.Equal("HTTP 429", (await slow).Text);
        attempt.End();
    }

    [Theory]
    [InlineData(nameof(CheckKind.Http))]
    [InlineData(nameof(CheckKind.Grpc))]
    public async Task A_silent_server_fails_when_the_time_is_over(string kind)
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var attempt = new CheckAttempt();
        var check = new CheckDefinition { Kind = Enum.Parse<CheckKind>(kind), Argument = "/" };
        var running = Probe.RunAsync(TargetOf((IPEndPoint)silent.LocalEndpoint, check), attempt);
        using var connection = await silent.AcceptSocketAsync(TestContext.Current.CancellationToken);
        Assert.False(running.IsCompleted);

        attempt.End();

        Assert.Equal(new CheckResult(InstanceHealth.Critical, "no response in 2 s"), await running);
    }

    /// <summary>Many servers log an error when the client is gone before the end of the response.</summary>
    [Fact]
    public async Task The_server_can_send_the_rest_of_its_response_until_the_check_ends()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var attempt = new CheckAttempt();
        var running = Probe.RunAsync(TargetOf((IPEndPoint)listener.LocalEndpoint, Http), attempt);
        using var connection = await listener.AcceptSocketAsync(TestContext.Current.CancellationToken);
        Assert.NotEqual(0, await connection.ReceiveAsync(new byte[1_000], TestContext.Current.CancellationToken));
        await connection.SendAsync("HTTP/1.1 200 OK\r\n\r\n"u8.ToArray(), TestContext.Current.CancellationToken);
        Assert.Equal(new CheckResult(InstanceHealth.Passing, "HTTP 200"), await running);

        Assert.False(connection.Poll(TimeSpan.Zero, SelectMode.SelectRead));
        attempt.End();
        Assert.True(connection.Poll(TimeSpan.FromSeconds(30), SelectMode.SelectRead));
    }

    /// <summary>The address that is connected is the one that was compared with the networks.</summary>
    [Fact]
    public async Task Names_are_resolved_before_the_networks_are_compared()
    {
        using var service = new LoopbackService();
        var target = new CheckTarget("localhost", service.EndPoint.Port, Http);
        Assert.Equal("HTTP 200", (await Probe.RunAsync(target, new CheckAttempt())).Text);

        var elsewhere = new NetworkProbe(new CheckNetworks([IPNetwork.Parse("10.0.0.0/8")]));
        var result = await elsewhere.RunAsync(target, new CheckAttempt());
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
        CheckAttempt[] attempts = [.. Enumerable.Range(0, 2 * Names).Select(static _ => new CheckAttempt())];
        Task<CheckResult>[] checks =
            [.. attempts.Select((attempt, i) => probe.RunAsync(new CheckTarget($"n{i / 2}.test", service.EndPoint.Port, Http), attempt))];
        for (var i = 0; i < Names; i++)
        {
            Assert.False(await lookups.Reader.ReadAsync(stop));
        }

        var known = await probe.RunAsync(new CheckTarget("known.test", service.EndPoint.Port, Http), new CheckAttempt());
        Array.ForEach(attempts, static attempt => attempt.End());
        var results = await Task.WhenAll(checks);
        over.Set();

        Assert.Equal("HTTP 200", known.Text);
        Assert.All(results, static result => Assert.Equal(new CheckResult(InstanceHealth.Critical, "no response in 2 s"), result));
        Assert.Equal(0, lookups.Reader.Count);
    }

    [Theory]
    [InlineData("127.0.0.1", 0, "the instance has no port")]
    [InlineData("127.0.0.1", 70_000, "the instance has no port")]
    [InlineData("a b", 80, "the address is not a host name or an IP address")]
    [InlineData("127.0.0.1\r\nX: y", 80, "the address is not a host name or an IP address")]
    public async Task Invalid_addresses_are_not_checked(string host, int port, string reason) => Assert.Equal(
        CheckResult.NotChecked(reason), await Probe.RunAsync(new CheckTarget(host, port, Http), new CheckAttempt()));

    private static CheckTarget TargetOf(IPEndPoint endPoint, CheckDefinition check) =>
        new(endPoint.Address.ToString(), endPoint.Port, check);

    private static Task<CheckResult> CheckAsync(IPEndPoint endPoint, CheckDefinition check) =>
        Probe.RunAsync(TargetOf(endPoint, check), new CheckAttempt());
}
