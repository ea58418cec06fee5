using System.Collections.Concurrent;
using Coordination.Orleans.Tests.Activations;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans;
using Orleans.Configuration;
using Orleans.Hosting;
using Orleans.Runtime;

namespace Coordination.Orleans.Tests.Embedded;

[Trait("Tier", "System")]
public sealed class HandoverTests
{
    [Fact]
    public async Task A_stopping_silo_deletes_its_copy_although_the_members_confirm_its_removal_late()
    {
        using var barrier = new Barrier(2);
        using var nodeStop = new LogListener("stopping: ending streams", () => barrier.SignalAndWait(Stores.WaitMax, Stores.Token));
        await using var silos = new LocalSilos();
        var (first, second) = (silos.AddSeed(), silos.AddSeed());
        var staying = await LocalSilos.StartAsync(silos.BuildMember(0, first));
        var leaving = await LocalSilos.StartAsync(silos.BuildMember(1, second, after: silo => silo
            .Configure<HostOptions>(static host => host.ShutdownTimeout = 3 * Stores.WaitMax)
            .Services.AddSingleton<ILoggerProvider>(nodeStop)));
        await silos.WaitForVotersAsync(0, first, second);

        var stop = leaving.StopAsync(Stores.Token);
        await Eventually.Holds(() => barrier.ParticipantsRemaining == 1);
        await staying.StopAsync(Stores.Token);
        barrier.RemoveParticipant();
        await Eventually.Holds(() => !File.Exists(silos.SocketOf(1)));
        Assert.True(Directory.Exists(Path.Combine(silos.PathOf(1), "state")));
        await Task.WhenAll(stop, LocalSilos.StartAsync(silos.BuildMember(0, first)));

        Assert.False(Directory.Exists(Path.Combine(silos.PathOf(1), "state")));
    }

    [Fact]
    public async Task A_running_call_completes_although_its_stopping_silo_leaves_the_list_of_gateways_late()
    {
        await using var silos = new LocalSilos();
        var lists = 0;
        var running = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var scripts = new ConcurrentDictionary<string, GrainScript>();
        var silo = silos.BuildMember(
            0, silos.AddSeed(), after: builder => builder.AddCoordinationGrainStorage("states").Services.AddSingleton(scripts));
        silo.Get<ISiloLifecycle>().Subscribe("slow", ServiceLifecycleStage.Active, static _ => Task.CompletedTask, _ => AfterListsAsync());
        scripts["1"] = new GrainScript(async _ =>
        {
            running.SetResult();
            await Eventually.Holds(() => silo.Get<ISiloStatusOracle>().CurrentStatus != SiloStatus.Active);
            await AfterListsAsync();
        });
        await LocalSilos.StartAsync(silo);
        var host = Host.CreateEmptyApplicationBuilder(null).UseOrleansClient(builder => builder
            .UseEmbeddedCoordinationClustering(store => silos.Seeds.ForEach(store.Seeds.Add))
            .Configure<GatewayOptions>(static gateways => gateways.GatewayListRefreshPeriod = TimeSpan.FromMilliseconds(200)));
        host.Logging.SetMinimumLevel(LogLevel.Debug).Services.AddSingleton<ILoggerProvider>(
            _ => new LogListener("Refreshed the live gateway list", () => Interlocked.Increment(ref lists)));
        using var client = await LocalSilos.StartAsync(host.Build());
        var call = client.GetGrain<IScriptedGrain>("1").Run();
        await running.Task.WaitAsync(Stores.WaitMax, Stores.Token);

        await Task.WhenAll(call, silos.StopAsync());

        Task AfterListsAsync()
        {
            var target = Volatile.Read(ref lists) + 4;
            return Eventually.Holds(() => Volatile.Read(ref lists) >= target);
        }
    }
}
