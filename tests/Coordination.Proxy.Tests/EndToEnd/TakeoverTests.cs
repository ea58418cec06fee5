using System.Net;
using System.Net.Sockets;
using Coordination.Proxy.Tests.Forwarding;
using Coordination.Proxy.Tests.Tcp;

namespace Coordination.Proxy.Tests.EndToEnd;

/// <summary>Replaces a process of the proxy while clients use its ports.</summary>
[Trait("Tier", "System")]
public sealed class TakeoverTests(TestStore store) : IClassFixture<TestStore>, IDisposable
{
    /// <summary>A DNS query for an address.</summary>
    private static readonly byte[] Query = [0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, .. "\u0003web\u000ccoordination"u8, 0, 0, 1, 0, 1];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("takeover-");
    private readonly Uri _url = new($"http://127.0.0.1:{ReservedPorts.Next()}");
    private readonly Uri _admin = new($"http://127.0.0.1:{ReservedPorts.Next()}");
    private readonly IPEndPoint _tcp = new(IPAddress.Loopback, ReservedPorts.Next());
    private readonly IPEndPoint _dns = new(IPAddress.Loopback, ReservedPorts.Next());

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_new_process_takes_over_the_ports_and_one_that_fails_changes_nothing()
    {
        await using var web = await Backend.StartAsync("web-1");
        await using var lines = new TcpBackend("lines-1");
        await store.Put("web", "1", $$"""{"address":"127.0.0.1","port":{{web.Port}}}""");
        await store.Put("lines", "1", $$"""{"address":"127.0.0.1","port":{{lines.Port}}}""");
        var removed = new Uri($"http://127.0.0.1:{ReservedPorts.Next()}");
        await using var first = Start(store.Url, $"--listen={removed}");
        await UntilLogged(first, "ready to serve");
        await using var load = new ContinuousLoad(new Uri(_url, "/web/"), isGentle: true, clients: 2);
        await using var readiness = new ContinuousLoad(new Uri(_admin, "/readyz"), isGentle: true, clients: 1, reconnects: true);
        using var open = await TcpClientLine.ConnectAsync(_tcp);
        Assert.Equal("lines-1", await open.Read());

        await using var failing = Start(new Uri($"http://127.0.0.1:{ReservedPorts.Next()}"), "--state-file=", "--startup-wait=0s");
        Assert.Equal(1, await failing.Exit(Token));
        Assert.Contains("the running one keeps the ports", failing.Output, StringComparison.Ordinal);

        // The old process accepts this connection, but gets its request only after the takeover.
        using var slow = await RawHttp.Open(_url, string.Empty);
        await using var second = Start(store.Url);
        await UntilLogged(second, "ready to serve");
        await slow.GetStream().WriteAsync("GET /web/ HTTP/1.1\r\nHost: x\r\n\r\n"u8.ToArray(), Token);
        using var response = new StreamReader(slow.GetStream());
        Assert.Matches("(?s)^HTTP/1.1 200 .*Connection: close.*web-1 /$", await response.ReadToEndAsync(Token));
        Assert.Equal("still open", await open.Ask("still open"));
        await Assert.ThrowsAsync<SocketException>(() => RawHttp.Get(removed, "/web/"));
        await load.WaitForRequests(20);

        // A signal ends the long --stop-delay.
        open.Dispose();
        Signal.Send(first.FindId()!.Value, Signal.Terminate);
        Assert.Equal(0, await first.Exit(Token));
        await load.WaitForRequests(20);
        readiness.ExpectNoFailure();
        load.ExpectNoFailure(explain: () => first.Output);
        using var line = await TcpClientLine.ConnectAsync(_tcp);
        Assert.Equal("lines-1", await line.Read());
        using var dns = new UdpClient();
        await dns.SendAsync(Query, _dns, Token);
        Assert.Equal(Query[..2], (await dns.ReceiveAsync(Token)).Buffer[..2]);
    }

    private static Task UntilLogged(ServerProcess process, string text) =>
        Eventually.Holds(() => process.Output.Contains(text, StringComparison.Ordinal), () => process.Output);

    private ServerProcess Start(Uri coordinator, params string[] flags) => ServerProcess.Start(
        ProxyProgram.Command, _folder,
        [
            $"--listen={_url}", $"--admin={_admin}", $"--tcp={_tcp}=lines", $"--dns-listen={_dns}", "--takeover-socket=socket",
            $"--coordinators={coordinator}", "--startup-wait=60s", "--stop-delay=10m", .. flags,
        ]);
}
