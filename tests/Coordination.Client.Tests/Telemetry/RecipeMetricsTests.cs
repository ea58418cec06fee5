using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Coordination.Client.Tests.Servers;
using Coordination.Recipes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Coordination.Client.Tests.Telemetry;

public sealed class RecipeMetricsTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestLimits.Token;

    [Fact]
    public async Task Locks_elections_queues_and_jobs_have_metrics()
    {
        // Other tests measure at the same time, so the name is unique. Digits would count as an id.
        var name = "recipe-metrics";
        var measured = new ConcurrentQueue<string>();
        using var listener = new MeterListener
        {
            InstrumentPublished = static (instrument, listener) =>
            {
                if (instrument.Meter.Name == ClientTelemetry.Name)
                {
                    listener.EnableMeasurementEvents(instrument);
                }
            },
        };
        listener.SetMeasurementEventCallback<double>((instrument, _, tags, _) => Add(instrument, tags, string.Empty));
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Add(instrument, tags, $" {value}"));
        listener.Start();
        await using var client = servers.Connect(ServerKind.Coordinator);

        await using (await new DistributedMutex(client.Root, name).AcquireAsync(Cancelled))
        {
        }

        await using (await new Election(client.Root, name).CampaignAsync("me", Cancelled))
        {
        }

        var worked = new TaskCompletionSource();
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSingleton(client);
        builder.Services.AddQueueConsumer("mail", (_, _, _) => Task.FromResult(worked.TrySetResult()))
            .Configure(settings => settings.Queue = name);
        builder.Services.AddScheduledJob("report", "0 0 1 1 *", static (_, _, _) => Task.CompletedTask).Configure(job => job.Job = name);
        using var host = builder.Build();
        await host.StartAsync(Cancelled);
        using var queue = new DistributedQueue(client.Root, name);
        await queue.EnqueueAsync("a", cancellationToken: Cancelled);
        await worked.Task.WaitAsync(Cancelled);
        await client.KeyValues.PutAsync($"{name}/requested", "", cancellationToken: Cancelled);
        await Eventually.Holds(() => measured.Contains($"coordination.job.run.duration {name} succeeded"));
        await host.StopAsync(Cancelled);

        Assert.Equal(
            [
                $"coordination.election.leading {name} -1",
                $"coordination.election.leading {name} 1",
                $"coordination.job.run.duration {name} succeeded",
                $"coordination.lock.hold.duration {name} False",
                $"coordination.lock.wait.duration {name}",
                $"coordination.queue.messages.sent {name} 1",
                $"coordination.queue.process.duration {name} succeeded",
            ],
            measured.Distinct().Order(StringComparer.Ordinal));

        void Add(Instrument instrument, ReadOnlySpan<KeyValuePair<string, object?>> tags, string value)
        {
            if (tags.Length > 0 && Equals(tags[0].Value, name))
            {
                measured.Enqueue($"{instrument.Name} {string.Join(' ', tags.ToArray().Select(tag => tag.Value))}{value}");
            }
        }
    }
}
