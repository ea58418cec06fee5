using Coordination.Recipes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;
using OpenTelemetry;

namespace Coordination.Client.Tests.Samples;

/// <summary>The samples of docs/guides/locks.md.</summary>
public static class LockSamples
{
    public static async Task Program(string[] args)
    {
        // sample
        var builder = WebApplication.CreateBuilder(args);
        builder.Services.AddCoordination("127.0.0.1:2379");

        var app = builder.Build();
        app.MapPost("/report", async (ICoordinationLocks locks) =>
        {
            await using var handle = await locks.TryAcquireAsync("report", TimeSpan.FromSeconds(1));
            if (handle is null)
            {
                var holder = await locks.FindHolderAsync("report");
                return Results.Conflict($"{holder?.Process} on {holder?.Host} is writing the report.");
            }

            await handle.PutAsync("report/state", "done");        // fails if the lock was lost
            return Results.Ok();
        });
        await app.RunAsync();

        // end
    }

    public static async Task StopOnLoss(CoordinationClient client, Func<CancellationToken, Task> import)
    {
        // sample
        var options = new LockOptions { MaxHoldTime = TimeSpan.FromMinutes(10) };
        await using var handle = await client.Locks.AcquireAsync("import", options);
        try
        {
            await ImportAsync(handle.LostToken);                  // your work
        }
        catch (OperationCanceledException) when (handle.IsLost)
        {
            Console.WriteLine("The import has lost its lock, or took too long.");
        }

        // end
        Task ImportAsync(CancellationToken token) => import(token);
    }

    public static async Task Fence(CoordinationClient client, NpgsqlDataSource database, Func<long, Task<long>> addInterest)
    {
        // sample
        await using var handle = await client.Locks.AcquireAsync("account/42");

        await using var claim = database.CreateCommand(
            "UPDATE accounts SET fence = @token WHERE id = 42 AND fence <= @token RETURNING balance");
        claim.Parameters.AddWithValue("token", handle.FencingToken.Value);
        if (await claim.ExecuteScalarAsync() is not long balance)
        {
            throw new InvalidOperationException("The account is missing, or a later holder has claimed it.");
        }

        await using var write = database.CreateCommand("UPDATE accounts SET balance = @balance WHERE id = 42 AND fence = @token");
        write.Parameters.AddWithValue("token", handle.FencingToken.Value);
        write.Parameters.AddWithValue("balance", await AddInterestAsync(balance));      // your work
        if (await write.ExecuteNonQueryAsync() == 0)
        {
            throw new InvalidOperationException("A later holder has claimed the account. Nothing was written.");
        }

        // end
        Task<long> AddInterestAsync(long amount) => addInterest(amount);
    }

    public static async Task Limit(CoordinationClient client, Func<Task> export)
    {
        // sample
        var exports = new DistributedSemaphore(client.Root, "locks/exports", permits: 3);

        await using var permit = await exports.AcquireAsync();
        await ExportAsync(permit.LostToken);                      // your work

        // end
        Task ExportAsync(CancellationToken token) => export().WaitAsync(token);
    }

    public static void Export(IHostApplicationBuilder builder)
    {
        // sample
        builder.Services.AddOpenTelemetry()
            .WithTracing(tracing => tracing.AddSource(ClientTelemetry.Name))
            .WithMetrics(metrics => metrics.AddMeter(ClientTelemetry.Name))
            .UseOtlpExporter();                                   // to OTEL_EXPORTER_OTLP_ENDPOINT

        // end
    }
}
