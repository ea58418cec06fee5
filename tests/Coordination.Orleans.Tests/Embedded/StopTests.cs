using System.Collections.Concurrent;
using Coordination.Orleans.Tests.Activations;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Hosting;

namespace Coordination.Orleans.Tests.Embedded;

[Trait("Tier", "System")]
public sealed class StopTests
{
    [Fact]
    public async Task A_named_storage_saves_the_last_state_although_the_client_of_the_host_calls_grains()
    {
        await using var silos = new LocalSilos();
        var address = silos.AddSeed();
        var scripts = new ConcurrentDictionary<string, GrainScript>();
        scripts["1"] = new GrainScript(static _ => Task.CompletedTask) { OnDeactivate = static grain => grain.State.WriteStateAsync() };
        var silo = await LocalSilos.StartAsync(silos.BuildMember(0, address, after: builder => builder
            .AddCoordinationGrainStorage("states").AddCoordinationClient(static client => client.Namespace = "app/")
            .Services.AddSingleton(scripts)));
        await silo.GetGrain<IScriptedGrain>("1").Run();

        await silos.StopAsync();

        var client = (await LocalSilos.StartAsync(silos.BuildMember(0, address))).Get<CoordinationClient>();
        var found = await client.KeyValues.GetAsync("app/orleans/default/states/scripted/1/sum", cancellationToken: Stores.Token);
        Assert.NotNull(found.KeyValue);
    }
}
