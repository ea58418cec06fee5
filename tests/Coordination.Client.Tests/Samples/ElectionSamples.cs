using Coordination.Recipes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Coordination.Client.Tests.Samples;

/// <summary>The samples of docs/guides/elections.md and leaders.md.</summary>
public static class ElectionSamples
{
    public static async Task Program(string[] args)
    {
        // sample
        var builder = Host.CreateApplicationBuilder(args);
        builder.Services.AddCoordination("127.0.0.1:2379").AddLeaderService("cleanup", async (services, leadership, token) =>
        {
            using var timer = new PeriodicTimer(TimeSpan.FromMinutes(1));
            do
            {
                await leadership.PutAsync("cleanup/last", $"{DateTimeOffset.UtcNow:O}", token);    // fails if another process leads
            }
            while (await timer.WaitForNextTickAsync(token));
        });
        await builder.Build().RunAsync();

        // end
    }

    public static void AddClass(CoordinationBuilder coordination)
    {
        // sample
        coordination.AddLeaderService<NightlyReport>("report").Configure(settings =>
        {
            settings.TimeToLive = TimeSpan.FromSeconds(5);        // the failover time after a crash
            settings.Priority = 10;
        });

        // end
    }

    public static async Task Campaign(CoordinationClient client, Func<CancellationToken, Task> send)
    {
        // sample
        await using var leadership = await client.Elections.CampaignAsync("mail", "10.0.0.7:8080");
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(leadership.LostToken, leadership.HandoverToken);
        try
        {
            await SendMailAsync(stop.Token);                      // your work
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            Console.WriteLine("This process no longer leads.");
        }

        // end
        Task SendMailAsync(CancellationToken token) => send(token);
    }

    public static async Task<Leader?> FindLeader(CoordinationClient client)
    {
        // sample
        var leader = await client.Elections.FindLeaderAsync("mail");
        Console.WriteLine(leader is null ? "There is no leader." : $"The leader is {leader.Proposal}.");

        // end
        return leader;
    }

    public static async Task RoutedProgram(string[] args)
    {
        // sample
        var builder = WebApplication.CreateBuilder(args);
        builder.Services.AddCoordination("127.0.0.1:2379").AddServiceRegistration("orders")
            .WithLeaderElection(election => election.TimeToLive = TimeSpan.FromSeconds(4));

        var app = builder.Build();
        app.UseLeaderCheck();
        app.MapPost("/{number}", async (string number, HttpContext context) =>
        {
            await context.GetLeadership().PutAsync("orders/last", number);    // fails if another instance leads
        }).RequireLeader();
        await app.RunAsync();

        // end
    }

    // sample
    public sealed class NightlyReport : ILeaderWork
    {
        public Task RunAsync(Leadership leadership, CancellationToken cancellationToken) =>
            leadership.PutAsync("report", "done", cancellationToken);
    }

    // end
}
