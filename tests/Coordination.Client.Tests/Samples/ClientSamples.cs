using Coordination.Recipes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Coordination.Client.Tests.Samples;

/// <summary>
/// The samples of the guides to the client, in docs/guides, between the marks. <see cref="SampleTests"/> runs them, and checks that
/// the documents have the same code.
/// </summary>
public static class ClientSamples
{
    public static async Task Connect()
    {
        // sample
        await using var client = new CoordinationClient("http://127.0.0.1:2379");

        // end
    }

    public static CoordinationBuilder Host(IHostApplicationBuilder builder)
    {
        // sample
        var coordination = builder.Services.AddCoordination();
        builder.Services.AddHealthChecks().AddCoordination(failureStatus: HealthStatus.Degraded, tags: "ready");

        // end
        return coordination;
    }

    public static async Task<string> Register(CoordinationClient client)
    {
        // sample
        await using var registration = await client.Services.RegisterAsync(
            new() { Service = "orders", Address = "10.0.0.7", Port = 8080 });

        // end
        return await Find(client);
    }

    public static void HostRegistration(CoordinationBuilder coordination)
    {
        // sample
        coordination.AddServiceRegistration("orders-admin").BindConfiguration("Registrations:Admin");

        // end
    }

    public static void Spread(CoordinationBuilder coordination)
    {
        coordination.Services.AddSingleton(new Customers(["alice"]));

        // sample
        coordination.AddShardedService("outbox", shards: 64, async (services, shard, token) =>
        {
            using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
            do
            {
                foreach (var customer in services.GetRequiredService<Customers>().Ids.Where(shard.Contains))
                {
                    await shard.Leadership.PutAsync($"outbox/{customer}", "sent", token);    // fails if the shard has moved
                }
            }
            while (await timer.WaitForNextTickAsync(token));
        });

        // end
    }

    public static async Task<long> Queue(CoordinationClient client)
    {
        // sample
        await client.Queues.EnqueueAsync("thumbnails", "photo-1.jpg");

        await foreach (var delivery in client.Queues.ReceiveAsync("thumbnails"))
        {
            Console.WriteLine($"Creating the thumbnail of {delivery.Body}.");
            await delivery.AcknowledgeAsync();
            break;                                                // normally runs until it is cancelled
        }

        // end
        using var queue = new DistributedQueue(client.Root, "queues/thumbnails");
        return await queue.GetLengthAsync();
    }

    public static async Task<long> Configure(CoordinationClient client)
    {
        // sample
        var document = new ConfigurationDocument(client.Root, "config/shop");
        await document.PublishAsync("""{ "title": "winter sale" }""");

        await foreach (var version in document.WatchAsync())
        {
            Console.WriteLine($"Version {version.Number}: {version.Content}");
            break;                                                // normally runs until it is cancelled
        }

        // end
        return (await document.GetHistoryAsync()).Count;
    }

    public static async Task<string> ReadAndWrite(CoordinationClient client)
    {
        // sample
        await client.KeyValues.PutAsync("config/colour", "green");
        var colour = await client.KeyValues.GetAsync("config/colour");

        var won = await client.KeyValues
            .When(Condition.Missing("leader"))
            .Then(Operation.Put("leader", "me"))
            .Else(Operation.Get("leader"))
            .CommitAsync();

        var fromLastChange = new WatchOptions { StartRevision = colour.KeyValue!.ModRevision };
        await foreach (var batch in client.Watches.WatchAsync("config/colour", fromLastChange))
        {
            Console.WriteLine($"{batch.Revision}: {batch.Events[0].KeyValue.Value}");
            break;
        }

        // end
        return $"{colour.KeyValue.Value} {won.Succeeded}";
    }

    public static async Task<bool> Session(CoordinationClient client)
    {
        // sample
        await using var session = await client.Leases.OpenSessionAsync(TimeSpan.FromSeconds(10));
        await client.KeyValues.PutAsync("workers/7", "10.0.0.1:80", new PutOptions { Lease = session.Id });
        session.LostToken.Register(() => Console.WriteLine("The key workers/7 expires."));

        // end
        return session.IsLost;
    }

    public static async Task<int> Cache(CoordinationClient client)
    {
        // sample
        await using var workers = await client.OpenCacheAsync(KeyRange.Prefix("workers/"));
        var put = await client.KeyValues.PutAsync("workers/8", "10.0.0.2:80");

        var maybe = workers.Current.Find("workers/8");                      // immediately, from memory; can be stale
        var withPut = await workers.WaitForRevisionAsync(put.Revision);     // includes this write
        var latest = await workers.ReadLatestAsync();                       // includes all acknowledged writes

        // end
        return withPut.Count + latest.Count + (maybe is null ? 0 : 0);
    }

    private static async Task<string> Find(CoordinationClient client)
    {
        // sample
        var instances = await client.Services.GetInstancesAsync("orders");

        await foreach (var current in client.Services.WatchAsync("orders"))
        {
            Console.WriteLine($"Send requests to {string.Join(", ", current.Select(instance => instance.Address))}.");
            break;                                                // normally runs until it is cancelled
        }

        // end
        return instances[0].Address;
    }

    private sealed record Customers(string[] Ids);
}
