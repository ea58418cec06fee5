using Coordination.Recipes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Coordination.Client.Tests.Samples;

/// <summary>The samples of docs/guides/jobs-and-queues.md for hosts.</summary>
public static class JobSamples
{
    public static async Task JobProgram(string[] args)
    {
        // sample
        var builder = Host.CreateApplicationBuilder(args);
        builder.Services.AddCoordination("127.0.0.1:2379")
            .AddScheduledJob("invoices", "0 2 * * *", async (services, run, token) =>
            {
                var client = services.GetRequiredService<CoordinationClient>();
                await client.KeyValues.When(run.HeldCondition)    // false if another process has taken the run over
                    .Then(Operation.Put("invoices/last", $"{run.ScheduledTime:O}"))
                    .CommitAsync(token);
            })
            .Configure(job => job.TimeZone = "Europe/Berlin");
        await builder.Build().RunAsync();

        // end
    }

    public static async Task QueueProgram(string[] args)
    {
        // sample
        var builder = WebApplication.CreateBuilder(args);
        var coordination = builder.Services.AddCoordination("127.0.0.1:2379");
        coordination.AddDistributedQueue<string>("orders");
        coordination.AddQueueConsumer<string>("orders", (services, order, token) =>
            services.GetRequiredService<CoordinationClient>().KeyValues.PutAsync($"shipped/{order}", "yes", cancellationToken: token));

        var app = builder.Build();
        app.MapPost("/orders/{order}", (string order, DistributedQueue<string> orders) => orders.EnqueueAsync(order));
        await app.RunAsync();

        // end
    }
}
