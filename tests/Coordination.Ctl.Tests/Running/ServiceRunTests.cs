using System.Net;
using System.Net.Sockets;
using Coordination.Client;
using Coordination.Recipes;

namespace Coordination.Ctl.Tests.Running;

public sealed class ServiceRunTests(SharedServer server) : IClassFixture<SharedServer>, IAsyncDisposable
{
    private readonly CoordinationClient _client = new(server.Url);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _client.DisposeAsync();

    [Fact]
    public async Task A_program_is_registered_when_its_check_passes_and_gets_the_signal_when_the_proxies_are_done()
    {
        using var port = new Socket(SocketType.Stream, ProtocolType.Tcp);
        port.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var number = ((IPEndPoint)port.LocalEndPoint!).Port;
        using var systemd = new NotifySocket($"@{Guid.NewGuid():n}");
        await using var proxy = await _client.Leases.OpenSessionAsync(TimeSpan.FromMinutes(1), Token);
        await _client.KeyValues.PutAsync(
            "services-proxies-draining/proxy", """{"instances":["orders/a"]}""", new PutOptions { Lease = proxy.Id }, Token);
        await using var run = Script.Run(
            server,
            $"--service orders --id a --port {number} --ports grpc=7 --metadata hosts=a,b,team=é --drain-time 0s --drain-timeout 5m",
            $"trap 'echo reloads' HUP; trap 'exit 7' TERM; echo \"started [$NOTIFY_SOCKET]\"; {Script.Idle}",
            $"NOTIFY_SOCKET={systemd.Path}");
        await run.Prints("started []");
        Assert.Empty(await Instances("orders"));

        port.Listen();
        await systemd.ReceiveUntilAsync("READY=1");
        var instance = Assert.Single(await Instances("orders"));
        Assert.Equal(("127.0.0.1", number, 7), (instance.Address, instance.Port, instance.Ports["grpc"]));
        Assert.Equal(new Dictionary<string, string> { ["hosts"] = "a,b", ["team"] = "é" }, instance.Metadata);

        run.Send(Signal.Terminate);
        await systemd.ReceiveUntilAsync("STOPPING=1");
        await Eventually.Holds(async () => (await Instances("orders")).Count == 0);
        run.Send(Signal.Hangup);
        await run.Prints("reloads");

        await proxy.DisposeAsync();
        Assert.Equal(7, await run.Exits());
    }

    [Fact]
    public async Task A_program_that_dies_leaves_at_once_with_its_children()
    {
        await using var run = Script.Run(server, "--service dying --check none --ttl 1h", "sleep 600 & echo ids $$ $!; wait");
        var ids = await run.PrintsNumbers("ids ");
        await Eventually.Holds(async () => (await Instances("dying")).Count == 1);

        Signal.Send((int)ids[0], Signal.Killed);

        Assert.Equal(128 + Signal.Killed, await run.Exits());
        Assert.Empty(await Instances("dying"));
        await CtlProgram.RunUntil("failed: the program exited with code 137", server.Url, "history", "services/dying");
        Assert.False(Directory.Exists($"/proc/{ids[1]}"));
    }

    [Fact]
    public async Task A_second_signal_ends_the_drain_and_a_program_that_ignores_it_is_killed()
    {
        await using var run = Script.Run(
            server, "--service stubborn --check none --drain-time 1h --stop-timeout 100ms", $"trap '' TERM; echo started; {Script.Idle}");
        await run.Prints("started");
        await Eventually.Holds(async () => (await Instances("stubborn")).Count == 1);
        run.Send(Signal.Terminate);
        await Eventually.Holds(async () => await Instances("stubborn") is [{ IsDraining: true }]);

        Assert.Equal(128 + Signal.Killed, await run.Stop());

        await run.Prints("--stop-timeout");
        Assert.Empty(await Instances("stubborn"));
    }

    [Fact]
    public async Task The_first_process_of_a_container_reaps_orphans_and_handles_signals()
    {
        // The orphan has an entry in /proc until it is reaped.
        const string Orphan = "orphan=$(sh -c 'sleep 0.1 >/dev/null & echo $!'); while [ -d /proc/$orphan ]; do sleep 0.05; done";
        await using var run = Script.Run(
            server, "--leader container", $"{Orphan}; trap 'exit 5' TERM; [ $PPID = 1 ] || exit 9; kill -TERM 1; {Script.Idle}",
            "unshare", "--user", "--map-root-user", "--pid", "--fork", "--kill-child", "--mount-proc");

        Assert.Equal(5, await run.Exits());
    }

    private Task<IReadOnlyList<ServiceInstance>> Instances(string service) =>
        new ServiceRegistry(_client.Root).GetInstancesAsync(service, InstanceFilter.All, Token);
}
