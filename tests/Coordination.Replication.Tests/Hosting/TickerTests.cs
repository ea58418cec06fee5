using System.Diagnostics;
using Coordination.Replication.Hosting;

namespace Coordination.Replication.Tests.Hosting;

public sealed class TickerTests
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    [Fact]
    public async Task Calls_keep_their_rate()
    {
        const int Calls = 20;
        using var called = new SemaphoreSlim(0);
        var began = Stopwatch.GetTimestamp();
        await using var ticker = new Ticker(Interval, () => called.Release());
        for (var i = 0; i < Calls; i++)
        {
            Assert.True(await called.WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken));
        }

        // A call can be up to a millisecond early, because pauses are whole milliseconds.
        Assert.InRange(Stopwatch.GetElapsedTime(began), (Calls * Interval) - TimeSpan.FromMilliseconds(2), TimeSpan.MaxValue);
    }

    [Fact]
    public async Task Disposing_waits_for_a_running_call()
    {
        using var entered = new SemaphoreSlim(0);
        using var released = new ManualResetEventSlim();
        var ended = 0;
        var ticker = new Ticker(Interval, () =>
        {
            entered.Release();
            released.Wait();
            ended++;
        });
        Assert.True(await entered.WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken));
        var disposing = ticker.DisposeAsync().AsTask();
        Assert.False(disposing.IsCompleted);

        released.Set();
        await disposing;
        await ticker.DisposeAsync();
        Assert.Equal(1, ended);
    }
}
