using System.Net;
using Coordination.Orleans.SiloHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Hosting;
using Orleans.Runtime;

namespace Coordination.Orleans.Tests;

/// <summary>A silo that stores its data alone, in the process of the test.</summary>
public sealed class SingleProcessTests
{
    [Fact]
    public async Task State_survives_a_restart_of_the_application()
    {
        var folder = Directory.CreateTempSubdirectory("single-");
        for (var start = 1; start <= 2; start++)
        {
            using var host = Build(folder);
            await host.StartAsync(Stores.Token);
            var counter = host.Services.GetRequiredService<IGrainFactory>().GetGrain<ICounterGrain>("1");

            Assert.Equal(start, await counter.Increment());

            // The application can use the store, too.
            var client = host.Services.GetRequiredService<CoordinationClient>();
            await client.KeyValues.PutAsync($"start {start}", "done", cancellationToken: Stores.Token);
            Assert.Equal(start, (await client.KeyValues.GetRangeAsync(KeyRange.Prefix("start "), cancellationToken: Stores.Token)).Count);

            // A web server on all addresses is registered with this one.
            Assert.Equal(IPAddress.Loopback, await client.GetLocalAddressAsync(cancellationToken: Stores.Token));
            await host.StopAsync(Stores.Token);
        }

        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task An_application_whose_start_fails_after_the_silo_has_joined_ends()
    {
        var folder = Directory.CreateTempSubdirectory("single-");
        var host = Build(folder, static silo => silo.AddStartupTask(static (_, _) => throw new InvalidDataException(), int.MaxValue));

        await Assert.ThrowsAsync<InvalidDataException>(() => host.RunAsync(Stores.Token).WaitAsync(TimeSpan.FromMinutes(2), Stores.Token));
        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task The_silo_and_an_orleans_client_reach_the_store_through_its_grains()
    {
        var folder = Directory.CreateTempSubdirectory("single-");
        using var silo = Build(folder, static silo => silo.AddCoordinationClient());
        await silo.StartAsync(Stores.Token);
        var gateway = silo.Services.GetRequiredService<ILocalSiloDetails>().GatewayAddress.Endpoint;
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleansClient(client => client.UseStaticClustering(gateway).AddCoordinationClient());
        using var frontEnd = builder.Build();
        await frontEnd.StartAsync(Stores.Token);

        var (inside, outside) = (ClientOf(silo), ClientOf(frontEnd));
        var written = await inside.KeyValues.PutAsync("key", "value", cancellationToken: Stores.Token);
        var read = await outside.KeyValues.GetAsync("key", cancellationToken: Stores.Token);

        Assert.Equal(written.Revision, read.KeyValue?.ModRevision);
        Assert.Equal(outside.Endpoints, inside.Endpoints);
        await frontEnd.StopAsync(Stores.Token);
        await silo.StopAsync(Stores.Token);
        folder.Delete(recursive: true);

        static CoordinationClient ClientOf(IHost host) => host.Services.GetRequiredService<CoordinationClient>();
    }

    [Theory]
    [InlineData("http://10.0.0.1", "http://10.0.0.1", "is not a URL with a port")]
    [InlineData(null, "http://10.0.0.1:2380", "but not Address")]
    public void Contradicting_addresses_are_refused(string? address, string member, string reason)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);

        var error = Assert.Throws<OrleansConfigurationException>(() => builder.UseOrleans(silo => silo.UseEmbeddedCoordination(store =>
        {
            store.Address = address is null ? null : new Uri(address);
            store.InitialMembers.Add(new Uri(member));
        })));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("seeds and members", "are both set")]
    [InlineData("no address", "but not Address")]
    [InlineData("no seeds and no directory", "needs Seeds")]
    [InlineData("four voters", "3 or 5")]
    [InlineData("no patience", "at least 2 seconds")]
    public void Contradicting_seeds_are_refused(string mistake, string reason)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        var address = new Uri("http://127.0.0.1:2380");

        var error = Assert.Throws<OrleansConfigurationException>(() => builder.UseOrleans(silo => silo.UseEmbeddedCoordination(store =>
        {
            store.Address = mistake == "no address" ? null : address;
            store.HasDataDirectory = mistake != "no seeds and no directory";
            store.FindSeeds = store.HasDataDirectory ? _ => Task.FromResult<IEnumerable<Uri>>([address]) : null;
            store.Voters = mistake == "four voters" ? 4 : 3;
            store.ReplaceAfter = mistake == "no patience" ? TimeSpan.Zero : store.ReplaceAfter;
            if (mistake == "seeds and members")
            {
                store.InitialMembers.Add(address);
            }
        })));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    private static IHost Build(DirectoryInfo folder, Action<ISiloBuilder>? configure = null)
    {
        var ports = LoopbackPorts.Find();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleans(silo =>
        {
            silo.ConfigureEndpoints(IPAddress.Loopback, ports.Peer, ports.Client);
            silo.UseEmbeddedCoordination(store => store.DataDirectory = folder.FullName);
            configure?.Invoke(silo);
        });
        return builder.Build();
    }
}
