using Coordination.Orleans.Tests.Embedded;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Configuration;
using Orleans.Hosting;
using Orleans.Streams;
using Orleans.Transactions;

namespace Coordination.Orleans.Tests.Features;

/// <summary>The features of Orleans that are built on a grain storage.</summary>
[Trait("Tier", "System")]
public sealed class FeatureTests
{
    [Theory]
    [InlineData(StoreKind.Member)]
    [InlineData(StoreKind.SiloWithoutData, Traits = ["Tier", "Long"])]
    public async Task Transactions_journals_and_subscriptions_survive_a_restart(StoreKind kind)
    {
        await using var silos = new LocalSilos();
        var address = silos.AddSeed();
        var host = await StartAsync(silos, address, kind);
        await host.GetGrain<IAccountGrain>("from").Add(10);
        await TransferAsync(host, 3);
        await Assert.ThrowsAnyAsync<OrleansTransactionAbortedException>(() => TransferAsync(host, 8));
        await host.GetGrain<IJournalGrain>("1").Subscribe();
        await PublishAsync(host, 5, sum: 5);
        await silos.StopAsync();

        host = await StartAsync(silos, address, kind);

        Assert.Equal((7, 3), (await host.GetGrain<IAccountGrain>("from").Add(0), await host.GetGrain<IAccountGrain>("to").Add(0)));
        await PublishAsync(host, 2, sum: 7);
    }

    private static async Task<IHost> StartAsync(LocalSilos silos, Uri address, StoreKind kind)
    {
        var member = await LocalSilos.StartAsync(silos.BuildMember(0, address, after: AddFeatures));

        // In a separate cluster, all grains are activated in the silo without data.
        return kind == StoreKind.Member ? member : await LocalSilos.StartAsync(silos.BuildWithoutData(
            static silo => AddFeatures(silo.Configure<ClusterOptions>(static cluster => cluster.ClusterId = "green"))));
    }

    private static void AddFeatures(ISiloBuilder silo)
    {
        silo.UseTransactions();
        silo.AddLogStorageBasedLogConsistencyProvider("LogStorage");
        silo.AddCoordinationGrainStorage("PubSubStore");
        silo.AddMemoryStreams("orders", static streams => streams.ConfigurePartitioning(1));
    }

    private static Task TransferAsync(IHost host, int amount) => host.Get<ITransactionClient>().RunTransaction(
        TransactionOption.Create,
        async () =>
        {
            await host.GetGrain<IAccountGrain>("to").Add(amount);
            await host.GetGrain<IAccountGrain>("from").Add(-amount);
        });

    private static async Task PublishAsync(IHost host, int items, int sum)
    {
        await host.Get<IClusterClient>().GetStreamProvider("orders").GetStream<Basket>("1").OnNextAsync(new Basket("order", items));
        await Eventually.Equal(sum, host.GetGrain<IJournalGrain>("1").GetSum);
    }
}
