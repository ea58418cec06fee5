namespace Coordination.Replication.Tests.Hosting;

public sealed class ThreadPoolSchedulerTests
{
    [Fact]
    public async Task Blocking_work_of_replicas_runs_outside_the_pool() =>
        Assert.False(await ThreadPoolScheduler.Instance.RunAsync(static () => Thread.CurrentThread.IsThreadPoolThread));

    [Fact]
    public async Task Pending_copies_do_not_delay_other_blocking_work()
    {
        using var flushed = new ManualResetEventSlim();
        var copies = Enumerable.Range(0, 40).Select(_ => ThreadPoolScheduler.Instance.RunCopyAsync(
            () => flushed.Wait(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken))).ToList();

        await ThreadPoolScheduler.Instance.RunAsync(flushed.Set);

        Assert.All(await Task.WhenAll(copies), Assert.True);
    }
}
