using Coordination.Orleans.SiloHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Configuration;
using Orleans.Hosting;
using Orleans.Runtime;

namespace Coordination.Orleans.Tests;

/// <summary>Real silos, as processes, whose cluster is in the coordinator.</summary>
[Trait("Tier", "Long")]
public sealed class SiloTests(Stores stores)
{
    [Fact]
    public async Task Silos_form_a_cluster_whose_states_and_reminders_survive_them()
    {
        await using var first = new SiloProcess($"--store={stores[ServerKind.Coordinator]}");
        await using var second = new SiloProcess($"--store={stores[ServerKind.Coordinator]}");
        await first.StartAsync();
        using var client = await ConnectAsync();
        var grains = client.Services.GetRequiredService<IGrainFactory>();
        List<ICounterGrain> counters = [.. Enumerable.Range(0, 10).Select(i => grains.GetGrain<ICounterGrain>($"{i}"))];
        Assert.All(await Task.WhenAll(counters.Select(static counter => counter.Increment())), static sum => Assert.Equal(1, sum));
        await counters[0].StartTicking();
        await Eventually.Holds(async () => await counters[0].GetTicks() > 0, options: Stores.WhileSilosChange);

        // All grains are in the first silo. The probes of these silos would need three minutes to fail, longer than the test waits.
        await second.StartAsync();
        await first.KillAsync();

        await Eventually.Holds(
            async () => (await grains.GetGrain<IManagementGrain>(0).GetHosts()).Values.Order()
                .SequenceEqual([SiloStatus.Active, SiloStatus.Dead]),
            options: Stores.WhileSilosChange);
        await Task.WhenAll(counters.Select(static counter => Eventually.Holds(
            async () => await counter.Get() == 1, options: Stores.WhileSilosChange)));
        await Eventually.Holds(async () => await counters[0].GetTicks() > 0, options: Stores.WhileSilosChange);
        Assert.Equal(2, await counters[0].Increment());
    }

    /// <summary>Starts a client that finds the silos in the store.</summary>
    private async Task<IHost> ConnectAsync()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleansClient(client =>
        {
            client.Services.AddCoordination(settings => settings.Endpoints.Add(stores[ServerKind.Coordinator]));
            client.UseCoordinationClustering();
            client.Configure<GatewayOptions>(static gateways => gateways.GatewayListRefreshPeriod = TimeSpan.FromSeconds(1));
        });
        var host = builder.Build();
        await host.StartAsync(Stores.Token);
        return host;
    }
}
