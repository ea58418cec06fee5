using System.Diagnostics;
using System.Threading.RateLimiting;
using Coordination.Benchmarks.Load;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;

namespace Coordination.Benchmarks.Web;

/// <summary>Measures the speed of two instances. The cache and the limiter are called directly, without HTTP.</summary>
internal sealed class WebSpeed(WebInstance first, WebInstance second, TimeSpan duration, CancellationToken cancellation)
{
    private const int Callers = 32;
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly byte[] Page = new byte[4096];

    public async Task<List<(string Name, string Figure)>> MeasureAsync()
    {
        List<(string, string)> rows = [];
        var pages = 0;
        await first.Cache.SetAsync("page", Page, null, Hour, cancellation);
        rows.Add(("cache: read 4 KiB", await MeasureAsync(async _ => Require(await second.Cache.GetAsync("page", cancellation) != null))));
        rows.Add(("cache: write 4 KiB with a tag", await MeasureAsync(
            _ => first.Cache.SetAsync($"{Interlocked.Increment(ref pages) % 1000}", Page, ["written"], Hour, cancellation).AsTask())));
        rows.Add(("cache: evict 1,000 responses by their tag", await MeasureEvictionAsync()));

        RateLimiter[] shared = [first.CreateLimiter("shared"), second.CreateLimiter("shared")];
        RateLimiter[] own = [.. Enumerable.Range(0, Callers).Select(caller => first.CreateLimiter($"{caller}"))];
        rows.Add(("limiter: permits of one limit", await MeasureAsync(caller => AcquireAsync(shared[caller % 2]))));
        rows.Add(("limiter: permits, a limit for each caller", await MeasureAsync(caller => AcquireAsync(own[caller]))));

        rows.Add(("hub: 100 bytes to a client of the other instance", await MeasureMessagesAsync(100)));
        rows.Add(("hub: 10,000 bytes", await MeasureMessagesAsync(10_000)));
        return rows;
    }

    private static void Require(bool hasSucceeded) => _ = hasSucceeded ? 0 : throw new LoadException("a call had an unexpected result");

    private async Task AcquireAsync(RateLimiter limiter) => Require((await limiter.AcquireAsync(1, cancellation)).IsAcquired);

    private async Task<string> MeasureEvictionAsync()
    {
        await Parallel.ForAsync(0, 1000, cancellation, (i, token) => first.Cache.SetAsync($"evicted {i}", Page, ["evicted"], Hour, token));
        var began = Stopwatch.GetTimestamp();
        await second.Cache.EvictByTagAsync("evicted", cancellation);
        var elapsed = Stopwatch.GetElapsedTime(began);
        Require(await first.Cache.GetAsync("evicted 999", cancellation) is null);
        return FormattableString.Invariant($"{elapsed.TotalMilliseconds:0} ms");
    }

    /// <summary>Each caller sends its next message when the client has received the previous one.</summary>
    private async Task<string> MeasureMessagesAsync(int bytes)
    {
        var text = new string('x', bytes);
        var arrivals = new TaskCompletionSource[Callers];
        using var handler = second.Client.On<int, string>("message", (caller, _) => arrivals[caller].SetResult());
        return await MeasureAsync(async caller =>
        {
            arrivals[caller] = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            await first.Clients.AllExcept(first.Client.ConnectionId!).SendAsync("message", caller, text, cancellation);
            await arrivals[caller].Task.WaitAsync(cancellation);
        });
    }

    /// <summary>Returns the median time with one caller, and the calls per second with many.</summary>
    private async Task<string> MeasureAsync(Func<int, Task> call)
    {
        var alone = await RepeatAsync(call, caller: 0, duration / 2);
        var began = Stopwatch.GetTimestamp();
        var together = await Task.WhenAll(Enumerable.Range(0, Callers).Select(caller => RepeatAsync(call, caller, duration)));
        var perSecond = together.Sum(static times => times.Count) / Stopwatch.GetElapsedTime(began).TotalSeconds;
        return FormattableString.Invariant($"{alone.Order().ElementAt(alone.Count / 2).TotalMilliseconds:0.00} ms, {perSecond:N0}/s");
    }

    private async Task<List<TimeSpan>> RepeatAsync(Func<int, Task> call, int caller, TimeSpan time)
    {
        List<TimeSpan> times = [];
        for (var started = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(started) < time;)
        {
            cancellation.ThrowIfCancellationRequested();
            var began = Stopwatch.GetTimestamp();
            await call(caller);
            times.Add(Stopwatch.GetElapsedTime(began));
        }

        return times;
    }
}
