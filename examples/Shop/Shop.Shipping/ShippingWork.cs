using Coordination.Client;
using Coordination.Recipes;

namespace Shop.Shipping;

/// <summary>Ships an order of the queue, and adds it to the sales of the day.</summary>
internal sealed class ShippingWork(CoordinationClient client, ILogger<ShippingWork> logger) : IQueueWork<Order>
{
    public async Task RunAsync(Order order, Delivery delivery, CancellationToken cancellationToken)
    {
        await using var held = await new DistributedMutex(client.Root, "locks/sales").AcquireAsync(cancellationToken);

        // An order arrives again if it was sent twice, or if a process crashed before the end of this method.
        if ((await client.KeyValues.GetAsync($"parcels/{order.Id}", cancellationToken: cancellationToken)).KeyValue is not null)
        {
            return;
        }

        var sold = await new AtomicCounter(client.Root, "sales/today").GetAsync(cancellationToken);
        await held.WriteAsync(
            [
                Operation.Put($"parcels/{order.Id}", $"{order.Product} for {order.Price}, sent at {DateTimeOffset.Now:t}"),
                Operation.Put("sales/today", $"{sold + 1}"),
            ],
            cancellationToken);
        logger.LogInformation("Shipped order {Id}: {Product}.", order.Id, order.Product);
    }
}
