using System.Diagnostics.Metrics;
using Coordination.EmbeddedNodes;
using Coordination.Server.Metrics;
using Grpc.Net.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Server.Tests.Metrics;

public sealed class SpaceMetricsTests
{
    [Fact]
    public async Task Keys_that_grow_for_hours_give_the_time_until_the_memory_is_full()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, TestContext.Current.CancellationToken);
        using var channel = GrpcChannel.ForAddress(node.ClientUrl);
        await using var services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        var meters = services.GetRequiredService<IMeterFactory>();
        var time = new FakeTimeProvider();
        var store = node.Foundation.Store;
        using var metrics = new SpaceMetrics(meters, store, NodeOptions.Default, time);

        for (var hour = 0; hour < SpaceTrend.HoursMin; hour++)
        {
            Assert.Empty(ReadPredictions(meters));
            await new PartitionClient(channel).PutAsync($"key-{hour}");
            time.Advance(TimeSpan.FromHours(1));
        }

        Assert.True(ReadPredictions(meters)["memory"] > 0);
    }

    private static Dictionary<string, double> ReadPredictions(IMeterFactory meters)
    {
        Dictionary<string, double> seconds = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Scope == meters && instrument.Name == "coordination_full_in_seconds")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, value, tags, _) => seconds[$"{tags[0].Value}"] = value);
        listener.Start();
        listener.RecordObservableInstruments();
        return seconds;
    }
}
