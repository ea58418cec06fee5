using System.Collections.Concurrent;
using System.Net;

namespace Coordination.Proxy.Tests.EndToEnd;

/// <summary>Clients that send requests until they are stopped, and the results.</summary>
internal sealed class ContinuousLoad : IAsyncDisposable
{
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(5);

    private readonly HttpClient _client;
    private readonly Uri _url;
    private readonly bool _isGentle;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentQueue<string> _failures = new();
    private readonly ConcurrentDictionary<string, int> _responses = new();
    private readonly Task _running;
    private readonly long[] _doneOf;
    private long _done;
    private int _refused;

    /// <param name="url">The URL of the requests.</param>
    /// <param name="isGentle">Whether each client pauses between two requests.</param>
    /// <param name="clients">The number of clients.</param>
    /// <param name="reconnects">Whether each request has a new connection.</param>
    public ContinuousLoad(Uri url, bool isGentle = false, int clients = 8, bool reconnects = false)
    {
        _doneOf = new long[clients];
        _url = url;
        _isGentle = isGentle;
        _client = new HttpClient(new SocketsHttpHandler { MaxConnectionsPerServer = clients }) { Timeout = TimeSpan.FromSeconds(30) };
        _client.DefaultRequestHeaders.ConnectionClose = reconnects;
        _running = Task.WhenAll(Enumerable.Range(0, clients).Select(client => Task.Run(() => RunAsync(client))));
    }

    public long Done => Interlocked.Read(ref _done);

    /// <summary>Gets the number of requests that failed because no connection was accepted.</summary>
    public int Refused => Volatile.Read(ref _refused);

    /// <summary>Returns the number of responses from an instance.</summary>
    public int ResponsesOf(string name) => _responses.GetValueOrDefault(name);

    /// <summary>Waits until this number of further requests has ended.</summary>
    public Task WaitForRequests(int count)
    {
        var goal = Done + count;
        return Eventually.Holds(() => Done >= goal, () => $"{Done} of {goal} requests are done.");
    }

    /// <summary>Waits until an instance has responded.</summary>
    public async Task WaitForInstance(string name)
    {
        while (ResponsesOf(name) == 0)
        {
            await WaitForRequests(1);
        }
    }

    /// <summary>
    /// Waits until an instance gets no more requests: each client has since completed two, of which it began at least one later.
    /// </summary>
    public async Task WaitUntilUnused(string name)
    {
        int responses;
        do
        {
            responses = ResponsesOf(name);
            long[] goals = [.. _doneOf.Select(static done => done + 2)];
            while (_doneOf.Zip(goals).Any(static client => client.First < client.Second))
            {
                await WaitForRequests(1);
            }
        }
        while (ResponsesOf(name) != responses);
    }

    /// <summary>Fails if a request failed, or if more connections were refused than allowed.</summary>
    public void ExpectNoFailure(int refusedMax = 0, Func<string>? explain = null) => Assert.True(
        _failures.IsEmpty && Refused <= refusedMax,
        $"Of {Done} requests {_failures.Count} failed and {Refused} were refused: {string.Join(", ", _failures.Take(5))}\n"
        + explain?.Invoke());

    public async Task Stop()
    {
        await _stop.CancelAsync();
        await _running;
    }

    public async ValueTask DisposeAsync()
    {
        await Stop();
        _client.Dispose();
        _stop.Dispose();
    }

    private async Task RunAsync(int client)
    {
        using var timer = new PeriodicTimer(AskAgainAfter);
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                using var response = await _client.GetAsync(_url);
                var text = await response.Content.ReadAsStringAsync();
                if (response.StatusCode != HttpStatusCode.OK)
                {
                    _failures.Enqueue($"{(int)response.StatusCode} {text}");
                }

                _responses.AddOrUpdate(text.Split(' ')[0], 1, (_, count) => count + 1);
            }
            catch (HttpRequestException refused) when (refused.HttpRequestError == HttpRequestError.ConnectionError)
            {
                Interlocked.Increment(ref _refused);
                await timer.WaitForNextTickAsync();
                continue;
            }
            catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
            {
                _failures.Enqueue(failure.ToString());
            }

            Interlocked.Increment(ref _doneOf[client]);
            Interlocked.Increment(ref _done);
            if (_isGentle)
            {
                await timer.WaitForNextTickAsync();
            }
        }
    }
}
