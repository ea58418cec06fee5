using System.Net;
using System.Text;
using Coordination.Proxy.Tests.Forwarding;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy.Tests.Direct;

/// <summary>A connection is used again only if nothing of an earlier response can be on it.</summary>
public sealed class ConnectionPoolTests(BothProxies proxies) : IClassFixture<BothProxies>
{
    private const string Start = "HTTP/1.1 200 OK\r\n";
    private const string Chunks = "Transfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n";
    private const string Foreign = $"{Start}Content-Length: 7\r\n\r\nforeign";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("counted", ScriptedInstance.Ok, true)]
    [InlineData("chunked", Start + Chunks, true)]
    [InlineData("closing", $"{Start}Connection: a, Close\r\n{Chunks}", false)]
    [InlineData("old", "HTTP/1.0 200 OK\r\nContent-Length: 2\r\n\r\nok", false)]
    [InlineData("ambiguous", $"{Start}Content-Length: 2\r\n{Chunks}", false)]
    [InlineData("surplus", ScriptedInstance.Ok + Foreign, false)]
    public async Task Only_a_response_with_a_certain_end_keeps_its_connection(string service, string response, bool isKept)
    {
        await using var instance = new ScriptedInstance { Respond = _ => (response, false) };
        await proxies.Add(service, instance);

        Assert.Equal("ok", await proxies.Direct.Get($"/{service}/"));
        Assert.Equal("ok", await proxies.Direct.Get($"/{service}/"));
        Assert.Equal([1, isKept ? 1 : 2], instance.Requests.Select(static request => request.Connection));
    }

    [Fact]
    public async Task Bytes_on_an_idle_connection_reach_no_client()
    {
        await using var instance = new ScriptedInstance();
        await proxies.Add("talkative", instance);
        await proxies.Direct.Get("/talkative/");
        var pool = proxies.Direct.Services.GetRequiredService<ConnectionPools>().Of(instance.Url);
        await Eventually.Holds(() => pool.HasIdle);
        var idle = pool.FindIdle()!;
        await instance.LastConnection.SendAsync(Encoding.ASCII.GetBytes(Foreign), Token);
        await Eventually.Holds(() => idle.DataAvailable);
        pool.Return(idle);

        // Even a request that must not be repeated is safe, because it was not sent.
        using var response = await proxies.Direct.Client.PostAsync(new Uri("/talkative/", UriKind.Relative), null, Token);
        Assert.Equal("ok", await response.Content.ReadAsStringAsync(Token));
        Assert.Equal([1, 2], instance.Requests.Select(static request => request.Connection));
    }

    [Theory]
    [InlineData("GET", HttpStatusCode.OK, 3)]
    [InlineData("POST", HttpStatusCode.BadGateway, 2)]
    public async Task Only_an_idempotent_request_is_repeated_if_a_kept_connection_closes(string method, HttpStatusCode status, int count)
    {
        await using var instance = new ScriptedInstance();
        instance.Respond = _ => instance.Requests.Count == 2 ? (string.Empty, true) : (ScriptedInstance.Ok, false);
        await proxies.Add($"racing-{count}", instance);
        await proxies.Direct.Get($"/racing-{count}/");

        using var request = new HttpRequestMessage(new HttpMethod(method), $"/racing-{count}/");
        using var response = await proxies.Direct.Client.SendAsync(request, Token);
        Assert.Equal((status, count), (response.StatusCode, instance.Requests.Count));
    }

    [Fact]
    public async Task The_connection_is_closed_when_the_client_leaves_before_the_end()
    {
        await using var instance = new ScriptedInstance { Respond = static _ => (ScriptedInstance.Ok[..^1], false) };
        await proxies.Add("left", instance);
        using (await RawHttp.Open(proxies.Direct.Client.BaseAddress!, "GET /left/ HTTP/1.1\r\nHost: a\r\n\r\n"))
        {
            await Eventually.Holds(() => instance.Open == 1 && !instance.Requests.IsEmpty);
        }

        await Eventually.Holds(() => instance.Open == 0);
    }

    [Fact]
    public async Task Idle_connections_and_their_pool_are_removed_after_a_minute()
    {
        await using var instance = new ScriptedInstance();
        var time = new FakeTimeProvider();
        var options = new CoordinationProxyOptions { ConnectTimeout = TimeSpan.FromMinutes(1) };
        using var pools = new ConnectionPools(Options.Create(options), time);
        var pool = pools.Of(instance.Url);
        var connection = await pool.ConnectAsync(Token);
        pool.Return(connection);

        time.Advance(ConnectionPools.SweepInterval * ConnectionPool.IdleSweepsMax);
        Assert.True(pool.HasIdle);
        time.Advance(ConnectionPools.SweepInterval);
        Assert.False(connection.CanRead);
        Assert.NotSame(pool, pools.Of(instance.Url));

        // A response can outlast its pool.
        var late = await pool.ConnectAsync(Token);
        pool.Return(late);
        Assert.False(late.CanRead);
    }
}
