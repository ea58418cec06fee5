namespace Coordination.Replication.Tests.Hosting;

public sealed class ThreadPoolSchedulerTests
{
    [Fact]
    public async Task Blocking_work_of_replicas_runs_outside_the_pool() =>
        Assert.False(await ThreadPoolScheduler.Instance.RunAsync(static () => Thread.CurrentThread.IsThreadPoolThread));
}
