using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Hosting;
using Orleans.Runtime;

namespace Coordination.Orleans.Tests.Activations;

/// <summary>A running silo in the process of the tests, on the coordinator.</summary>
public sealed class ScriptedSilo : IAsyncLifetime
{
    private readonly ConcurrentDictionary<string, GrainScript> _scripts = new();
    private readonly IHost _host;

    public ScriptedSilo(Stores stores)
    {
        var ports = LoopbackPorts.Find();
        _host = stores.BuildSilo(ServerKind.Coordinator, stores.NewName(), configure: silo =>
        {
            silo.ConfigureEndpoints(IPAddress.Loopback, ports.Peer, ports.Client);
            silo.Services.AddSingleton(_scripts);
        });
    }

    /// <summary>Gets the client of the host, which belongs to no grain.</summary>
    public CoordinationClient Client => _host.Services.GetRequiredService<CoordinationClient>();

    public static Task DeactivateAsync(ScriptedGrain grain)
    {
        grain.GrainContext.Deactivate(new DeactivationReason(DeactivationReasonCode.ApplicationRequested, "test"), Stores.Token);
        return grain.GrainContext.Deactivated.WaitAsync(Stores.WaitMax, Stores.Token);
    }

    /// <summary>Runs code in a new grain, and returns the grain.</summary>
    public Task<ScriptedGrain> RunAsync(Func<ScriptedGrain, Task> run) => RunAsync(new GrainScript(run));

    /// <summary>Runs a script in a new grain, and returns the grain.</summary>
    public async Task<ScriptedGrain> RunAsync(GrainScript script)
    {
        var name = Guid.NewGuid().ToString("n");
        ScriptedGrain? activated = null;
        _scripts[name] = script with { Run = grain => script.Run(activated = grain) };
        await _host.Services.GetRequiredService<IGrainFactory>().GetGrain<IScriptedGrain>(name).Run();
        return activated!;
    }

    public async ValueTask InitializeAsync() => await _host.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }
}
