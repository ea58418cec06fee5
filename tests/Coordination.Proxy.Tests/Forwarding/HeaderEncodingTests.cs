using System.Net;
using System.Net.Sockets;
using System.Text;
using Coordination.Proxy.Tests.EndToEnd;

namespace Coordination.Proxy.Tests.Forwarding;

public sealed class HeaderEncodingTests(TestStore store) : IClassFixture<TestStore>
{
    /// <summary>Latin-1, UTF-8, cut UTF-8, and UTF-8 of a surrogate, which is not valid.</summary>
    private static readonly byte[] Value = [(byte)'M', 0xFC, (byte)'n', .. "ü東😀"u8, 0xE6, 0x9D, (byte)'.', 0xED, 0xB2, 0x80, 0xFF];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void Valid_text_is_read_as_UTF_8_and_all_printable_bytes_are_written_again()
    {
        var encoding = HeaderEncoding.Instance;
        var random = new Random(1);

        Assert.Equal("Zürich 東京 😀", encoding.GetString("Zürich 東京 😀"u8));
        Assert.Equal(Value, encoding.GetBytes(encoding.GetString(Value)));
        for (var i = 0; i < 10_000; i++)
        {
            var bytes = new byte[random.Next(8)];
            random.NextBytes(bytes);
            bytes = [.. bytes.Where(static part => part is >= (byte)' ' and not 0x7F)];
            Assert.Equal(bytes, encoding.GetBytes(encoding.GetString(bytes)));
        }
    }

    [Fact]
    public async Task The_same_bytes_arrive_in_requests_and_responses()
    {
        using var instance = new TcpListener(IPAddress.Loopback, ReservedPorts.Next());
        instance.Start();
        await store.Put("bytes", "1", $$"""{"address":"127.0.0.1","port":{{((IPEndPoint)instance.LocalEndpoint).Port}}}""");
        await using var proxy = await TestProxy.StartAsync(store.Url);
        var answering = AnswerAsync(instance);

        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(IPAddress.Loopback, proxy.Client.BaseAddress!.Port, Token);
        byte[] request = [.. "GET /bytes/ HTTP/1.1\r\nHost: a\r\nConnection: close\r\nX-Name: "u8, .. Value, .. "\r\n\r\n"u8];
        await client.SendAsync(request, Token);

        var response = await ReadAsync(client, untilHeadersEnd: false);
        Assert.StartsWith("HTTP/1.1 200", Encoding.Latin1.GetString(response), StringComparison.Ordinal);
        Assert.Equal(Value, FindName(response));
        Assert.Equal(Value, FindName(await answering));
    }

    private static async Task<byte[]> AnswerAsync(TcpListener instance)
    {
        using var connection = await instance.AcceptSocketAsync(Token);
        var request = await ReadAsync(connection, untilHeadersEnd: true);
        await connection.SendAsync(
            (byte[])[.. "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nX-Name: "u8, .. Value, .. "\r\n\r\n"u8], Token);
        return request;
    }

    private static async Task<byte[]> ReadAsync(Socket connection, bool untilHeadersEnd)
    {
        var buffer = new byte[4096];
        var length = 0;
        while (await connection.ReceiveAsync(buffer.AsMemory(length), Token) is > 0 and var count)
        {
            length += count;
            if (untilHeadersEnd && buffer.AsSpan(0, length).EndsWith("\r\n\r\n"u8))
            {
                break;
            }
        }

        return buffer[..length];
    }

    private static byte[] FindName(byte[] message)
    {
        var text = Encoding.Latin1.GetString(message);
        var begin = text.IndexOf("X-Name: ", StringComparison.OrdinalIgnoreCase) + "X-Name: ".Length;
        return message[begin..text.IndexOf("\r\n", begin, StringComparison.Ordinal)];
    }
}
