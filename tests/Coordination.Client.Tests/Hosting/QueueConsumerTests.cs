using System.Diagnostics;
using System.Text.Json.Serialization;
using Coordination.Client.Tests.Servers;
using Coordination.Recipes;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Coordination.Client.Tests.Hosting;

/// <summary>Queues and their consumers in a host.</summary>
public sealed partial class QueueConsumerTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestLimits.Token;

    [Theory, EveryServer(AndGrains = true)]
    public async Task Typed_messages_are_processed_once_and_in_parallel(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var together = new CountdownEvent(3);
        var processed = Channel.CreateUnbounded<Order>();
        var builder = BuilderWith(client);
        builder.Configuration["Orders:Concurrency"] = "3";
        builder.Configuration["Orders:Queue"] = "shop/orders";
        builder.Services.AddSingleton(processed).AddScoped<Scope>();
        builder.Services.AddDistributedQueue<Order>("orders").BindConfiguration("Orders");
        builder.Services.AddQueueConsumer<Order>("orders", (services, order, token) =>
        {
            // Each message waits for the two others, and blocks its thread meanwhile.
            together.Signal();
            together.Wait(token);
            Assert.True(services.GetRequiredService<Scope>().Use());
            return services.GetRequiredService<Channel<Order>>().Writer.WriteAsync(order, token).AsTask();
        });
        using var host = builder.Build();
        await host.StartAsync(Cancelled);
        var queue = host.Services.GetRequiredService<DistributedQueue<Order>>();

        foreach (var number in Enumerable.Range(1, 3))
        {
            await queue.EnqueueAsync(new Order(number, "tea"), cancellationToken: Cancelled);
        }

        Order[] orders = [await Next(processed), await Next(processed), await Next(processed)];
        Assert.Equal([1, 2, 3], orders.Select(order => order.Number).Order());
        await Eventually.Equal(0, () => queue.Queue.GetLengthAsync(Cancelled));
        await host.StopAsync(Cancelled);
        Assert.Equal(new QueueCounts(0, 0, 0, 0), await queue.Queue.GetCountsAsync(Cancelled));
        var left = await client.KeyValues.GetRangeAsync(KeyRange.Prefix("shop/orders/"), cancellationToken: Cancelled);
        Assert.Equal(["shop/orders/tail"], left.KeyValues.Select(key => key.Key.ToString()));
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task Failed_messages_become_dead_letters_with_the_reason(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var attempts = Channel.CreateUnbounded<long>();
        var builder = BuilderWith(client);
        builder.Services.AddSingleton(attempts);
        builder.Services.AddQueueConsumer<Order, FailingWork>("orders", OrderJson.Default.Order).Configure(settings =>
        {
            settings.DeliveriesMax = 2;
            settings.RedeliveryDelay = TimeSpan.FromMilliseconds(1);
        });
        using var queue = new DistributedQueue(client.Root, "queues/orders");
        await queue.EnqueueAsync("""{ "number": 7, "article": "tea" }""", cancellationToken: Cancelled);
        await queue.EnqueueAsync("tea, please", cancellationToken: Cancelled);
        await queue.EnqueueAsync("""{ "number": -1 }""", cancellationToken: Cancelled);
        using var host = builder.Build();

        await host.StartAsync(Cancelled);

        await foreach (var _ in ChangesOf(client, "queues/orders/dead/").Take(3))
        {
            // One event for each dead letter.
        }

        await host.StopAsync(Cancelled);
        var letters = await queue.GetDeadLettersAsync(Cancelled);
        Assert.Equal([1, 2], await attempts.Reader.ReadAllAsync(Cancelled).Take(2).ToListAsync(Cancelled));
        Assert.Equal("InvalidOperationException: There is no tea. It was delivery 2 of 2.", letters[0].Reason);
        Assert.StartsWith("The message cannot be read as Order: ", letters[1].Reason, StringComparison.Ordinal);
        Assert.Equal("There are no negative orders.", letters[2].Reason);

        Assert.True(await queue.RequeueAsync(letters[0], cancellationToken: Cancelled));
        Assert.True(await queue.DeleteDeadLetterAsync(letters[1].Sequence, Cancelled));
        var reasons = await client.KeyValues.GetRangeAsync(KeyRange.Prefix("queues/orders/reasons/"), cancellationToken: Cancelled);
        Assert.Equal(["There are no negative orders."], reasons.KeyValues.Select(key => key.Value.ToString()));
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task Work_that_the_stop_of_the_host_cancels_returns_its_message_without_a_failure(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        using var queue = new DistributedQueue(client.Root, "queues/orders", new QueueOptions { DeliveriesMax = 1 });
        await queue.EnqueueAsync("a", cancellationToken: Cancelled);
        foreach (var round in Enumerable.Range(1, 3))
        {
            var begun = new TaskCompletionSource<long>();
            var builder = BuilderWith(client);
            builder.Services.AddQueueConsumer("orders", async (_, delivery, token) =>
            {
                begun.SetResult(delivery.Attempt);
                await new TaskCompletionSource().Task.WaitAsync(token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (round != 2)
                {
                    throw new InvalidOperationException("Drivers of databases throw their own exceptions.");
                }
            }).Configure(settings => settings.DeliveriesMax = 1);
            using var host = builder.Build();
            await host.StartAsync(Cancelled);
            Assert.Equal(1, await begun.Task.WaitAsync(Cancelled));

            await host.StopAsync(Cancelled);

            Assert.Equal(new QueueCounts(Ready: 1, Claimed: 0, Delayed: 0, Dead: 0), await queue.GetCountsAsync(Cancelled));
        }

        await using var consumer = queue.OpenConsumer();
        await using var delivery = await consumer.ReceiveAsync(Cancelled);
        Assert.Equal(("a", 1L), (delivery.Body.ToString(), delivery.Attempt));
        await delivery.AcknowledgeAsync(Cancelled);
        var left = await client.KeyValues.GetRangeAsync(KeyRange.Prefix("queues/orders/"), cancellationToken: Cancelled);
        Assert.Equal(["queues/orders/tail"], left.KeyValues.Select(key => key.Key.ToString()));
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task Work_belongs_to_the_trace_that_enqueued_its_message(ServerKind kind)
    {
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name is ClientTelemetry.Name or nameof(QueueConsumerTests),
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
        };
        ActivitySource.AddActivityListener(listener);
        using var source = new ActivitySource(nameof(QueueConsumerTests));
        await using var client = servers.Connect(kind);
        var seen = Channel.CreateUnbounded<(ActivityTraceId, string?)>();
        var builder = BuilderWith(client);
        builder.Services.AddQueueConsumer<Order>("orders", (_, _, _) =>
        {
            seen.Writer.TryWrite((Activity.Current!.TraceId, Activity.Current.TraceStateString));
            return Task.CompletedTask;
        });
        using var host = builder.Build();
        using var queue = new DistributedQueue(client.Root, "queues/orders");

        ActivityTraceId sent;
        using (var activity = source.StartActivity("order"))
        {
            activity!.TraceStateString = "shop=1";
            sent = activity.TraceId;
            var orders = new DistributedQueue<Order>(queue, OrderJson.Default.Order);
            await orders.EnqueueAsync(new Order(1, "tea"), cancellationToken: Cancelled);
        }

        // Other consumers see the message as before.
        var message = await client.KeyValues.GetRangeAsync(KeyRange.Prefix("queues/orders/ready/"), cancellationToken: Cancelled);
        Assert.Equal("""{"number":1,"article":"tea"}""", Assert.Single(message.KeyValues).Value.ToString());
        await host.StartAsync(Cancelled);

        Assert.Equal((sent, "shop=1"), await seen.Reader.ReadAsync(Cancelled));

        // A stop before the handler has returned would interrupt it, and return the message to the queue.
        await Eventually.Holds(async () =>
            (await client.KeyValues.GetRangeAsync(KeyRange.Prefix("queues/orders/notes/"), cancellationToken: Cancelled))
                .KeyValues.Count == 0);
        await host.StopAsync(Cancelled);
        var notes = await client.KeyValues.GetRangeAsync(KeyRange.Prefix("queues/orders/notes/"), cancellationToken: Cancelled);
        Assert.Empty(notes.KeyValues);
    }

    [Fact]
    public async Task A_host_with_invalid_settings_of_a_queue_does_not_start()
    {
        await using var client = new CoordinationClient("http://127.0.0.1:1");
        var builder = BuilderWith(client);
        builder.Configuration["Orders:Concurrency"] = "0";
        builder.Configuration["Orders:RedeliveryDelay"] = "15";
        builder.Services.AddQueueConsumer<Order>("orders", (_, _, _) => Task.CompletedTask).BindConfiguration("Orders");
        using var host = builder.Build();

        var refusal = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync(Cancelled));

        Assert.Equal(
            "Queue 'orders': Concurrency is 0, but must be above 0. RedeliveryDelay is 15 days; it must be between 0 and 43200 s. In "
                + "configuration 15 seconds are \"00:00:15\"; \"15\" are 15 days.",
            refusal.Message);
        Assert.Throws<ArgumentException>(() => builder.Services.AddQueueConsumer("orders", (_, _, _) => Task.CompletedTask));
    }

    private static HostApplicationBuilder BuilderWith(CoordinationClient client)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSingleton(client);
        return builder;
    }

    private static async Task<Order> Next(Channel<Order> orders) => await orders.Reader.ReadAsync(Cancelled);

    /// <summary>Returns every key that is written below a prefix, from the beginning.</summary>
    private static async IAsyncEnumerable<string> ChangesOf(CoordinationClient client, Key prefix)
    {
        var watch = new WatchOptions { StartRevision = 1 };
        await foreach (var batch in client.Watches.WatchRangeAsync(KeyRange.Prefix(prefix), watch, Cancelled))
        {
            foreach (var change in batch.Events.Where(change => change.Kind == WatchEventKind.Put))
            {
                yield return change.KeyValue.Key.ToString();
            }
        }
    }

    internal sealed record Order(int Number, string? Article);

    [JsonSourceGenerationOptions(System.Text.Json.JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(Order))]
    internal sealed partial class OrderJson : JsonSerializerContext;

    private sealed class Scope
    {
        private bool _isUsed;

        /// <summary>Returns whether this is the first use.</summary>
        public bool Use() => !_isUsed && (_isUsed = true);
    }

    private sealed class FailingWork(Channel<long> attempts) : IQueueWork<Order>
    {
        public async Task RunAsync(Order message, Delivery delivery, CancellationToken cancellationToken)
        {
            if (message.Number < 0)
            {
                await delivery.RejectAsync("There are no negative orders.", cancellationToken);
                return;
            }

            attempts.Writer.TryWrite(delivery.Attempt);
            throw new InvalidOperationException("There is no tea.");
        }
    }
}
