namespace Coordination.Proxy.Tests.StatusReports;

public sealed class RequestHistoryTests
{
    [Fact]
    public void Minutes_are_kept_for_an_hour()
    {
        var time = new FakeTimeProvider();
        using var history = new RequestHistory(time);
        history.Count(CallOutcome.ClientError);
        history.Count(CallOutcome.ServerError);
        Assert.Empty(history.Read());

        time.Advance(TimeSpan.FromMinutes(2));
        Assert.Equal([(2L, 1L), (0L, 0L)], history.Read());

        time.Advance(TimeSpan.FromMinutes(59));
        Assert.Equal(Enumerable.Repeat((0L, 0L), RequestHistory.MinutesMax), history.Read());
    }
}
