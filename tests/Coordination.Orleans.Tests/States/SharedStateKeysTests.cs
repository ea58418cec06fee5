using Coordination.Orleans.Tests.Embedded;
using Microsoft.Extensions.DependencyInjection;
using Orleans;
using Orleans.Hosting;
using Orleans.Runtime;

namespace Coordination.Orleans.Tests.States;

public sealed class SharedStateKeysTests
{
    [Fact]
    public async Task A_grain_cannot_overwrite_or_clear_its_state_through_a_second_storage()
    {
        await using var silos = new LocalSilos();
        var host = await LocalSilos.StartAsync(silos.BuildMember(0, silos.AddSeed(), after: static silo => silo
            .AddCoordinationGrainStorage("live").AddCoordinationGrainStorage("old")
            .AddCoordinationGrainStorage("apart", static options => options.Prefix = "orleans/apart/")));
        var grain = host.Services.GetRequiredService<IGrainFactory>().GetGrain<ITwoCartsGrain>("1");
        await Task.WhenAll(grain.Store(0, 10), grain.Store(2, 12), grain.Store(3, 13));

        foreach (var items in (int[])[11, 0])
        {
            var refusal = await Assert.ThrowsAsync<OrleansException>(() => grain.Store(1, items));
            Assert.Contains("'old' would overwrite the state 'cart'", $"{refusal}", StringComparison.Ordinal);
        }

        Assert.Equal((10, 12, 13), (await grain.Read(0), await grain.Read(2), await grain.Read(3)));
    }
}
