using System.Globalization;
using Coordination.Client;
using Coordination.Recipes;

namespace Coordination.Tool.Demo;

/// <summary>Increments a counter under a lock. It holds the lock long enough for the console to show a holder and a waiter.</summary>
internal sealed class DemoCounter(CoordinationClient client) : BackgroundService
{
    private const string CounterKey = "demo/counter";

    private static readonly TimeSpan HoldTime = TimeSpan.FromSeconds(2);

    public static async Task<long> ReadAsync(CoordinationClient client, CancellationToken cancellationToken)
    {
        var stored = await client.KeyValues.GetAsync(CounterKey, cancellationToken: cancellationToken);
        return long.TryParse(stored.KeyValue?.Value.ToString(), CultureInfo.InvariantCulture, out var count) ? count : 0;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var mutex = new DistributedMutex(client.Root, "locks/demo", new LockOptions { TimeToLive = DemoInstance.TimeToLive });
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await using var handle = await mutex.AcquireAsync(stoppingToken);
                await handle.PutAsync(CounterKey, $"{await ReadAsync(client, stoppingToken) + 1}", cancellationToken: stoppingToken);
                await Task.Delay(HoldTime, stoppingToken);
            }
            catch (Exception failure) when (failure is CoordinationException or LockLostException)
            {
                // The user may have released the lock in the console, or paused this process.
                await Task.Delay(HoldTime, stoppingToken);
            }
        }
    }
}
