using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.AspNetCore.Http;

namespace Coordination.Proxy.Tests.Direct;

/// <summary>Clients get the same responses with and without direct forwarding.</summary>
public sealed class DirectResponseTests(BothProxies proxies) : IClassFixture<BothProxies>
{
    private const string Failed = "failed";

    private const string Chunked = "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
        + "2;a=b\r\nok\r\n1\r\n!\r\n0\r\nX-Sum: 1\r\n\r\n";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Random_responses_arrive_as_with_HttpClient()
    {
        await using var instance = new ScriptedInstance();
        await proxies.Add("random", instance);
        using var client = CreateClient();
        var failed = 0;
        for (var seed = 0; seed < RandomMessages.Seeds; seed++)
        {
            var random = new RandomMessages(seed);
            var (method, isHttp2, response) = (random.OneIn(8) ? HttpMethod.Head : HttpMethod.Get, random.OneIn(3), random.Response());
            instance.Respond = _ => (response, true);
            var expected = await Ask(client, proxies.Reference, method, "/random/", isHttp2);
            var actual = await Ask(client, proxies.Direct, method, "/random/", isHttp2);
            Assert.True(
                expected == actual, $"Seed {seed}, {method}:\n{response}\n\nWith HttpClient:\n{expected}\n\nDirectly:\n{actual}");
            failed += actual == Failed ? 1 : 0;
        }

        Assert.Equal(0, proxies.Declined);
        Assert.InRange(failed, RandomMessages.Seeds / 10, RandomMessages.Seeds / 2);
    }

    [Theory]
    [InlineData("counted", ScriptedInstance.Ok)]
    [InlineData("chunked", Chunked)]
    public async Task A_response_that_is_cut_at_any_byte_fails(string service, string response)
    {
        await using var instance = new ScriptedInstance();
        await proxies.Add(service, instance);
        using var client = CreateClient();
        for (var length = 0; length <= response.Length; length++)
        {
            var cut = response[..length];
            instance.Respond = _ => (cut, true);
            var actual = await Ask(client, proxies.Direct, HttpMethod.Get, $"/{service}/", isHttp2: length % 2 == 0);
            Assert.True((actual == Failed) == (length < response.Length), $"{cut}\n\narrived as\n{actual}");
        }
    }

    [Theory]
    [InlineData("HEAD", 204)]
    [InlineData("GET", 204)]
    [InlineData("HEAD", 205)]
    public async Task A_length_is_ignored_if_the_status_allows_no_content(string method, int status)
    {
        await using var instance = new ScriptedInstance { Respond = _ => ($"HTTP/1.1 {status} X\r\nContent-Length: 2\r\n\r\n", true) };
        var service = $"empty-{method.Length}-{status}";
        await proxies.Add(service, instance);
        using var client = CreateClient();
        foreach (var proxy in new[] { proxies.Reference, proxies.Direct })
        {
            var response = await Ask(client, proxy, new HttpMethod(method), $"/{service}/", isHttp2: true);
            Assert.StartsWith($"{status} ", response, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void The_pieces_in_which_a_response_arrives_make_no_difference()
    {
        for (var seed = 0; seed < RandomMessages.Seeds; seed++)
        {
            var response = Encoding.Latin1.GetBytes(new RandomMessages(seed).Response());
            var random = new Random(seed);
            var whole = Parse(response, static () => int.MaxValue);
            Assert.True(whole == Parse(response, static () => 1), $"Seed {seed}, single bytes");
            Assert.True(whole == Parse(response, () => random.Next(1, 1 << random.Next(1, 14))), $"Seed {seed}, random pieces");
        }
    }

    [Theory]
    [InlineData(HeaderFields.LinesMax - 3, false)]
    [InlineData(HeaderFields.LinesMax, true)]
    public void The_number_of_headers_is_limited(int count, bool isRefused)
    {
        var response = $"HTTP/1.1 200 OK\r\n{string.Concat(Enumerable.Repeat("a: b\r\n", count))}Content-Length: 0\r\n\r\n";
        var result = Parse(Encoding.ASCII.GetBytes(response), static () => int.MaxValue);
        Assert.Equal(isRefused, result == $"{HttpRequestError.ConfigurationLimitExceeded}");
    }

    private static HttpClient CreateClient() => new(new SocketsHttpHandler
    {
        UseCookies = false,
        AllowAutoRedirect = false,
        ResponseHeaderEncodingSelector = static (_, _) => Encoding.Latin1,
    });

    /// <summary>Whether a broken response becomes an error or is aborted depends on the pieces in which it arrives.</summary>
    private static async Task<string> Ask(HttpClient client, TestProxy proxy, HttpMethod method, string path, bool isHttp2)
    {
        using var request = new HttpRequestMessage(method, new Uri(isHttp2 ? proxy.Http2Url : proxy.Client.BaseAddress!, path))
        {
            Version = isHttp2 ? HttpVersion.Version20 : HttpVersion.Version11,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        try
        {
            using var response = await client.SendAsync(request, Token);
            var body = Encoding.Latin1.GetString(await response.Content.ReadAsByteArrayAsync(Token));
            return response.Headers.Contains(ErrorResponses.StatusHeader) ? Failed
                : $"{(int)response.StatusCode} {response.ReasonPhrase}\n{Describe(response.Headers)}{Describe(response.Content.Headers)}"
                    + $"\n{body}\n{Describe(response.TrailingHeaders)}";
        }
        catch (HttpRequestException)
        {
            return Failed;
        }
    }

    /// <summary>Runs of spaces count as one, because a folded line may become any number of them.</summary>
    private static string Describe(HttpHeaders headers) => string.Concat(headers.NonValidated
        .Where(static header => header.Key != "Date")
        .Select(static header => $"{header.Key.ToUpperInvariant()}: {string.Join('|', header.Value)}")
        .Select(static line => string.Join(' ', line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)) + "\n")
        .Order(StringComparer.Ordinal));

    private static string Parse(byte[] response, Func<int> nextPiece)
    {
        var target = new DefaultHttpContext().Response;
        var head = new ResponseHead();
        var content = new StringBuilder();
        ResponseBody? body = null;
        using var buffer = new ReceiveBuffer();
        try
        {
            for (var sent = 0; sent < response.Length && body?.HasEnded != true;)
            {
                var room = buffer.MakeRoom();
                var count = Math.Min(nextPiece(), Math.Min(room.Length, response.Length - sent));
                Assert.NotEqual(0, count);
                response.AsSpan(sent, count).CopyTo(room.Span);
                sent += count;
                buffer.Add(count);
                var data = buffer.Data.Span;
                body ??= head.TryRead(ref data) ? head.CopyTo(target) : null;
                var start = data;
                content.Append(Encoding.Latin1.GetString(start[..(body?.Read(ref data) ?? 0)]));
                buffer.Keep(data.Length);
            }
        }
        catch (HttpRequestException failure)
        {
            return $"{failure.HttpRequestError}";
        }

        return $"{head.Status} {string.Join('\n', target.Headers)} {content} {body?.HasEnded} "
            + string.Join('\n', body?.Trailers?.All ?? []);
    }
}
