using System.Net.Sockets;
using System.Text;

namespace Coordination.Proxy.Tests.EndToEnd;

/// <summary>Tests the proxy as a systemd service.</summary>
[Trait("Tier", "System")]
public sealed class SystemdTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_program_reports_that_it_is_ready_and_that_it_stops()
    {
        var name = $"proxy-{Guid.NewGuid():N}";
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint($"\0{name}"));
        await using var store = new TestStore();
        await store.InitializeAsync();
        await using var proxy = new ProxyProgram([store.Url.ToString()]) { Variables = [$"NOTIFY_SOCKET=@{name}"] };

        await proxy.Start();
        Assert.StartsWith("READY=1\nSTATUS=serving requests on http://127.0.0.1:", await ReceiveAsync(systemd), StringComparison.Ordinal);

        Assert.Equal(0, await proxy.Stop());
        Assert.StartsWith("STOPPING=1\n", await ReceiveAsync(systemd), StringComparison.Ordinal);
    }

    private static async Task<string> ReceiveAsync(Socket socket)
    {
        var buffer = new byte[1024];
        return Encoding.UTF8.GetString(buffer, 0, await socket.ReceiveAsync(buffer, Token));
    }
}
