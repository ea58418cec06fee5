using Microsoft.Extensions.Hosting;

namespace Coordination.Orleans.Tests.Embedded;

[Trait("Tier", "Long")]
public sealed class CutOffTests
{
    [Fact]
    public async Task A_silo_stops_if_only_the_other_silos_reach_the_store()
    {
        await using var silos = new LocalSilos();
        var behindRelay = new Uri($"http://127.0.0.1:{ReservedPorts.Next()}");
        await using var relay = BreakableRelay.Start(behindRelay.OriginalString);
        silos.Seeds.Add(new Uri(relay.Url));
        var member = await LocalSilos.StartAsync(silos.BuildMember(
            0, silos.Seeds[0], store => store.ConfigureNode = node => node with { ListenPeerUrls = [behindRelay] }));
        var cutOff = await LocalSilos.StartAsync(silos.BuildWithoutData());

        relay.Cut();

        await Eventually.Holds(() => IsStopping(cutOff));
        Assert.False(IsStopping(member));
    }

    [Fact]
    public async Task A_silo_without_data_stops_if_its_seeds_lead_to_another_cluster()
    {
        await using var silos = new LocalSilos();
        await using var restored = new LocalSilos();
        var address = silos.AddSeed();
        var member = await LocalSilos.StartAsync(silos.BuildMember(0, address));
        var survivor = await LocalSilos.StartAsync(silos.BuildWithoutData());
        await member.StopAsync(Stores.Token);
        restored.Seeds.Add(address);

        await LocalSilos.StartAsync(restored.BuildMember(0, address));

        await Eventually.Holds(() => IsStopping(survivor));
    }

    private static bool IsStopping(IHost silo) => silo.Get<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested;
}
