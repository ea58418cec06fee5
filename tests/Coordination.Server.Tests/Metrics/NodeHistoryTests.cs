using Coordination.Server.Metrics;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Server.Tests.Metrics;

public sealed class NodeHistoryTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Samples_have_the_rates_of_their_interval_and_are_kept_for_an_hour()
    {
        var totals = new NodeTotals(Writes: 1_000, Reads: 0, Calls: 0, CallTime: 0, SizeBytes: 1);
        await using var history = new NodeHistory(() => totals, _time);

        totals = new NodeTotals(Writes: 1_050, Reads: 200, Calls: 250, CallTime: _time.TimestampFrequency, SizeBytes: 7);
        _time.Advance(NodeHistory.Interval);

        // A replica has left the node.
        totals = totals with { Writes = 10 };
        _time.Advance(NodeHistory.Interval);
        Assert.Equal([new NodeSample(5, 20, 4, 7), new NodeSample(0, 0, null, 7)], history.Read(int.MaxValue).Samples);
        Assert.Null(Assert.Single(history.Read(1).Samples).LatencyMs);

        for (var i = 0; i < NodeHistory.SamplesMax; i++)
        {
            _time.Advance(NodeHistory.Interval);
        }

        var (samples, count) = history.Read(int.MaxValue);
        Assert.Equal((NodeHistory.SamplesMax, NodeHistory.SamplesMax + 2L), (samples.Length, count));
    }
}
