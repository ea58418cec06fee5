using System.Net;
using System.Net.Sockets;

namespace Coordination.Proxy.Tests.EndToEnd;

public sealed class Http10Tests(SharedProxy shared) : IClassFixture<SharedProxy>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_connection_is_not_used_again_after_a_response_in_HTTP_1_0()
    {
        using var listener = new TcpListener(IPAddress.Loopback, ReservedPorts.Next());
        listener.Start();
        await shared.Store.Put("old", "1", $$"""{"address":"127.0.0.1","port":{{((IPEndPoint)listener.LocalEndpoint).Port}}}""");
        await shared.Proxy.UntilDestinations("old", 1);
        var first = shared.Proxy.Get("/old");
        using var connection = await listener.AcceptTcpClientAsync(Token);
        using var reader = new StreamReader(connection.GetStream());
        await ReadRequestAsync(reader);
        await connection.GetStream().WriteAsync("HTTP/1.0 200 OK\r\nContent-Length: 2\r\n\r\nok"u8.ToArray(), Token);
        Assert.Equal("ok", await first);

        // The instance is slow to close its side. A POST on this connection would be lost.
        var second = shared.Proxy.Get("/old");
        Assert.Null(await reader.ReadLineAsync(Token));
        using var next = await listener.AcceptTcpClientAsync(Token);
        using var nextReader = new StreamReader(next.GetStream());
        await ReadRequestAsync(nextReader);
        await next.GetStream().WriteAsync("HTTP/1.0 200 OK\r\nContent-Length: 4\r\n\r\nnext"u8.ToArray(), Token);
        Assert.Equal("next", await second);
    }

    private static async Task ReadRequestAsync(StreamReader reader)
    {
        while (await reader.ReadLineAsync(Token) is { Length: > 0 })
        {
            // Up to the empty line.
        }
    }
}
