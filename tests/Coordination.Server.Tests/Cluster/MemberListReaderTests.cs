using System.Net;
using System.Net.Sockets;
using System.Text;
using Coordination.Processes;
using Coordination.Server.Cluster;

namespace Coordination.Server.Tests.Cluster;

public sealed class MemberListReaderTests
{
    [Fact]
    public async Task A_check_that_asks_once_gets_a_response_that_is_too_late_for_a_poll()
    {
        var token = TestContext.Current.CancellationToken;
        using var listener = new TcpListener(IPAddress.Loopback, ReservedPorts.Next());
        listener.Start();
        var (reader, url) = (new MemberListReader(tls: null), $"http://{listener.LocalEndpoint}");
        var check = reader.WithLongestTimeout().ReadAsync(url, token);
        using var connection = await listener.AcceptSocketAsync(token);

        var poll = await reader.ReadAsync(url, token);
        var response = $"HTTP/1.1 200 OK\r\n{MemberEndpoints.ClusterHeader}: 7\r\nContent-Length: 2\r\n\r\n[]";
        await connection.SendAsync(Encoding.ASCII.GetBytes(response), token);

        Assert.NotNull(poll.Problem);
        Assert.Equal(7UL, (await check).ClusterId);
    }
}
