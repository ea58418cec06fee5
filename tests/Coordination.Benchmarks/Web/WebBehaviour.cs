using System.Diagnostics;
using Coordination.Processes;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;

namespace Coordination.Benchmarks.Web;

/// <summary>Observes what the users of two instances get at a limit, and after the store was killed.</summary>
internal sealed class WebBehaviour(WebInstance first, WebInstance second, CancellationToken cancellation)
{
    public async Task<List<(string Name, string Figure)>> ObserveAsync(ServerProcess store)
    {
        var served = 0;
        await Parallel.ForAsync(0, 2000, new ParallelOptions { MaxDegreeOfParallelism = 32 }, async (i, _) =>
        {
            using var response = await (i % 2 == 0 ? first : second).Http.GetAsync("/small", cancellation);
            Interlocked.Add(ref served, response.IsSuccessStatusCode ? 1 : 0);
        });

        store.Kill();
        await store.Exit(cancellation);
        var results = await Task.WhenAll(RequestTwiceAsync("/cached"), RequestTwiceAsync("/large"), SendAsync());
        return
        [
            ("served of 2,000 requests with a limit of 1,000", FormattableString.Invariant($"{served:N0}")),
            ("store killed: two requests for a cached page", results[0]),
            ("store killed: two requests for a limited page", results[1]),
            ("store killed: a message to all, for a client of the same instance", results[2]),
        ];
    }

    private async Task<string> RequestTwiceAsync(string path) => $"{await RequestAsync(path)}, {await RequestAsync(path)}";

    private async Task<string> RequestAsync(string path)
    {
        var began = Stopwatch.GetTimestamp();
        using var response = await first.Http.GetAsync(path, cancellation);
        return FormattableString.Invariant($"{(int)response.StatusCode} after {Stopwatch.GetElapsedTime(began).TotalSeconds:0.0} s");
    }

    private async Task<string> SendAsync()
    {
        var arrival = new TaskCompletionSource();
        using var handler = first.Client.On("outage", arrival.SetResult);
        var sending = first.Clients.All.SendAsync("outage", cancellation);
        await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return $"{(arrival.Task.IsCompleted ? "arrives" : "lost")}; the call {(sending.IsFaulted ? "throws" : "returns")}";
    }
}
