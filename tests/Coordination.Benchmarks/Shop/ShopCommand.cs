using System.Globalization;
using Coordination.Benchmarks.Load;
using Coordination.Benchmarks.Load.Measuring;
using Coordination.Client;
using Coordination.Recipes;

namespace Coordination.Benchmarks.Shop;

/// <summary>
/// The "shop" command: stops and kills each process of the example Shop under load, changes its prices and rolls them back, and counts
/// failed requests and lost or doubled work.
/// </summary>
internal static class ShopCommand
{
    /// <summary>The time for which the whole shop runs before a process ends.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(2);

    public static Task<int> RunAsync() => Interruption.RunAsync(async cancellation =>
    {
        await using var shop = new RunningShop();
        await shop.StartAsync(cancellation);
        await using var client = new CoordinationClient(shop.Coordinators.Urls);
        var prices = new ConfigurationDocument(client.Root, "config/shop");
        var usual = await prices.PublishAsync("""{ "Prices": { "tea": 5 } }""", cancellation);
        using (var first = new Customers(shop.Proxies, cancellation))
        {
            await UntilAsync("the first parcel", async () => await first.SendAsync(0, HttpMethod.Put, "/orders/0?product=tea") is not null
                && await first.SendAsync(1, HttpMethod.Get, Customers.FirstParcel) is not null, cancellation);
        }

        using var customers = new Customers(shop.Proxies, cancellation);
        using var queue = new DistributedQueue(client.Root, "queues/orders");
        var load = customers.RunAsync();
        foreach (var kills in (bool[])[false, true])
        {
            await prices.PublishAsync("""{ "Prices": { "tea": 50 } }""", cancellation);
            await UntilPriceIsAsync("50");
            await prices.RollBackAsync(usual, cancellation);
            await UntilPriceIsAsync("5");
            foreach (var (name, restart) in shop.GetRestarts(kills, cancellation))
            {
                await Interval.PassAsync(Pause, cancellation);
                await restart();
                await Console.Error.WriteLineAsync($"{(kills ? "killed" : "stopped")} {name}: {customers.Failures.Count} failed requests, "
                    + $"{await queue.GetLengthAsync(cancellation)} orders in the queue", CancellationToken.None);
            }
        }

        customers.Stop();
        await load;
        await UntilAsync("an empty queue", async () => await queue.GetLengthAsync(cancellation) == 0, cancellation);
        await ReportAsync(client, customers, cancellation);

        Task UntilPriceIsAsync(string price) => UntilAsync(
            $"the price {price}", async () => await customers.SendAsync(0, HttpMethod.Get, "/catalogue/tea") == price, cancellation);
    });

    private static async Task ReportAsync(CoordinationClient client, Customers customers, CancellationToken cancellation)
    {
        var parcels = (await client.KeyValues.GetRangeAsync(KeyRange.Prefix("parcels/"), cancellationToken: cancellation)).KeyValues;
        var sales = (await client.KeyValues.GetRangeAsync(KeyRange.Prefix("sales/"), cancellationToken: cancellation)).KeyValues;
        List<KeyValue> reports = [.. sales.Where(static key => key.Key.StartsWith("sales/reports/"))];
        var sold = sales.Sum(static key => long.Parse(key.Value.ToString(), CultureInfo.InvariantCulture));
        var shipped = parcels.Select(static parcel => parcel.Key).ToHashSet();
        (string Name, long Count)[] errors =
        [
            ("failed requests", customers.Failures.Count),
            ("accepted orders without a parcel", customers.AcceptedOrders.Count(id => !shipped.Contains($"parcels/{id}"))),
            ("parcels that were sent twice", parcels.Count(static parcel => parcel.Version > 1)),
            ("reports that were written twice", reports.Count(static report => report.Version > 1)),
            ("difference between sales and parcels", sold - parcels.Count),
        ];
        (string Name, long Count)[] totals =
        [
            ("requests", customers.Durations.Count), ("of them sent again to the other proxy", customers.ProxyChanges),
            ("longest request, ms", (long)customers.Durations.Max().TotalMilliseconds), ("orders", customers.AcceptedOrders.Count),
            ("reports", reports.Count),
        ];
        Console.WriteLine("| | |\n|---|--:|");
        foreach (var (name, count) in totals.Concat(errors))
        {
            Console.WriteLine(FormattableString.Invariant($"| {name} | {count:N0} |"));
        }

        if (errors.Any(static error => error.Count != 0))
        {
            throw new LoadException($"the shop has made errors\n{string.Join('\n', customers.Failures.Take(20))}");
        }
    }

    private static async Task UntilAsync(string what, Func<Task<bool>> condition, CancellationToken cancellation)
    {
        var deadline = DateTime.UtcNow + WaitMax;
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (!await condition())
        {
            if (!await timer.WaitForNextTickAsync(cancellation) || DateTime.UtcNow > deadline)
            {
                throw new LoadException($"waited {WaitMax} for {what}");
            }
        }
    }
}
