using System.Collections.Concurrent;
using System.Diagnostics;

namespace Coordination.Benchmarks.Shop;

/// <summary>
/// Customers who read the list of products, place orders and look up a parcel. They repeat no request that a proxy has answered. If the
/// connection to a proxy fails, they use the other one, as a load balancer would.
/// </summary>
internal sealed class Customers(IReadOnlyList<Uri> proxies, CancellationToken cancellation) : IDisposable
{
    /// <summary>The parcel of an order that is shipped before the customers begin.</summary>
    public const string FirstParcel = "/shipping/0";

    private const int Count = 4;
    private static readonly TimeSpan OrderInterval = TimeSpan.FromMilliseconds(200);

    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(30) };
    private volatile bool _isStopping;
    private long _lastOrder;
    private int _proxyChanges;

    public ConcurrentQueue<long> AcceptedOrders { get; } = [];

    public ConcurrentQueue<TimeSpan> Durations { get; } = [];

    public ConcurrentQueue<string> Failures { get; } = [];

    public int ProxyChanges => _proxyChanges;

    /// <summary>Runs until <see cref="Stop"/> is called.</summary>
    public Task RunAsync() => Task.WhenAll(Enumerable.Range(0, Count).Select(async customer =>
    {
        using var timer = new PeriodicTimer(OrderInterval);
        while (!_isStopping && await timer.WaitForNextTickAsync(cancellation))
        {
            var id = Interlocked.Increment(ref _lastOrder);
            await SendAsync(customer, HttpMethod.Get, "/catalogue/");
            if (await SendAsync(customer, HttpMethod.Put, $"/orders/{id}?product=tea") is not null)
            {
                AcceptedOrders.Enqueue(id);
            }

            await SendAsync(customer, HttpMethod.Get, FirstParcel);
        }
    }));

    public void Stop() => _isStopping = true;

    /// <summary>Returns the body of the response, or null after a failure.</summary>
    public async Task<string?> SendAsync(int proxy, HttpMethod method, string path)
    {
        var began = Stopwatch.GetTimestamp();
        try
        {
            using var response = await SendToAnyProxyAsync(proxy, method, path);
            return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(cancellation);
        }
        catch (Exception failure) when (failure is HttpRequestException or TaskCanceledException && !cancellation.IsCancellationRequested)
        {
            Failures.Enqueue($"{method} {path}: {failure.Message}");
            return null;
        }
        finally
        {
            Durations.Enqueue(Stopwatch.GetElapsedTime(began));
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task<HttpResponseMessage> SendToAnyProxyAsync(int proxy, HttpMethod method, string path)
    {
        try
        {
            return await SendToAsync(proxy);
        }
        catch (HttpRequestException)
        {
            Interlocked.Increment(ref _proxyChanges);
            return await SendToAsync(proxy + 1);
        }

        async Task<HttpResponseMessage> SendToAsync(int index)
        {
            using var request = new HttpRequestMessage(method, new Uri(proxies[index % proxies.Count], path));
            return await _http.SendAsync(request, cancellation);
        }
    }
}
