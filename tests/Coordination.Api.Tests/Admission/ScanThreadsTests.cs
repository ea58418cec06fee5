using Coordination.Api.Requests.Work;
using Coordination.Partitioning.Requests;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Api.Tests.Admission;

public sealed class ScanThreadsTests
{
    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData(1, 250)]
    [InlineData(2, 500)]
    [InlineData(4, 1000)]
    public void Endless_short_scans_get_a_quarter_of_the_cores_on_the_pool(int cores, int expected)
    {
        var (threads, scans) = (new ScanThreads(cores, TimeSpan.Zero, _time), 0);
        _time.Advance(TimeSpan.FromHours(1));

        for (var slot = 0; slot < 1000; slot++)
        {
            var began = threads.Now;
            _time.Advance(TimeSpan.FromMilliseconds(10));
            if (!threads.IsPoolBusy(began))
            {
                threads.OnPoolScan(began);
                scans++;
            }
        }

        Assert.InRange(scans, expected, expected + 10);
    }

    [Fact]
    public void Work_on_a_result_makes_the_pool_busy_before_it_runs_and_for_at_most_a_second()
    {
        var threads = new ScanThreads(cores: 2, TimeSpan.Zero, _time);

        threads.OnPoolWork(TimeSpan.FromMinutes(1));

        Assert.True(threads.IsPoolBusy(threads.Now));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.False(threads.IsPoolBusy(threads.Now));
    }

    [Fact]
    public async Task Other_scans_run_outside_of_the_pool_and_are_refused_if_they_wait_too_long()
    {
        var threads = new ScanThreads(cores: 2, TimeSpan.Zero, _time);
        using var release = new ManualResetEventSlim();
        var first = threads.RunAsync(() => release.Wait(TimeSpan.FromMinutes(2)) && !Thread.CurrentThread.IsThreadPoolThread);

        await Assert.ThrowsAsync<RefusedException>(() => threads.RunAsync(static () => true));
        release.Set();

        Assert.True(await first);
        Assert.True(await threads.RunAsync(static () => true));
    }
}
