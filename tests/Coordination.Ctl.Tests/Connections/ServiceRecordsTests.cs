using System.Net;
using System.Net.Sockets;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;

namespace Coordination.Ctl.Tests.Connections;

public sealed class ServiceRecordsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Servers_are_found_by_their_records()
    {
        using var dns = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var server = (IPEndPoint)dns.Client.LocalEndPoint!;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var serving = AnswerAsync(dns, ending.Token);

        Assert.Equal("https://n1.test:2379,http://n1.test:2379", await ServiceRecords.FindEndpointsAsync("a.test", "", true, server));
        var none = await Assert.ThrowsAsync<CommandException>(
            () => ServiceRecords.FindEndpointsAsync("a.test", "blue", false, server));
        await ending.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => serving);

        Assert.Equal("dns lookup errors: lookup _etcd-client-ssl-blue._tcp.a.test: no such host", none.Message);
    }

    /// <summary>Answers all queries, because the client repeats one if the answer is late. Names with "blue" do not exist.</summary>
    private static async Task AnswerAsync(UdpClient dns, CancellationToken ending)
    {
        while (true)
        {
            var query = await dns.ReceiveAsync(ending);
            var error = query.Buffer.AsSpan().IndexOf("blue"u8) >= 0 ? 3 : 0;
            byte[] record = [0xC0, 12, 0, 33, 0, 1, 0, 0, 0, 9, 0, 15, 0, 0, 0, 0, 9, 75, 2, .. "n1"u8, 4, .. "test"u8, 0];
            var answer = error > 0 ? query.Buffer : [.. query.Buffer, .. record];
            (answer[2], answer[3], answer[7]) = (0x81, (byte)(0x80 | error), (byte)(error > 0 ? 0 : 1));
            await dns.SendAsync(answer, query.RemoteEndPoint, ending);
        }
    }
}
