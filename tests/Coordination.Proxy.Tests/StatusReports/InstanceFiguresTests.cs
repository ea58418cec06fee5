namespace Coordination.Proxy.Tests.StatusReports;

public sealed class InstanceFiguresTests
{
    private static readonly RequestReceiver First = new("orders", "a");

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void Requests_are_counted_by_duration_until_they_leave_the_window()
    {
        var window = new InstanceFigures(_time);
        window.Count("orders", "a", CallOutcome.Success, TimeSpan.Zero);
        window.Start();
        Assert.Empty(window.Read().Figures);

        window.Count("orders", "a", CallOutcome.Success, TimeSpan.FromMilliseconds(4.2));
        window.Count("orders", "a", CallOutcome.ServerError, TimeSpan.FromHours(1));
        window.Count("orders", "b", CallOutcome.Success, TimeSpan.Zero);
        _time.Advance(TimeSpan.FromSeconds(3));
        var (time, figures) = window.Read();
        Assert.Equal((TimeSpan.FromSeconds(3), 1L, 2L), (time, figures[First].Errors, figures[First].Requests));
        Assert.Equal((1L, 1L), (figures[First].Durations[3], figures[First].Durations[^1]));

        for (var i = 0; i < InstanceFigures.ReadingsMax; i++)
        {
            _time.Advance(TimeSpan.FromSeconds(3));
            (time, figures) = window.Read();
        }

        Assert.Equal((TimeSpan.FromSeconds(15), 0L, 0L), (time, figures[First].Errors, figures[First].Requests));

        // Idle instances are forgotten, and count from zero when they get requests again.
        window.Count("orders", "a", CallOutcome.Success, TimeSpan.Zero);
        var (receiver, again) = Assert.Single(window.Read().Figures);
        Assert.Equal((First, 0L, 1L), (receiver, again.Errors, again.Requests));
    }
}
