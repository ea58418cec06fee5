using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Coordination.Fixtures.Dns;

namespace Coordination.Tool.Tests;

[Trait("Tier", "System")]
public sealed class DevModeTests : IDisposable
{
    private readonly HttpClient _http = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Everything_in_the_banner_works_and_Ctrl_C_leaves_no_files()
    {
        await using var dev = new DevProgram("--log-level=info", "--dev=true");

        using var instance = new StringContent(await dev.ReadAsync("-d '(.*)'"));
        using var registered = await _http.PutAsync(await dev.ReadAsync(@"curl -X PUT (\S+)"), instance, Token);
        registered.EnsureSuccessStatusCode();
        await ExpectAsync(await dev.ReadAsync(@"curl (http\S+)"), "etcdserver");

        var dns = IPEndPoint.Parse(await dev.ReadAsync(@"DNS +([\d.:]+),"));
        await Eventually.Holds(async () =>
            (await UdpClientSocket.AskAsync(dns, Question.Of("hello.service.coordination", RecordType.Address))).Answers is ["127.0.0.1"]);

        var store = await dev.ReadAsync(@"Store +(http\S+)");
        using var ofScript = await _http.GetAsync(store, Token);
        Assert.Equal("404 page not found\n", await ofScript.Content.ReadAsStringAsync(Token));
        _http.DefaultRequestHeaders.Add("Accept", "text/html");
        using var ofBrowser = await _http.GetAsync(store, Token);
        Assert.Equal(await dev.ReadAsync(@"Console +(http\S+)"), $"{ofBrowser.EnsureSuccessStatusCode().RequestMessage!.RequestUri}");

        Assert.Equal("info", await dev.ReadAsync(@"Z  (\w+) .* Orleans grains host the replicas"));
        Assert.Equal(0, await dev.InterruptAsync());
        Assert.Empty(dev.Files);
    }

    [Fact]
    public async Task The_demo_fails_over_when_its_leader_is_killed()
    {
        await using var dev = new DevProgram("--demo", "--data-dir=kept", "--orleans-silo=false");
        var url = await dev.ReadAsync(@"curl (http\S+)");
        await ExpectAsync(url, "Hello from a");
        await ExpectAsync(url, "Hello from b");
        var other = await dev.ReadAsync(@"demo: (\w) is the leader") == "a" ? "b" : "a";

        Signal.Send(int.Parse(await dev.ReadAsync(@"kill -9 (\d+)"), CultureInfo.InvariantCulture), Signal.Killed);

        var counter = (await ExpectAsync(url, $"Leader: {other}")).Split("Counter: ")[1];
        await Eventually.Holds(async () => (await ExpectAsync(url, "Counter: ")).Split("Counter: ")[1] != counter);
        Assert.Equal(0, await dev.InterruptAsync());
        Assert.Equal(["kept"], dev.Files);
    }

    [Fact]
    public async Task A_taken_port_is_reported_with_the_flag_that_changes_it()
    {
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        await using var dev = new DevProgram($"--proxy-listen=http://{taken.LocalEndpoint}", "--orleans-silo=false");

        Assert.Equal(1, await dev.Process.Exit(Token));
        Assert.Matches("The proxy cannot listen: .* Add --proxy-listen=", dev.Process.Output);
        Assert.Empty(dev.Files);
    }

    public void Dispose() => _http.Dispose();

    private async Task<string> ExpectAsync(string url, string text)
    {
        var body = string.Empty;
        await Eventually.Holds(
            async () => (body = await _http.GetStringAsync(url, Token)).Contains(text, StringComparison.Ordinal), describe: () => body,
            options: WaitOptions.Despite<HttpRequestException>());
        return body;
    }
}
