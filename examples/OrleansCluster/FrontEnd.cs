using System.Diagnostics;
using Coordination.Client;
using Coordination.Recipes;
using Orleans.Configuration;
using Orleans.Dashboard;

namespace OrleansCluster;

/// <summary>A web server that is an Orleans client. Its locks use the same connection as its calls of accounts.</summary>
internal static class FrontEnd
{
    public static IHost Build(int number, Settings settings)
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.WebHost.UseUrls($"{settings.Ports.FrontEndOf(number)}");
        builder.UseOrleansClient(client =>
        {
            client.UseEmbeddedCoordinationClustering(store =>
            {
                store.FindSeeds = _ => Task.FromResult(settings.Ports.Seeds);
                store.Tls = settings.Certificates?.Store ?? store.Tls;
            });
            client.AddCoordinationClient(store =>
                (store.UserName, store.Password) = (settings.Password is null ? null : "bank", settings.Password));
            client.AddDashboard();
            if (settings.Certificates is { } certificates)
            {
                client.UseTls(certificates.SecureOrleans);
            }

            // A call that was lost with a killed silo fails after this time.
            client.Configure<ClientMessagingOptions>(messaging => messaging.ResponseTimeout = TimeSpan.FromSeconds(10));
        });

        var app = builder.Build();
        app.MapGet("/accounts/{name}", (string name, IGrainFactory grains) => grains.GetGrain<IAccount>(name).GetBalanceAsync());
        app.MapPost(
            "/accounts/{name}", (string name, int amount, IGrainFactory grains) => grains.GetGrain<IAccount>(name).DepositAsync(amount));
        app.MapPost("/vault/visits", VisitVaultAsync);
        app.MapOrleansDashboard("/dashboard");
        return app;
    }

    /// <summary>Only one visitor may be in the vault at a time.</summary>
    private static async Task<IResult> VisitVaultAsync(CoordinationClient client, CancellationToken aborted)
    {
        var vault = new DistributedMutex(client.InNamespace("bank/"), "vault");
        await using var held = await vault.AcquireAsync(aborted);
        var entered = Stopwatch.GetTimestamp();
        await Task.Delay(TimeSpan.FromMilliseconds(20), aborted);
        var visit = new Visit(held.FencingToken.Value, entered, Stopwatch.GetTimestamp());
        return held.IsLost ? Results.Conflict("The lock was lost.") : Results.Ok(visit);
    }
}
