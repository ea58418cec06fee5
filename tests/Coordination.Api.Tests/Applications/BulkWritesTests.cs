using Coordination.Api.Applications;
using Coordination.Partitioning.Requests;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Api.Tests.Applications;

public sealed class BulkWritesTests
{
    private const long MiB = 1 << 20;

    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData(1, 3)]
    [InlineData(128, 3)]
    [InlineData(256, 5)]
    public void A_burst_is_spread_at_the_rate_of_the_budget_also_after_a_quiet_time(long historyMiB, int afterOneSecond)
    {
        var bulk = new BulkWrites(_time);
        _time.Advance(TimeSpan.FromHours(1));

        var writes = Enumerable.Range(0, 5).Select(_ => bulk.WaitAsync(MiB, historyMiB * MiB)).ToList();

        Assert.Equal(1, writes.Count(static write => write.IsCompleted));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(afterOneSecond, writes.Count(static write => write.IsCompleted));
    }

    [Fact]
    public async Task A_write_that_would_wait_long_is_refused_and_delays_no_other()
    {
        var bulk = new BulkWrites(_time);
        await bulk.WaitAsync(6 * MiB, MiB);

        var refused = await Assert.ThrowsAsync<RefusedException>(() => bulk.WaitAsync(MiB, MiB));

        Assert.Equal(Refusals.Overloaded("the application writes faster than its budget 'history' allows"), refused.Refusal);
        _time.Advance(TimeSpan.FromSeconds(3));
        Assert.True(bulk.WaitAsync(MiB, MiB).IsCompleted);
    }
}
