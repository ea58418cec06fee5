using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Headers;

namespace Coordination.Api.Tests.Admission;

/// <summary>Sends a <see cref="Load"/> on its own connections. Its calls stay open until it is disposed.</summary>
internal sealed class GreedyClient(Uri server, string token, Load load) : IAsyncDisposable
{
    public const string Served = "served";

    private readonly HttpClient _http = new(new SocketsHttpHandler { EnableMultipleHttp2Connections = load.OpensConnections })
    {
        BaseAddress = server,
    };

    private readonly CancellationTokenSource _ending = new();
    private readonly ConcurrentQueue<HttpResponseMessage> _responses = new();
    private Task<string>[] _calls = [];

    /// <summary>Returns the outcomes of the calls that are not waiting.</summary>
    public async Task<string[]> SendAsync()
    {
        _calls = [.. Enumerable.Range(0, load.Count).Select(InsistAsync)];
        List<string> outcomes = [];
        await foreach (var call in Task.WhenEach(_calls))
        {
            outcomes.Add(await call);
            if (load.Manner is Manner.Leaks or Manner.NeverEnds && outcomes[^1] != Served
                && outcomes[^1].Contains(load.Expected, StringComparison.Ordinal))
            {
                break;
            }
        }

        return [.. outcomes];
    }

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await Task.WhenAll(_calls);

        // A response must not be disposed while a call reads it.
        foreach (var response in _responses)
        {
            response.Dispose();
        }

        _http.Dispose();
        _ending.Dispose();
    }

    /// <summary>A burst can reach the limit for calls in progress before that for waiting calls, which only retries then reach.</summary>
    private async Task<string> InsistAsync(int number)
    {
        while (true)
        {
            var outcome = await CallAsync(number);
            if (load is not { Manner: Manner.Leaks, Expected: WorstRequests.NoWatches }
                || !outcome.Contains(WorstRequests.TooMany, StringComparison.Ordinal))
            {
                return outcome;
            }
        }
    }

    private async Task<string> CallAsync(int number)
    {
        var verb = load.IsGrpc ? HttpMethod.Post : new HttpMethod(load.Path.Split(' ')[0]);
        using var request = new HttpRequestMessage(verb, load.Path.Split(' ')[^1])
        {
            Version = load.Port == Port.Clients ? HttpVersion.Version20 : HttpVersion.Version11,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Headers = { Authorization = new AuthenticationHeaderValue("Bearer", token) },
        };
        if (verb != HttpMethod.Get)
        {
            request.Content = new Body(load.Body(number), load.Manner == Manner.NeverEnds ? _ending.Token : null);
            request.Content.Headers.ContentType = new MediaTypeHeaderValue(load.IsGrpc ? "application/grpc" : "application/json");
        }

        try
        {
            var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, _ending.Token);
            _responses.Enqueue(response);
            if (!response.IsSuccessStatusCode)
            {
                return $"{response.StatusCode} {await response.Content.ReadAsStringAsync(_ending.Token)}";
            }

            if (load.Manner == Manner.Reads)
            {
                await response.Content.CopyToAsync(Stream.Null, _ending.Token);
            }

            return response.Headers.Concat(response.TrailingHeaders).Where(static header => header.Key is "grpc-message" or "Grpc-Message")
                .SelectMany(static header => header.Value).FirstOrDefault(Served);
        }
        catch (Exception broken) when (
            broken is HttpRequestException or IOException or OperationCanceledException or InvalidOperationException)
        {
            return "broken";
        }
    }

    /// <summary>Unlike the built-in contents, it lets a refusal arrive before the request was sent completely.</summary>
    private sealed class Body(byte[] bytes, CancellationToken? ending) : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            await stream.WriteAsync(bytes);
            if (ending is { } token)
            {
                await stream.FlushAsync(token);
                await new TaskCompletionSource().Task.WaitAsync(token);
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
