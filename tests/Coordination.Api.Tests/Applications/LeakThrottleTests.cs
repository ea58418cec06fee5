using Coordination.Api.Applications;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Api.Tests.Applications;

public sealed class LeakThrottleTests
{
    [Theory]
    [InlineData(99, 1000L, 0)]
    [InlineData(100, 1000L, 50)]
    [InlineData(99, 0L, 0)]
    [InlineData(100, 230L, 50)]
    [InlineData(199, 2000L, 0)]
    [InlineData(200, 2000L, 100)]
    [InlineData(1_000_000, null, 0)]
    public void Only_an_application_above_a_tenth_of_its_budget_waits_and_at_most_100_ms(int open, long? budget, int waiting)
    {
        var time = new FakeTimeProvider();
        var pace = new LeakThrottle(budgetMin: 1000, perSecond: 500, time);

        var streams = Enumerable.Range(0, 1000).Select(_ => pace.WaitAsync(open, budget)).ToList();

        Assert.Equal(waiting, streams.Count(static stream => !stream.IsCompleted));
        time.Advance(TimeSpan.FromMilliseconds(100));
        Assert.All(streams, static stream => Assert.True(stream.IsCompletedSuccessfully));
    }
}
