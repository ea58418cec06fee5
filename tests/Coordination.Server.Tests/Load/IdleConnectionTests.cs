using System.Net.Sockets;
using System.Text;
using Coordination.Client;

namespace Coordination.Server.Tests.Load;

/// <summary>More connections without a caller than a member has memory or files for.</summary>
[Trait("Tier", "System")]
public sealed class IdleConnectionTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("GET /version HTTP/1.1\r\nHost: a\r\n\r\n", 6_000, null)]
    [InlineData("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\u0004\0\0\0\0\0", 6_000, null)]
    [InlineData("POST /v3/kv/range HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 9\r\n\r\n", 4_000, null)]
    [InlineData("GET /version HTTP/1.1\r\nHost: a\r\n\r\n", 1_500, 1_200)]
    public async Task They_make_room_for_probes_and_new_clients_and_a_holder_keeps_its_lock(string request, int count, int? filesMax)
    {
        string[] runner = filesMax is null ? [] : ["prlimit", $"--nofile={filesMax}"];
        await using var member = await LimitedMember.StartAsync(256 << 20, runner: runner);
        await using var holder = member.Connect();
        await using var held = await holder.Locks.AcquireAsync("a", cancellationToken: Token);
        List<Socket> idle = [];
        try
        {
            while (idle.Count < count)
            {
                idle.Add(new Socket(SocketType.Stream, ProtocolType.Tcp));
                await idle[^1].ConnectAsync("127.0.0.1", member.Cluster.Ports[0].Client, Token);
                await idle[^1].SendAsync(Encoding.ASCII.GetBytes(request), Token);
                Assert.NotEqual(0, await idle[^1].ReceiveAsync(new byte[512], Token).AsTask().WaitAsync(TimeSpan.FromMinutes(1), Token));
            }

            using var probe = new HttpClient();
            Assert.StartsWith("ok", await probe.GetStringAsync(new Uri($"{member.Cluster.Url}/livez"), Token), StringComparison.Ordinal);
            await using var late = member.Connect();
            await using var other = await late.Locks.AcquireAsync("b", cancellationToken: Token);
            await held.PutAsync("guarded", "1", cancellationToken: Token);
            await member.AssertHasRoomAsync();
        }
        finally
        {
            idle.ForEach(static socket => socket.Dispose());
        }
    }
}
