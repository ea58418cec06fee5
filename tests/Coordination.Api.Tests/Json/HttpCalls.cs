using System.Net;
using System.Text;
using System.Text.Json.Nodes;

namespace Coordination.Api.Tests.Json;

/// <summary>Requests of plain HTTP to one node.</summary>
internal abstract class HttpCalls
{
    private static readonly HttpClient Http = new() { Timeout = Timeout.InfiniteTimeSpan };

    /// <summary>Where the node is.</summary>
    public abstract Uri Url { get; }

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    /// <summary>Creates requests to a running node.</summary>
    public static HttpCalls To(Uri url) => new ToOne(url);

    /// <summary>Asks, and answers what came.</summary>
    public Task<(HttpStatusCode Status, JsonNode Body)> AskAsync(string verb, string path, string? body = null) =>
        SendAsync(verb, path, body, Cancelled);

    /// <summary>Sends a request whose connection closes when the token is cancelled.</summary>
    public async Task<(HttpStatusCode Status, JsonNode Body)> SendAsync(
        string verb, string path, string? body, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(new HttpMethod(verb), new Uri(Url, path));
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");

        // Large requests ask for permission before they send the body.
        request.Headers.ExpectContinue = body?.Length > 1_000_000;
        using var response = await Http.SendAsync(request, cancellationToken);
        Assert.Equal("application/json", response.Content.Headers.ContentType?.MediaType);
        return (response.StatusCode, JsonNode.Parse(await response.Content.ReadAsStringAsync(Cancelled))!);
    }

    /// <summary>Sends a request that has to succeed.</summary>
    public async Task<JsonNode> DoAsync(string verb, string path, string? body = null)
    {
        var (status, answer) = await AskAsync(verb, path, body);
        Assert.True(status == HttpStatusCode.OK, $"{verb} {path}: {(int)status} {answer.ToJsonString()}");
        return answer;
    }

    /// <summary>Sends a request that has to fail, and returns the message.</summary>
    public async Task<string> RefuseAsync(HttpStatusCode expected, int code, string verb, string path, string? body = null)
    {
        var (status, answer) = await AskAsync(verb, path, body);
        Assert.Equal((expected, code), (status, (int)answer["code"]!));
        return (string)answer["message"]!;
    }

    /// <summary>Asks for a stream, of lines.</summary>
    public async Task<HttpLines> WatchAsync(string path, string? accept = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(Url, path));
        if (accept is not null)
        {
            request.Headers.Accept.ParseAdd(accept);
        }

        var response = await Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Cancelled);
        return new HttpLines(response, new StreamReader(await response.Content.ReadAsStreamAsync(Cancelled)));
    }

    private sealed class ToOne(Uri url) : HttpCalls
    {
        public override Uri Url => url;
    }
}

/// <summary>A stream of lines that a node answers with.</summary>
internal sealed class HttpLines(HttpResponseMessage response, StreamReader reader) : IDisposable
{
    public string? MediaType => response.Content.Headers.ContentType?.MediaType;

    public async Task<string?> NextLineAsync() => await reader.ReadLineAsync(TestContext.Current.CancellationToken);

    public async Task<JsonNode> NextAsync() => JsonNode.Parse((await NextLineAsync())!)!;

    public void Dispose()
    {
        reader.Dispose();
        response.Dispose();
    }
}
