using System.Net;
using System.Net.Sockets;
using System.Text;
using Coordination.Proxy.Tests.EndToEnd;

namespace Coordination.Proxy.Tests.Direct;

/// <summary>Instances get the same requests with and without direct forwarding.</summary>
public sealed class DirectRequestTests(BothProxies proxies) : IClassFixture<BothProxies>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Random_requests_arrive_as_with_HttpClient()
    {
        await using var instance = new ScriptedInstance { Respond = static _ => ("HTTP/1.1 204 No Content\r\n\r\n", false) };
        await proxies.Add("plain", instance);
        await proxies.Add("kept", instance, """, "proxy.strip":"false", "proxy.keep-host":"true" """);
        await proxies.Add("changed", instance, """, "proxy.request.set":"x-a=2" """);
        var direct = 0;
        for (var seed = 0; seed < RandomMessages.Seeds; seed++)
        {
            var random = new RandomMessages(seed);
            var client = OperatingSystem.IsLinux() && random.OneIn(2) ? BothProxies.Trusted : IPAddress.Loopback;
            var request = random.Request(random.OneIn(20) ? "changed" : random.Any("plain", "kept"));
            var expected = await Send(proxies.Reference, client, request, instance);
            var declined = proxies.Declined;
            var actual = await Send(proxies.Direct, client, request, instance);
            Assert.True(expected == actual, $"Seed {seed}:\n{request}\n\nWith HttpClient:\n{expected}\n\nDirectly:\n{actual}");
            direct += proxies.Declined == declined && !instance.Requests.IsEmpty ? 1 : 0;
        }

        Assert.InRange(direct, RandomMessages.Seeds / 5, RandomMessages.Seeds * 4 / 5);
    }

    [Fact]
    public async Task Requests_of_HTTP2_clients_arrive_as_with_HttpClient()
    {
        await using var instance = new ScriptedInstance();
        await proxies.Add("multiplexed", instance);
        using var client = new HttpClient
        {
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
            DefaultRequestHeaders = { { "cookie", ["a=1", "b=2"] }, { "x-a", "1" } },
        };
        List<string[]> received = [];
        foreach (var proxy in new[] { proxies.Reference, proxies.Direct })
        {
            var url = new UriBuilder(proxy.Http2Url) { Path = "/multiplexed/a", Query = "b=%7e" }.Uri;
            client.DefaultRequestHeaders.Host = "shop.example";
            instance.Requests.Clear();
            var declined = proxies.Declined;
            Assert.Equal("ok", await client.GetStringAsync(url, Token));
            Assert.Equal(declined, proxies.Declined);
            using var content = new StringContent("body");
            using var response = await client.PostAsync(url, content, Token);
            received.Add([.. instance.Requests.Select(Describe)]);
        }

        Assert.Equal(2, received[0].Length);
        Assert.Equal(received[0], received[1]);
    }

    [Fact]
    public async Task An_international_host_is_replaced_like_any_other()
    {
        await using var instance = new ScriptedInstance();
        await proxies.Add("international", instance);
        var seen = await Send(
            proxies.Reference, IPAddress.Loopback, "GET /international/ HTTP/1.1\r\nHost: xn--bcher-kva.example\r\n\r\n", instance);
        Assert.Contains($"\nHOST: {new Uri(instance.Url).Authority}\n", seen, StringComparison.Ordinal);
    }

    /// <summary>Returns the final status, and the requests that the instance got.</summary>
    private static async Task<string> Send(TestProxy proxy, IPAddress from, string request, ScriptedInstance instance)
    {
        instance.Requests.Clear();
        using var client = new TcpClient(new IPEndPoint(from, 0));
        await client.ConnectAsync(IPAddress.Loopback, proxy.Client.BaseAddress!.Port, Token);
        await client.GetStream().WriteAsync(Encoding.Latin1.GetBytes(request), Token);
        using var reader = new StreamReader(client.GetStream(), Encoding.Latin1);
        string? status;
        do
        {
            status = await reader.ReadLineAsync(Token);
        }
        while (status is "" or "HTTP/1.1 100 Continue");
        return string.Join('\n', instance.Requests.Select(Describe).Prepend(status));
    }

    /// <summary>The order of different headers, the case of their names and a length of zero have no meaning.</summary>
    private static string Describe(ReceivedRequest request) => string.Join(
        '\n',
        request.Headers.Select(static header => header.Split(':', 2))
            .Select(static parts => $"{parts[0].ToUpperInvariant()}:{parts[1]}")
            .Where(static header => header != "CONTENT-LENGTH: 0")
            .Order(StringComparer.Ordinal).Prepend(request.Line).Append(request.Body));
}
