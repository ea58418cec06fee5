using System.Diagnostics;

namespace Coordination.ProxyScenarios;

/// <summary>Sends GET requests at a fixed rate, however long the responses take, as independent users do.</summary>
internal static class FixedRateLoad
{
    /// <summary>The time after which a user cancels a request.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(4);

    /// <summary>Returns the body and the latency of each request. The body is null if the request failed.</summary>
    public static async Task<(string? Body, TimeSpan Latency)[]> RunAsync(
        HttpClient client, Uri url, int perSecond, TimeSpan time, CancellationToken cancellation)
    {
        List<Task<(string?, TimeSpan)>> requests = [];
        for (var began = Stopwatch.GetTimestamp(); requests.Count < perSecond * time.TotalSeconds;)
        {
            var wait = TimeSpan.FromSeconds((double)requests.Count / perSecond) - Stopwatch.GetElapsedTime(began);
            await Task.Delay(wait > TimeSpan.Zero ? wait : TimeSpan.Zero, cancellation);
            requests.Add(SendAsync(client, url));
        }

        return await Task.WhenAll(requests);
    }

    private static async Task<(string?, TimeSpan)> SendAsync(HttpClient client, Uri url)
    {
        using var limit = new CancellationTokenSource(Patience);
        var began = Stopwatch.GetTimestamp();
        try
        {
            using var response = await client.GetAsync(url, limit.Token);
            var body = response.IsSuccessStatusCode ? await response.Content.ReadAsStringAsync(limit.Token) : null;
            return (body, Stopwatch.GetElapsedTime(began));
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
        {
            return (null, Stopwatch.GetElapsedTime(began));
        }
    }
}
