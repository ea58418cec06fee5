using System.Globalization;
using System.Net;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Orleans.Hosting;
using StackExchange.Redis;

// A silo on the loopback interface. It uses the store at --store, or a Redis at --redis, or else is a member of a store in the processes at
// --members. With --seeds, the processes choose the members, and one without --address has no data.
var builder = Host.CreateApplicationBuilder(args);
var settings = builder.Configuration;
builder.Logging.SetMinimumLevel(LogLevel.Warning).AddFilter("Coordination.Server.Elastic", LogLevel.Information);
builder.UseOrleans(silo =>
{
    silo.ConfigureEndpoints(IPAddress.Loopback, Number("silo"), Number("gateway"));
    if (settings["store"] is { } store)
    {
        silo.Services.AddCoordination(client => client.Endpoints.Add(new Uri(store)));
        silo.UseCoordinationClustering();
        silo.AddCoordinationGrainStorageAsDefault();
        silo.UseCoordinationReminders();
    }
    else if (settings["redis"] is { } redis)
    {
        silo.UseRedisClustering(clustering => clustering.ConfigurationOptions = ConfigurationOptions.Parse(redis));
        silo.AddRedisGrainStorageAsDefault(storage => storage.ConfigurationOptions = ConfigurationOptions.Parse(redis));
    }
    else if (settings["seeds"] is { } seeds)
    {
        silo.UseEmbeddedCoordination(embedded =>
        {
            embedded.Address = settings["address"] is { } address ? new Uri(address) : null;
            embedded.HasDataDirectory = embedded.Address is not null;
            embedded.FindSeeds = _ => Task.FromResult(seeds.Split(',').Select(static seed => new Uri(seed)));
            embedded.ReplaceAfter = settings.GetValue("replace-after", embedded.ReplaceAfter);
            embedded.StatePartitions = settings.GetValue("partitions", embedded.StatePartitions);
        });
    }
    else
    {
        silo.UseEmbeddedCoordination(embedded =>
        {
            embedded.Address = new Uri(settings["address"]!);
            embedded.StatePartitions = settings.GetValue("partitions", embedded.StatePartitions);
            foreach (var member in settings["members"]!.Split(','))
            {
                embedded.InitialMembers.Add(new Uri(member));
            }
        });
    }

    silo.Configure<ReminderOptions>(static reminders => reminders.MinimumReminderPeriod = TimeSpan.FromSeconds(1));

    if (settings["patient"] == "true")
    {
        // Silos on a busy machine respond late, and must not declare each other dead.
        silo.Configure<ClusterMembershipOptions>(static membership => membership.ProbeTimeout = TimeSpan.FromMinutes(1));

        // A successor compiles the code of the store during the handover, which can take more than the default of 20 seconds there.
        silo.Configure<HostOptions>(static host => host.ShutdownTimeout = TimeSpan.FromMinutes(2));
    }
});
var host = builder.Build();
await host.StartAsync();
Console.WriteLine("ready");
await host.WaitForShutdownAsync();

int Number(string name) => int.Parse(settings[name]!, CultureInfo.InvariantCulture);
