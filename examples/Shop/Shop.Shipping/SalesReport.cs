using Coordination.Client;
using Coordination.Recipes;

namespace Shop.Shipping;

/// <summary>Moves the sales of the day into a report. If a run is interrupted, the next report includes them.</summary>
internal sealed class SalesReport(CoordinationClient client, ILogger<SalesReport> logger) : IScheduledWork
{
    public async Task RunAsync(ScheduledRun run, CancellationToken cancellationToken)
    {
        await using var held = await new DistributedMutex(client.Root, "locks/sales").AcquireAsync(cancellationToken);
        var sold = await new AtomicCounter(client.Root, "sales/today").GetAsync(cancellationToken);
        await held.WriteAsync(
            [Operation.Put($"sales/reports/{run.ScheduledTime:s}", $"{sold}"), Operation.Put("sales/today", "0")], cancellationToken);
        logger.LogInformation("Reported {Sold} sales.", sold);
    }
}
