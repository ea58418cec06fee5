using System.Diagnostics;
using Coordination.Orleans.SiloHost;
using Orleans;
using Orleans.Runtime;

namespace Coordination.Benchmarks.Silos;

/// <summary>The figures of one store.</summary>
/// <param name="Median">The median time of a call that writes the state of a grain, with one caller.</param>
/// <param name="Slowest">The 99th percentile of these calls.</param>
/// <param name="PerSecond">The calls per second with many callers.</param>
/// <param name="Read">The median time of a call that writes nothing.</param>
/// <param name="Restart">The calls of all callers during a rolling restart.</param>
/// <param name="Recovered">The time from the end of a silo's process until all grains respond again.</param>
/// <param name="Failed">The calls that failed in this time, or had no response within a second.</param>
internal sealed record SiloFigures(
    TimeSpan Median, TimeSpan Slowest, double PerSecond, TimeSpan Read, (int Calls, int Failed) Restart, TimeSpan Recovered, int Failed)
{
    private const int Callers = 32;
    private static readonly TimeSpan AttemptMax = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Under their first load, the five processes compile optimized code for up to 30 seconds. Their compilers then take most of two
    /// cores, and a call can wait for a processor for milliseconds.
    /// </summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(40);

    public static async Task<SiloFigures> MeasureAsync(SiloCluster cluster, TimeSpan duration, CancellationToken cancellationToken)
    {
        ICounterGrain[] counters = [.. Enumerable.Range(0, Callers).Select(i => cluster.Grains.GetGrain<ICounterGrain>($"{i}"))];

        await RunManyAsync(counters, WarmUp * 0.8, cancellationToken);
        await RunOneAsync(counters, static counter => counter.Get(), WarmUp * 0.05, cancellationToken);
        await RunOneAsync(counters, static counter => counter.Increment(), WarmUp * 0.15, cancellationToken);
        var writes = await RunOneAsync(counters, static counter => counter.Increment(), duration, cancellationToken);
        var reads = await RunOneAsync(counters, static counter => counter.Get(), duration / 4, cancellationToken);
        var perSecond = await RunManyAsync(counters, duration, cancellationToken);

        cluster.KillSilo();
        var killed = Stopwatch.GetTimestamp();
        var failed = await Task.WhenAll(counters.Select(counter => WaitUntilServedAsync(counter, cancellationToken)));
        var recovered = Stopwatch.GetElapsedTime(killed);
        await cluster.StartKilledSiloAsync(cancellationToken);

        var restarting = cluster.RestartSilosAsync(cancellationToken);
        var during = await Task.WhenAll(counters.Select(counter => CountCallsAsync(counter, restarting)));
        await restarting;
        return new SiloFigures(
            writes[writes.Length / 2], writes[writes.Length * 99 / 100], perSecond, reads[reads.Length / 2],
            (during.Sum(static one => one.Calls), during.Sum(static one => one.Failed)), recovered, failed.Sum());
    }

    private static async Task<(int Calls, int Failed)> CountCallsAsync(ICounterGrain counter, Task until)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        var (calls, failed) = (0, 0);
        for (; !until.IsCompleted; calls++)
        {
            try
            {
                await counter.Increment();
            }
            catch (Exception exception) when (exception is OrleansException or TimeoutException or OperationCanceledException)
            {
                failed++;
            }

            await timer.WaitForNextTickAsync();
        }

        return (calls, failed);
    }

    /// <summary>Returns the number of calls that have failed.</summary>
    private static async Task<int> WaitUntilServedAsync(ICounterGrain counter, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        for (var failed = 0; ; failed++)
        {
            try
            {
                await counter.Get().WaitAsync(AttemptMax, cancellationToken);
                return failed;
            }
            catch (Exception exception) when (exception is OrleansException or TimeoutException)
            {
                // The grain was on the silo that was killed.
                await timer.WaitForNextTickAsync(cancellationToken);
            }
        }
    }

    /// <summary>Returns the sorted times of calls, one at a time.</summary>
    private static async Task<TimeSpan[]> RunOneAsync(
        ICounterGrain[] counters, Func<ICounterGrain, Task> call, TimeSpan duration, CancellationToken cancellationToken)
    {
        List<TimeSpan> times = [];
        var started = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(started) < duration)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var begun = Stopwatch.GetTimestamp();
            await call(counters[times.Count % counters.Length]);
            times.Add(Stopwatch.GetElapsedTime(begun));
        }

        return [.. times.Order()];
    }

    /// <summary>Returns the writes per second when all counters are incremented at the same time.</summary>
    private static async Task<double> RunManyAsync(ICounterGrain[] counters, TimeSpan duration, CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        var calls = await Task.WhenAll(counters.Select(async counter =>
        {
            var done = 0;
            for (; Stopwatch.GetElapsedTime(started) < duration; done++)
            {
                cancellationToken.ThrowIfCancellationRequested();
                await counter.Increment();
            }

            return done;
        }));
        return calls.Sum() / Stopwatch.GetElapsedTime(started).TotalSeconds;
    }
}
