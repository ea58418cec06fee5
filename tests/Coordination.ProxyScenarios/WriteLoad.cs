using System.Collections.Concurrent;
using System.Diagnostics;

namespace Coordination.ProxyScenarios;

/// <summary>Clients that send writes until they are stopped, and the results.</summary>
internal sealed class WriteLoad : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentQueue<string> _failures = new();
    private readonly ConcurrentQueue<(string Response, long At, TimeSpan Duration)> _successes = new();
    private readonly long[] _done;
    private readonly Task _running;

    /// <param name="clients">Each client sends a text, and returns a response that ends with it.</param>
    public WriteLoad(params Func<string, Task<string>>[] clients)
    {
        _done = new long[clients.Length];
        _running = Task.WhenAll(clients.Select((send, client) => Task.Run(() => RunAsync(send, client))));
    }

    public IReadOnlyCollection<string> Failures => _failures;

    public IReadOnlyCollection<(string Response, long At, TimeSpan Duration)> Successes => _successes;

    public static Func<string, Task<string>> Post(HttpClient client, string url) => async text =>
    {
        using var content = new StringContent(text);
        using var response = await client.PostAsync(new Uri(url, UriKind.RelativeOrAbsolute), content);
        var body = await response.Content.ReadAsStringAsync();
        return response.IsSuccessStatusCode ? body : throw new HttpRequestException($"{url}: {(int)response.StatusCode} {body}");
    };

    /// <summary>Waits until each client has completed further requests.</summary>
    public Task WaitForRequests(int count)
    {
        long[] goals = [.. _done.Select(done => done + count)];
        return Eventually.Holds(() => _done.Zip(goals).All(static client => client.First >= client.Second));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
    }

    private async Task RunAsync(Func<string, Task<string>> send, int client)
    {
        while (!_stop.IsCancellationRequested)
        {
            var (text, began) = ($"{client}-{_done[client]}", Stopwatch.GetTimestamp());
            try
            {
                var response = await send(text);
                Assert.EndsWith(text, response, StringComparison.Ordinal);
                _successes.Enqueue((response, Stopwatch.GetTimestamp(), Stopwatch.GetElapsedTime(began)));
            }
            catch (Exception failure)
            {
                // The test asserts which failures it allows.
                _failures.Enqueue(failure.Message);
            }

            Interlocked.Increment(ref _done[client]);
        }
    }
}
