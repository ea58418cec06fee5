using System.Net;
using System.Net.Sockets;

namespace Coordination.Proxy.Tests.EndToEnd;

[Trait("Tier", "System")]
public sealed class InterruptedStartTests
{
    [Fact]
    public async Task Ctrl_C_stops_a_proxy_that_still_waits_for_the_store()
    {
        var folder = Directory.CreateTempSubdirectory("interrupted-");
        using var silent = new TcpListener(IPAddress.Loopback, ReservedPorts.Next());
        silent.Start();
        await using var proxy = ServerProcess.Start(
            ProxyProgram.Command, folder,
            [
                $"--coordinators=http://{silent.LocalEndpoint}", "--listen=http://127.0.0.1:0", "--admin=http://127.0.0.1:0",
                "--startup-wait=60s",
            ]);
        using var connection = await silent.AcceptSocketAsync(proxy.Ended);

        Signal.Send(proxy.FindId()!.Value, Signal.Interrupt);

        Assert.True(await proxy.Exit(TestContext.Current.CancellationToken) == 0, proxy.Output);
        folder.Delete(recursive: true);
    }
}
