namespace Coordination.Proxy.Tests.Monitoring;

public sealed class OutcomeWindowTests
{
    [Fact]
    public void Its_errors_are_the_failures_of_the_shared_classification()
    {
        Assert.All(Enum.GetValues<CallOutcome>(), static outcome =>
        {
            var window = new OutcomeWindow(slicesMax: 1);

            window.Count(outcome);

            Assert.Equal((1L, outcome.IsFailure() ? 1L : 0L), (window.Current.Requests, window.Current.Errors));
        });
    }

    [Fact]
    public void The_oldest_slice_leaves_with_its_durations()
    {
        var window = new OutcomeWindow(slicesMax: 2, buckets: 5);
        foreach (var bucket in (int[])[4, 2, 0])
        {
            window.Count(CallOutcome.Success, bucket);
            window.EndSlice();
        }

        var sum = OutcomeCounts.Sum(window.Slices);

        Assert.Equal((2L, 0L), (sum.Requests, window.Current.Requests));
        Assert.Equal([1L, 0L, 1L], sum.Durations);
    }

    [Fact]
    public async Task No_request_is_lost_while_slices_end()
    {
        const int Requests = 200_000;
        var (window, counted) = (new OutcomeWindow(slicesMax: 1), 0L);
        var counting = Task.Run(
            () => Parallel.For(0, Requests, _ => window.Count(CallOutcome.ServerError)), TestContext.Current.CancellationToken);

        while (!counting.IsCompleted)
        {
            window.EndSlice();
            counted += window.Slices[0].Errors;
        }

        await counting;
        Assert.Equal(Requests, counted + window.Current.Errors);
    }
}
