using System.Net;
using System.Net.Sockets;

namespace Coordination.Proxy.Tests.Forwarding;

public sealed class UpstreamSocketTests
{
    private const int LinuxTcpLevel = 6;
    private const int LinuxTcpUserTimeout = 18;

    [Fact]
    public async Task The_system_closes_connections_to_lost_machines()
    {
        using var listener = new TcpListener(IPAddress.Loopback, ReservedPorts.Next());
        listener.Start();

        using var socket = await UpstreamSocket.ConnectAsync(
            new DnsEndPoint("localhost", ((IPEndPoint)listener.LocalEndpoint).Port), TimeSpan.FromSeconds(5),
            TestContext.Current.CancellationToken);

        Assert.Equal(1, socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive));
        Assert.Equal(5, socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime));
        if (OperatingSystem.IsLinux())
        {
            var timeout = new byte[sizeof(int)];
            socket.GetRawSocketOption(LinuxTcpLevel, LinuxTcpUserTimeout, timeout);
            Assert.Equal(5_000, BitConverter.ToInt32(timeout));
        }
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_receiver_that_does_not_read_for_longer_than_the_limit_gets_all_data()
    {
        var token = TestContext.Current.CancellationToken;
        var (limit, data) = (TimeSpan.FromSeconds(3), new byte[32 << 20]);
        using var listener = new TcpListener(IPAddress.Loopback, ReservedPorts.Next());
        listener.Start();
        using var socket = await UpstreamSocket.ConnectAsync(listener.LocalEndpoint, limit, token);
        using var receiver = await listener.AcceptTcpClientAsync(token);
        var sending = socket.SendAsync(data, token).AsTask();

        await Assert.ThrowsAsync<TimeoutException>(() => sending.WaitAsync(limit * 1.5, token));
        await receiver.GetStream().ReadExactlyAsync(new byte[data.Length], token);

        Assert.Equal(data.Length, await sending);

        // A machine that is lost later is noticed again.
        var timeout = new byte[sizeof(int)];
        await Eventually.Holds(() => !OperatingSystem.IsLinux()
            || (socket.GetRawSocketOption(LinuxTcpLevel, LinuxTcpUserTimeout, timeout) > 0 && BitConverter.ToInt32(timeout) == 3_000));
    }
}
