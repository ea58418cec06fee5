using System.Net;
using System.Text;

namespace Coordination.Proxy.Tests.Forwarding;

/// <summary>When the proxy uses a connection to an instance again, and what it does when the instance closes one.</summary>
public sealed class InstanceConnectionTests(ScriptedProxy fixture) : IClassFixture<ScriptedProxy>
{
    private const string Start = "HTTP/1.1 200 OK\r\n";
    private const string Chunks = "Transfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n";

    private static readonly (string, bool) Close = (string.Empty, true);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private HttpClient Client => fixture.Proxy.Client;

    [Theory]
    [InlineData(ScriptedInstance.Ok, true)]
    [InlineData(Start + Chunks, true)]
    [InlineData($"{Start}Connection: a, Close\r\n{Chunks}", false)]
    [InlineData($"{ScriptedInstance.Ok}{Start}Content-Length: 7\r\n\r\nforeign", false)]
    public async Task Only_a_response_with_a_certain_end_keeps_its_connection(string response, bool isKept)
    {
        await using var instance = new ScriptedInstance { Respond = _ => (response, false) };
        var url = await fixture.Add(instance);

        // The client can have a response before the proxy has returned its connection. On one connection, the next request waits for that.
        Assert.Equal("ok", await Client.GetStringAsync(url, Token));
        Assert.Equal("ok", await Client.GetStringAsync(url, Token));
        Assert.Equal([1, isKept ? 1 : 2], instance.Requests.Select(static request => request.Connection));
    }

    [Theory]
    [InlineData("GET", HttpStatusCode.OK, 3)]
    [InlineData("POST", HttpStatusCode.BadGateway, 2)]
    public async Task Only_an_idempotent_request_is_repeated_if_a_kept_connection_closes(string method, HttpStatusCode status, int count)
    {
        await using var instance = new ScriptedInstance();
        instance.Respond = _ => instance.Requests.Count == 2 ? Close : (ScriptedInstance.Ok, false);
        var url = await fixture.Add(instance);
        await Client.GetStringAsync(url, Token);

        using var request = new HttpRequestMessage(new HttpMethod(method), url);
        using var response = await Client.SendAsync(request, Token);
        Assert.Equal((status, count), (response.StatusCode, instance.Requests.Count));
    }

    [Fact]
    public async Task A_DELETE_is_not_repeated_on_every_idle_connection()
    {
        const int Connections = 20;
        const int AttemptsMax = 4;

        // The responses wait until all requests have arrived, so each request gets its own connection.
        await using var instance = new ScriptedInstance { Respond = static _ => (string.Empty, false) };
        var ok = Encoding.Latin1.GetBytes(ScriptedInstance.Ok);
        var url = await fixture.Add(instance);
        var reads = Enumerable.Range(0, Connections).Select(_ => RawHttp.Get(url, url.AbsolutePath)).ToArray();
        await Eventually.Holds(() => instance.Requests.Count == Connections && instance.Open == Connections);
        await Task.WhenAll(instance.Requests.Select(request => request.Socket.SendAsync(ok, Token).AsTask()));
        await Task.WhenAll(reads);
        Assert.Equal(Connections, instance.Open);

        instance.Requests.Clear();
        instance.Respond = static _ => Close;
        using var response = await Client.DeleteAsync(url, Token);
        Assert.Equal(HttpStatusCode.BadGateway, response.StatusCode);
        Assert.InRange(instance.Requests.Count, 1, AttemptsMax);
    }

    [Fact]
    public async Task POSTs_avoid_a_connection_that_the_instance_is_about_to_close()
    {
        // The instance behaves as if its timeout always ended just when the next request arrives.
        await using var instance = new ScriptedInstance();
        instance.Respond = request => instance.Requests.Count(earlier => earlier.Connection == request.Connection) > 1
            ? Close
            : ($"{Start}Connection: keep-alive\r\nKeep-Alive: timeout=1\r\n{Chunks}", false);
        var url = await fixture.Add(instance);

        string[] bodies = ["a", "b", "c"];
        foreach (var body in bodies)
        {
            using var content = new StringContent(body);
            using var response = await Client.PostAsync(url, content, Token);
            Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        }

        Assert.Equal(bodies, instance.Requests.Select(static request => request.Body));
    }

    [Fact]
    public async Task The_connection_is_closed_when_the_client_leaves_before_the_end()
    {
        await using var instance = new ScriptedInstance { Respond = static _ => (ScriptedInstance.Ok[..^1], false) };
        var url = await fixture.Add(instance);
        using (await RawHttp.Open(url, $"GET {url.AbsolutePath} HTTP/1.1\r\nHost: a\r\n\r\n"))
        {
            await Eventually.Holds(() => instance.Open == 1 && !instance.Requests.IsEmpty);
        }

        await Eventually.Holds(() => instance.Open == 0);
    }
}
