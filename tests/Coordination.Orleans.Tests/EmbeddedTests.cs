using System.Diagnostics;
using Coordination.Orleans.SiloHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Configuration;
using Orleans.Hosting;
using Orleans.Runtime;

namespace Coordination.Orleans.Tests;

/// <summary>Three fixed members as processes.</summary>
[Trait("Tier", "System")]
public sealed class EmbeddedTests(ITestOutputHelper output)
{
    [Fact]
    public async Task Three_processes_keep_all_acknowledged_states_when_they_are_killed()
    {
        string[] addresses = [.. Enumerable.Range(0, 3).Select(static _ => $"http://127.0.0.1:{ReservedPorts.Next()}")];
        var members = $"--members={string.Join(',', addresses)}";
        List<SiloProcess> silos = [.. addresses.Select(address => new SiloProcess($"--address={address}", members))];
        try
        {
            await MeasureAsync("three processes started", () => Task.WhenAll(silos.Select(static silo => silo.StartAsync())));
            using var client = await ConnectAsync(silos);
            var grains = client.Services.GetRequiredService<IGrainFactory>();
            List<CountedLoad> loads = [.. Enumerable.Range(0, 8).Select(i => new CountedLoad(grains.GetGrain<ICounterGrain>($"{i}")))];
            var clock = grains.GetGrain<ICounterGrain>("clock");

            // The first call can outlast the short timeout while the processes still compile their code.
            await Eventually.Succeeds(async () => await clock.StartTicking(), Stores.WhileSilosChange);
            await Eventually.Holds(async () => await clock.GetTicks() > 0, options: Stores.WhileSilosChange);

            await Task.WhenAll(loads.Select(static load => load.MakeProgressAsync()));
            await silos[0].KillAsync();
            await MeasureAsync(
                "all grains served after one was killed", () => Task.WhenAll(loads.Select(static load => load.MakeProgressAsync())));
            await Task.WhenAll(silos.Skip(1).Select(static silo => silo.KillAsync()));
            await Task.WhenAll(loads.Select(static load => load.StopAsync()));

            await MeasureAsync("all processes started again", () => Task.WhenAll(silos.Select(static silo => silo.StartAsync())));
            await MeasureAsync("all states read", () => Task.WhenAll(loads.Select(static load => load.CheckAsync())));
            await Eventually.Holds(async () => await clock.GetTicks() > 0, options: Stores.WhileSilosChange);

            var lost = silos[2];
            await lost.KillAsync();
            var added = $"http://127.0.0.1:{ReservedPorts.Next()}";
            using (var calls = new MemberCalls(silos[0].StoreSocket))
            {
                await calls.ReplaceAsync(addresses[2], added);
            }

            silos[2] = new SiloProcess($"--address={added}", $"--members={addresses[0]},{addresses[1]}");
            await lost.DisposeAsync();
            await MeasureAsync("one process replaced", silos[2].StartAsync);

            // The new process is needed for a majority now.
            await silos[0].KillAsync();
            await MeasureAsync("all states read", () => Task.WhenAll(loads.Select(static load => load.CheckAsync())));
            await silos[0].StartAsync();
            await MeasureAsync("all processes stopped together", () => Task.WhenAll(silos.Select(static silo => silo.StopAsync())));
        }
        finally
        {
            foreach (var silo in silos)
            {
                await silo.DisposeAsync();
            }
        }
    }

    private static async Task<IHost> ConnectAsync(IEnumerable<SiloProcess> silos)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleansClient(client =>
        {
            client.UseStaticClustering([.. silos.Select(static silo => silo.Gateway)]);

            // A client learns only from this timeout that a call was lost with its gateway.
            client.Configure<ClientMessagingOptions>(static messaging => messaging.ResponseTimeout = TimeSpan.FromSeconds(5));
        });
        var host = builder.Build();
        await host.StartAsync(Stores.Token);
        return host;
    }

    private async Task MeasureAsync(string what, Func<Task> act)
    {
        var started = Stopwatch.GetTimestamp();
        await act();
        output.WriteLine($"{what}: {Stopwatch.GetElapsedTime(started).TotalSeconds:0.0} s");
    }
}
