using System.Net;
using System.Text;

namespace Coordination.Proxy.Tests.ProxyProtocol;

/// <summary>Tests the forms of the header that HAProxy does not send in <see cref="LoadBalancerTests"/>.</summary>
public sealed class ProxyHeaderTests
{
    private const string Binary = "\r\n\r\n\0\r\nQUIT\n";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("192.0.2.1:1", "192.0.2.2:65535", "PROXY TCP4 192.0.2.1 192.0.2.2 1 65535\r\n")]
    [InlineData("[::ffff:192.0.2.1]:1", "[::ffff:192.0.2.2]:2", "PROXY TCP4 192.0.2.1 192.0.2.2 1 2\r\n")]
    [InlineData("[fe80::1%2]:1", "[2001:db8::2]:2", "PROXY TCP6 fe80::1 2001:db8::2 1 2\r\n")]
    [InlineData("[2001:db8::1]:1", "192.0.2.2:2", "PROXY TCP6 2001:db8::1 ::ffff:192.0.2.2 1 2\r\n")]
    public async Task Both_versions_carry_the_same_addresses(string source, string destination, string line)
    {
        var header = new ProxyHeader(IPEndPoint.Parse(source), IPEndPoint.Parse(destination));

        Assert.Equal(line, Encoding.ASCII.GetString(header.Write(1)));
        Assert.Equal(header.Write(2), (await Read(line))!.Write(2));
        Assert.Equal(header.Write(1), (await Read(Encoding.Latin1.GetString(header.Write(2))))!.Write(1));
    }

    [Theory]
    [InlineData("PROXY UNKNOWN\r\n")]
    [InlineData("PROXY UNKNOWN ::1 ::1 1 2\r\n")]
    [InlineData(Binary + "\u0020\0\0\0")]
    [InlineData(Binary + "\u0020\u0011\0\u000caaaabbbbccdd")]
    [InlineData(Binary + "\u0021\0\0\u0003abc")]
    public async Task A_header_without_a_TCP_client_has_no_addresses(string header) => Assert.Null(await Read(header));

    [Theory]
    [InlineData("G", "does not begin")]
    [InlineData("POST / HTTP/1.1\r\n", "does not begin")]
    [InlineData("\r\nGET / HTTP/1.1\r\n", "does not begin")]
    [InlineData("PROXY TCP4 192.0.2.1 19", "incomplete")]
    [InlineData(Binary + "\u0021\u0011\u00ff\u00ffaaaabbbbccdd", "incomplete")]
    [InlineData("PROXY \n", "invalid")]
    [InlineData("PROXY TCP4 192.0.2.1 192.0.2.2 1 2\n", "invalid")]
    [InlineData("PROXY TCP4 192.0.2.1 192.0.2.2 1\r\n", "invalid")]
    [InlineData("PROXY TCP4 192.0.2.1 192.0.2.2 1 65536\r\n", "invalid")]
    [InlineData("PROXY TCP4 010.1 192.0.2.2 1 2\r\n", "invalid")]
    [InlineData("PROXY TCP4 ::1 ::1 1 2\r\n", "invalid")]
    [InlineData("PROXY TCP6 [::1]:80 ::1 1 2\r\n", "invalid")]
    [InlineData(Binary + "\u0031\u0011\0\u000caaaabbbbccdd", "invalid")]
    [InlineData(Binary + "\u0021\u0021\0\u000caaaabbbbccdd", "invalid")]
    public async Task Other_data_are_rejected(string data, string reason)
    {
        using var stream = new MemoryStream(Encoding.Latin1.GetBytes(data));

        var error = await Assert.ThrowsAsync<InvalidDataException>(() => ProxyHeader.ReadAsync(stream, Token));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_line_has_at_most_107_bytes()
    {
        Assert.Null(await Read("PROXY UNKNOWN".PadRight(105) + "\r\n"));
        await Assert.ThrowsAsync<InvalidDataException>(() => Read("PROXY UNKNOWN".PadRight(106) + "\r\n"));
    }

    /// <summary>Also checks that the data after the header stay in the stream.</summary>
    private static async Task<ProxyHeader?> Read(string header)
    {
        using var stream = new MemoryStream(Encoding.Latin1.GetBytes($"{header}data\r\n"));
        var read = await ProxyHeader.ReadAsync(stream, Token);
        Assert.Equal(header.Length, stream.Position);
        return read;
    }
}
