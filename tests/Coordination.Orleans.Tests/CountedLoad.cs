using System.Collections.Concurrent;
using Coordination.Orleans.SiloHost;

namespace Coordination.Orleans.Tests;

/// <summary>Increments a counter all the time. A call that fails may have been executed.</summary>
internal sealed class CountedLoad
{
    private readonly ICounterGrain _counter;
    private readonly Task _running;
    private volatile bool _isStopping;
    private int _attempted;
    private int _acknowledged;
    private int _successes;

    public CountedLoad(ICounterGrain counter)
    {
        _counter = counter;
        _running = Task.Run(RunAsync);
    }

    /// <summary>Gets the number of increments that have succeeded.</summary>
    public int Successes => Volatile.Read(ref _successes);

    /// <summary>Gets the exceptions of the increments that have failed.</summary>
    public ConcurrentQueue<Exception> Failures { get; } = [];

    /// <summary>Waits until more increments have succeeded that began after this call.</summary>
    public Task MakeProgressAsync()
    {
        var target = Volatile.Read(ref _successes) + 3;
        return Eventually.Holds(() => Volatile.Read(ref _successes) >= target);
    }

    public Task StopAsync()
    {
        _isStopping = true;
        return _running;
    }

    /// <summary>Checks that the counter has each acknowledged increment, and none that was not sent.</summary>
    public async Task CheckAsync()
    {
        var sum = 0;
        await Eventually.Succeeds(async () => sum = await _counter.Get(), Stores.WhileSilosChange);
        Assert.InRange(sum, _acknowledged, _attempted);
    }

    private async Task RunAsync()
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (!_isStopping)
        {
            try
            {
                _attempted++;
                _acknowledged = await _counter.Increment();
                Interlocked.Increment(ref _successes);
            }
            catch (Exception failure)
            {
                // The silo was killed.
                Failures.Enqueue(failure);
                await timer.WaitForNextTickAsync();
            }
        }
    }
}
