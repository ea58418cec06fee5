using System.Net;

namespace Coordination.Proxy.Tests.Forwarding;

/// <summary>Requests and responses that common clients and servers do not write.</summary>
public sealed class UnusualMessageTests(ScriptedProxy fixture) : IClassFixture<ScriptedProxy>
{
    private const string Chunked = "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
        + "2;a=b\r\nok\r\n1\r\n!\r\n0\r\nX-Sum: 1\r\n\r\n";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_international_host_is_replaced_like_any_other()
    {
        await using var instance = new ScriptedInstance();
        var url = await fixture.Add(instance);
        using var response = await fixture.Proxy.Client.SendAsync(
            new HttpRequestMessage(HttpMethod.Get, url) { Headers = { Host = "xn--bcher-kva.example" } }, Token);
        Assert.Contains($"Host: {new Uri(instance.Url).Authority}", Assert.Single(instance.Requests).Headers);
    }

    [Theory]
    [InlineData("HEAD", HttpStatusCode.NoContent)]
    [InlineData("GET", HttpStatusCode.NoContent)]
    [InlineData("HEAD", HttpStatusCode.ResetContent)]
    public async Task A_length_is_ignored_if_the_status_allows_no_content(string method, HttpStatusCode status)
    {
        await using var instance = new ScriptedInstance { Respond = _ => ($"HTTP/1.1 {status:D} X\r\nContent-Length: 2\r\n\r\n", true) };
        var url = await fixture.Add(instance);
        Assert.Equal(status, await FindStatus(new HttpMethod(method), url, isHttp2: true));
    }

    [Theory]
    [InlineData("205 X\r\nContent-Length: 2\r\nX-A: a\r\n\r\nok", "205", "X-A: a")]
    [InlineData("205 X\r\nTransfer-Encoding: chunked\r\nX-A: a\r\n\r\n2\r\nok\r\n0\r\n\r\n", "205", "X-A: a")]
    [InlineData("200 X\r\nContent-Length: 2\r\nContent-Length: 2\r\n\r\nok", "200", "\r\n\r\nok")]
    [InlineData("200 X\r\nContent-Length: 2\r\nContent-Length: 1\r\n\r\nok", "502", "Proxy-Status")]
    [InlineData("200 X\r\nContent-Length: 0\r\nX-A: a\u0001b\u007fc\r\n\r\n", "200", "X-A: a b c")]
    [InlineData("426 X\r\nContent-Length: 0\r\nUpgrade: websocket\r\n\r\n", "426", "Upgrade: websocket")]
    public async Task Responses_that_other_proxies_forward_arrive(string response, string status, string part)
    {
        await using var instance = new ScriptedInstance { Respond = _ => ($"HTTP/1.1 {response}", true) };
        var url = await fixture.Add(instance);

        var received = await RawHttp.Get(url, url.AbsolutePath);

        Assert.StartsWith($"HTTP/1.1 {status}", received, StringComparison.Ordinal);
        Assert.Contains(part, received, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Upgrade: tcp")]
    [InlineData("Upgrade: SPDY/3.1")]
    public async Task A_connection_is_upgraded_to_any_protocol(string header)
    {
        var upgrade = $"Connection: Upgrade\r\n{header}\r\n\r\n";
        await using var instance = new ScriptedInstance
        {
            Respond = request => (request.Headers.Contains(header) ? $"HTTP/1.1 101 X\r\n{upgrade}" : "pong\n", false),
        };
        var url = await fixture.Add(instance);
        using var connection = await RawHttp.Open(url, $"POST {url.AbsolutePath} HTTP/1.1\r\nHost: x\r\n{upgrade}");
        using var reader = new StreamReader(connection.GetStream());
        List<string> lines = [];
        while (await reader.ReadLineAsync(Token) is { Length: > 0 } line)
        {
            lines.Add(line);
        }

        await connection.GetStream().WriteAsync("ping\n\n"u8.ToArray(), Token);

        Assert.Contains(header, lines);
        Assert.Equal("pong", await reader.ReadLineAsync(Token));
        Assert.Equal(["POST / HTTP/1.1", "ping"], instance.Requests.Select(static request => request.Line));
    }

    [Theory]
    [InlineData("h2c")]
    [InlineData("tcp, h2c")]
    [InlineData("TLS/1.2")]
    public async Task An_upgrade_that_would_bypass_the_routes_is_not_offered(string protocol)
    {
        await using var instance = new ScriptedInstance();
        var url = await fixture.Add(instance);
        using var request = new HttpRequestMessage(HttpMethod.Get, url) { Headers = { Connection = { "Upgrade" } } };
        request.Headers.Add("Upgrade", protocol);

        using var response = await fixture.Proxy.Client.SendAsync(request, Token);

        Assert.DoesNotContain(Assert.Single(instance.Requests).Headers, static line => line.Contains("Upgrade", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(ScriptedInstance.Ok)]
    [InlineData(Chunked)]
    public async Task A_response_that_is_cut_at_any_byte_fails(string response)
    {
        await using var instance = new ScriptedInstance();
        var url = await fixture.Add(instance);
        for (var length = 0; length <= response.Length; length++)
        {
            var cut = response[..length];
            instance.Respond = _ => (cut, true);
            var status = await FindStatus(HttpMethod.Get, url, isHttp2: length % 2 == 0);
            Assert.True((status is null or HttpStatusCode.BadGateway) == (length < response.Length), $"{cut}\n\narrived as {status}");
        }
    }

    /// <summary>Returns the status of the response; null if the response was aborted.</summary>
    private async Task<HttpStatusCode?> FindStatus(HttpMethod method, Uri url, bool isHttp2)
    {
        using var request = new HttpRequestMessage(method, isHttp2 ? new Uri(fixture.Proxy.Http2Url, url.AbsolutePath) : url)
        {
            Version = isHttp2 ? HttpVersion.Version20 : HttpVersion.Version11,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        try
        {
            using var response = await fixture.Proxy.Client.SendAsync(request, Token);
            return response.StatusCode;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }
}
