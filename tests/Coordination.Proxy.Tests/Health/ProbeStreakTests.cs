namespace Coordination.Proxy.Tests.Health;

public sealed class ProbeStreakTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly ProbeStreak _streak;

    public ProbeStreakTests()
    {
        _streak = new ProbeStreak(_time);
    }

    [Fact]
    public void Two_consecutive_failures_make_it_unhealthy_and_one_success_healthy()
    {
        Assert.True(Count(true));
        Assert.Null(Count(false));
        Assert.Null(Count(true));
        Assert.Null(Count(false));
        Assert.False(Count(false));
        Assert.Null(Count(false));
        Assert.True(Count(true));
    }

    [Fact]
    public void The_first_failure_counts_and_a_slow_start_is_no_instability()
    {
        Assert.False(Count(false));
        Assert.True(Count(true));
        Assert.Equal(1, SuccessesUntilBack());
    }

    [Fact]
    public void One_failure_is_enough_for_a_reported_instance()
    {
        Count(true);

        Assert.False(_streak.Count(isHealthy: false, isReported: true));
    }

    [Fact]
    public void An_unstable_instance_needs_more_successes()
    {
        Count(true);
        Assert.Equal([1, 2, 4, 8, 8], Enumerable.Range(0, 5).Select(_ => SuccessesUntilBack()));
    }

    [Fact]
    public void A_stable_instance_needs_one_success_again()
    {
        Count(true);
        for (var i = 0; i < 4; i++)
        {
            SuccessesUntilBack();
        }

        _time.Advance(ProbeStreak.Settled);

        Assert.Equal(1, SuccessesUntilBack());
    }

    private int SuccessesUntilBack()
    {
        Count(false);
        Assert.False(Count(false));
        for (var successes = 1; ; successes++)
        {
            if (Count(true) is true)
            {
                return successes;
            }
        }
    }

    private bool? Count(bool isHealthy)
    {
        _time.Advance(TimeSpan.FromSeconds(1));
        return _streak.Count(isHealthy, isReported: false);
    }
}
