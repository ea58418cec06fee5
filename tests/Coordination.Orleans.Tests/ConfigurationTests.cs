using Coordination.Orleans.Tests.Embedded;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.GrainDirectory;
using Orleans.Messaging;
using Orleans.Runtime;
using Orleans.Storage;

namespace Coordination.Orleans.Tests;

/// <summary>Providers that the section <c>Orleans</c> of the configuration selects.</summary>
public sealed class ConfigurationTests(Stores stores)
{
    private static CancellationToken Token => Stores.Token;

    /// <summary>Aspire names the provider after the type of the resource, and the key after the connection string.</summary>
    [Theory]
    [InlineData("Coordination", "", false)]
    [InlineData("Coordination", "store", true)]
    [InlineData("Coordinator", "store", false)]
    public async Task All_providers_use_the_configured_client_and_prefix(string type, string serviceKey, bool isKeyed)
    {
        var prefix = $"{stores.NewName()}/";
        string[] sections = ["Clustering", "Reminders", "GrainStorage:Default", "GrainDirectory:strict"];
        string[] settings = [$"ProviderType={type}", $"Prefix={prefix}", $"ServiceKey={serviceKey}"];
        string[] all = [.. from section in sections from setting in settings select $"Orleans:{section}:{setting}"];
        await using var client = new CoordinationClient(stores.NewClientOptions(ServerKind.Coordinator));
        using var silo = Configure(all).UseOrleans(builder => AddClient(builder.Services)).Build();
        using var frontEnd = Configure(all[..settings.Length]).UseOrleansClient(builder => AddClient(builder.Services)).Build();

        await silo.Services.GetRequiredKeyedService<IGrainStorage>("Default")
            .WriteStateAsync("state", GrainId.Create("basket", "1"), new GrainState<Basket>(new Basket()), Token);
        await silo.Get<IReminderTable>().UpsertRow(ReminderTests.NewReminder("1", "tick"), Token);
        var address = GrainDirectoryTests.NewAddress("1", 1);
        await silo.Services.GetRequiredKeyedService<IGrainDirectory>("strict").Register(address, Token);
        var entry = new MembershipEntry { SiloAddress = address.SiloAddress!, Status = SiloStatus.Active, ProxyPort = 30000 };
        await silo.Get<IMembershipTable>().InsertRowAsync(entry, new TableVersion(1, "0"), Token);

        Assert.Single(await frontEnd.Get<IGatewayListProvider>().GetGatewaysAsync(Token));
        Assert.Equal(6, (await client.KeyValues.GetRangeAsync(KeyRange.Prefix(prefix), cancellationToken: Token)).Count);

        void AddClient(IServiceCollection services) =>
            _ = isKeyed ? services.AddKeyedSingleton("store", client) : services.AddSingleton(client);
    }

    [Theory]
    [InlineData("Coordination", "ServiceKey=stroe", "ServiceKey is \"stroe\"")]
    [InlineData("Coordination", "Prefx=a/", "Orleans:Clustering:Prefx is not a setting")]
    [InlineData("EmbeddedCoordination", "Seed=http://127.0.0.1:1", "Orleans:Clustering:Seed is not a setting")]
    [InlineData("EmbeddedCoordination", "Seeds=http://127.0.0.1:1, http://127.0.0.1:2", "but not Address")]
    public async Task A_mistake_is_named(string type, string setting, string reason)
    {
        var builder = Configure($"Orleans:Clustering:ProviderType={type}", $"Orleans:Clustering:{setting}");

        var error = await Assert.ThrowsAsync<OrleansConfigurationException>(async () =>
        {
            using var host = builder.UseOrleans().Build();
            await host.StartAsync(Token);
        });

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task An_embedded_store_and_its_client_need_no_code()
    {
        var folder = Directory.CreateTempSubdirectory("configured-");
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "create-cluster"), string.Empty, Token);
        var (ports, seed) = (LoopbackPorts.Find(), $"http://127.0.0.1:{ReservedPorts.Next()}");
        string[] common = ["Orleans:Clustering:ProviderType=EmbeddedCoordination", $"Orleans:Clustering:Seeds:0={seed}"];
        using var frontEnd = Configure(common).UseOrleansClient().Build();
        using var silo = Configure(
        [
            .. common, $"Orleans:Clustering:Address={seed}", $"Orleans:Clustering:DataDirectory={folder.FullName}",
            "Orleans:Endpoints:AdvertisedIPAddress=127.0.0.1", $"Orleans:Endpoints:SiloPort={ports.Peer}",
            $"Orleans:Endpoints:GatewayPort={ports.Client}",
        ]).UseOrleans().Build();
        await silo.StartAsync(Token);
        await frontEnd.StartAsync(Token);

        await frontEnd.GetGrain<IBlobGrain>("1").Write(100);

        Assert.Equal(1, await frontEnd.GetGrain<IBlobGrain>("1").CountWrites());
        await frontEnd.StopAsync(Token);
        await silo.StopAsync(Token);
        folder.Delete(recursive: true);
    }

    private static HostApplicationBuilder Configure(params string[] settings)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine([.. settings, "ConnectionStrings:store=set by Aspire"]);
        return builder;
    }
}
