using System.Text.Json;
using System.Text.Json.Nodes;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Queues;

/// <summary>Delays do not depend on the clocks of machines.</summary>
public sealed class DelayTests(SharedServers servers)
{
    private static readonly TimeSpan Delay = TimeSpan.FromMinutes(1);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_delayed_message_is_delivered_on_time_when_the_wall_clock_is_set_back(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var time = new WatchedTime();
        using var queue = new DistributedQueue(client.Root, "queue", new QueueOptions { TimeProvider = time });
        await queue.EnqueueAsync("m", new EnqueueOptions { Delay = Delay }, Cancelled);

        time.ClockError = TimeSpan.FromHours(-1);
        await using var consumer = queue.OpenConsumer();
        var receiving = consumer.ReceiveAsync(Cancelled);

        Assert.InRange(await time.PassNextTimer(), Delay / 2, Delay);
        Assert.Equal("m", (await receiving.WaitAsync(Cancelled)).Body);
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_message_released_with_a_delay_is_delivered_on_time_when_the_wall_clock_is_set_back(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var time = new WatchedTime();
        using var queue = new DistributedQueue(client.Root, "queue", new QueueOptions { TimeProvider = time });
        await queue.EnqueueAsync("m", cancellationToken: Cancelled);
        await using var consumer = queue.OpenConsumer();
        await (await consumer.ReceiveAsync(Cancelled)).ReleaseAsync(Delay, Cancelled);

        time.ClockError = TimeSpan.FromHours(-1);
        var receiving = consumer.ReceiveAsync(Cancelled);

        Assert.InRange(await time.PassNextTimer(), Delay / 2, Delay);
        Assert.Equal(2, (await receiving.WaitAsync(Cancelled)).Attempt);
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_consumer_whose_clock_is_an_hour_off_receives_a_message_on_time(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        using var sender = new DistributedQueue(client.Root, "queue", new QueueOptions { TimeProvider = new WatchedTime() });
        foreach (var hours in new[] { -1, 1 })
        {
            await sender.EnqueueAsync("m", new EnqueueOptions { Delay = Delay }, Cancelled);
            var time = new WatchedTime { ClockError = TimeSpan.FromHours(hours) };
            using var queue = new DistributedQueue(client.Root, "queue", new QueueOptions { TimeProvider = time });
            await using var consumer = queue.OpenConsumer();
            var receiving = consumer.ReceiveAsync(Cancelled);

            // Leases are measured in whole seconds, and the test itself takes some of the minute.
            Assert.InRange(await time.PassNextTimer(), Delay / 2, Delay + TimeSpan.FromSeconds(1));
            await (await receiving.WaitAsync(Cancelled)).AcknowledgeAsync(Cancelled);
        }
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_message_is_due_when_the_lease_that_measures_its_delay_has_ended(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        using var sender = new DistributedQueue(client.Root, "queue", new QueueOptions { TimeProvider = new WatchedTime() });
        await sender.EnqueueAsync("m", new EnqueueOptions { Delay = Delay }, Cancelled);
        var stored = await client.KeyValues.GetAsync("queue/clock", cancellationToken: Cancelled);
        var clock = JsonNode.Parse(stored.KeyValue!.Value.ToString());

        await client.Leases.RevokeAsync(new LeaseId((long)clock!["lease"]!), Cancelled);
        var time = new WatchedTime { ClockError = TimeSpan.FromHours(-1) };
        using var queue = new DistributedQueue(client.Root, "queue", new QueueOptions { TimeProvider = time });
        await using var consumer = queue.OpenConsumer();

        Assert.Equal("m", (await consumer.ReceiveAsync(Cancelled)).Body);
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_waiting_consumer_restarts_the_clock_of_the_queue_before_it_is_old(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var time = new WatchedTime();
        using var queue = new DistributedQueue(client.Root, "queue", new QueueOptions { TimeProvider = time });
        await queue.EnqueueAsync("m", new EnqueueOptions { Delay = TimeSpan.FromMinutes(10) }, Cancelled);
        var first = await client.KeyValues.GetAsync("queue/clock", cancellationToken: Cancelled);
        await using var consumer = queue.OpenConsumer();
        var receiving = consumer.ReceiveAsync(Cancelled);

        for (var waited = TimeSpan.Zero; waited < TimeSpan.FromMinutes(10);)
        {
            waited += await time.PassNextTimer();
        }

        Assert.Equal("m", (await receiving.WaitAsync(Cancelled)).Body);
        var last = await client.KeyValues.GetAsync("queue/clock", cancellationToken: Cancelled);
        Assert.InRange(last.KeyValue!.Version, first.KeyValue!.Version + 1, first.KeyValue.Version + 5);
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task Releases_that_compare_wall_clocks_can_use_the_same_queue(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var time = new WatchedTime();
        var due = (time.GetUtcNow() + Delay).ToUnixTimeMilliseconds();
        using var queue = new DistributedQueue(client.Root, "queue", new QueueOptions { TimeProvider = time });
        await client.KeyValues.PutAsync($"queue/delayed/{due:d15}/255/{7:d20}", "old", cancellationToken: Cancelled);
        await using var consumer = queue.OpenConsumer();
        var receiving = consumer.ReceiveAsync(Cancelled);

        Assert.Equal(Delay, await time.PassNextTimer());
        Assert.Equal(("old", 7L), ((await receiving.WaitAsync(Cancelled)).Body.ToString(), (await receiving).Sequence));
        await queue.EnqueueAsync("new", new EnqueueOptions { Delay = Delay }, Cancelled);
        var delayed = await client.KeyValues.GetRangeAsync(KeyRange.Prefix("queue/delayed/"), cancellationToken: Cancelled);
        Assert.Equal(
            $"queue/delayed/{due + (long)Delay.TotalMilliseconds:d15}/255/{1:d20}", Assert.Single(delayed.KeyValues).Key.ToString());
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_clock_that_was_overwritten_by_hand_is_started_again(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        await client.KeyValues.PutAsync("queue/clock", """{"time":-1,"lease":7,"seconds":99999999999999}""", cancellationToken: Cancelled);
        using var queue = new DistributedQueue(client.Root, "queue");

        await queue.EnqueueAsync("m", new EnqueueOptions { Delay = TimeSpan.FromMilliseconds(1) }, Cancelled);
        await using var consumer = queue.OpenConsumer();

        Assert.Equal("m", (await consumer.ReceiveAsync(Cancelled)).Body);
        var clock = await client.KeyValues.GetAsync("queue/clock", cancellationToken: Cancelled);
        Assert.Equal(JsonValueKind.Number, JsonDocument.Parse(clock.KeyValue!.Value.Bytes).RootElement.GetProperty("previous").ValueKind);
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task Keys_that_are_not_messages_are_skipped(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        string[] keys =
        [
            "ready/000/x", "ready/1", "ready/-1/00000000000000000001", "delayed/0", "delayed/tomorrow/255/1", "claims/mine", "dead/letter",
        ];
        foreach (var key in keys)
        {
            await client.KeyValues.PutAsync($"queue/{key}", "by hand", cancellationToken: Cancelled);
        }

        using var queue = new DistributedQueue(client.Root, "queue");
        await queue.EnqueueAsync("now", cancellationToken: Cancelled);
        await queue.EnqueueAsync("later", new EnqueueOptions { Delay = TimeSpan.FromMilliseconds(1) }, Cancelled);
        await using var consumer = queue.OpenConsumer();
        List<string> received = [];
        for (var message = 0; message < 2; message++)
        {
            await using var delivery = await consumer.ReceiveAsync(Cancelled);
            received.Add(delivery.Body.ToString());
            await delivery.AcknowledgeAsync(Cancelled);
        }

        Assert.Equal(["later", "now"], received.Order());
        Assert.Empty(await queue.GetDeadLettersAsync(Cancelled));
    }
}
