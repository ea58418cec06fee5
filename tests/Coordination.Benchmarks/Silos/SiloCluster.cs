using System.Net;
using Coordination.Benchmarks.Load;
using Coordination.Processes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Configuration;
using Orleans.Hosting;

namespace Coordination.Benchmarks.Silos;

/// <summary>Three silos as processes, their store, and a client of them.</summary>
internal sealed class SiloCluster : IAsyncDisposable
{
    private const int Silos = 3;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("silos-");
    private readonly List<ServerProcess> _processes = [];
    private readonly List<Func<ServerProcess>> _starts = [];
    private IHost? _client;

    /// <summary>Gets the grains of the cluster.</summary>
    public IGrainFactory Grains => _client!.Services.GetRequiredService<IGrainFactory>();

    /// <summary>Starts everything. The client returns to a restarted gateway within two seconds; the rest are Orleans' defaults.</summary>
    public static async Task<SiloCluster> StartAsync(SiloStore store, CancellationToken cancellationToken)
    {
        var cluster = new SiloCluster();
        try
        {
            await cluster.StartAllAsync(store, cancellationToken);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Kills a silo with SIGKILL. It is not a gateway of the client.</summary>
    public void KillSilo() => _processes[^1].Kill();

    public Task StartKilledSiloAsync(CancellationToken cancellationToken) => StartAgainAsync(Silos - 1, cancellationToken);

    /// <summary>Stops each silo with SIGTERM, and starts it again, one after another.</summary>
    public async Task RestartSilosAsync(CancellationToken cancellationToken)
    {
        for (var silo = 0; silo < Silos; silo++)
        {
            Signal.Send(_processes[^(Silos - silo)].FindId()!.Value, Signal.Terminate);
            await StartAgainAsync(silo, cancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _client?.Dispose();
        foreach (var process in Enumerable.Reverse(_processes))
        {
            await process.DisposeAsync();
        }

        _folder.Delete(recursive: true);
    }

    private static async Task WaitUntilReadyAsync(ServerProcess silo, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (!silo.Output.Split('\n').Contains("ready"))
        {
            if (silo.Ended.IsCancellationRequested)
            {
                throw new LoadException($"a silo ended: {silo.Output}");
            }

            await timer.WaitForNextTickAsync(cancellationToken);
        }
    }

    /// <summary>Waits for the end of a silo's process, and starts a new one.</summary>
    private async Task StartAgainAsync(int silo, CancellationToken cancellationToken)
    {
        var position = ^(Silos - silo);
        await _processes[position].Exit(cancellationToken);
        await _processes[position].DisposeAsync();
        _processes[position] = _starts[silo]();
        await WaitUntilReadyAsync(_processes[position], cancellationToken);
    }

    private async Task StartAllAsync(SiloStore store, CancellationToken cancellationToken)
    {
        var server = LoopbackPorts.Find();
        if (store.Start is { } start)
        {
            _processes.Add(start(server, _folder.CreateSubdirectory("store")));
        }

        LoopbackPorts[] silos = [.. Enumerable.Range(0, Silos).Select(static _ => LoopbackPorts.Find())];
        string[] addresses = [.. silos.Select(static _ => $"http://127.0.0.1:{ReservedPorts.Next()}")];
        var program = Path.Combine(AppContext.BaseDirectory, "Coordination.Orleans.SiloHost");
        foreach (var (ports, address) in silos.Zip(addresses))
        {
            string[] arguments =
            [
                .. store.Arguments(server), $"--members={string.Join(',', addresses)}", $"--address={address}",
                $"--silo={ports.Peer}", $"--gateway={ports.Client}",
            ];
            _starts.Add(() => ServerProcess.Start(new ServerCommand(program), _folder.CreateSubdirectory($"{ports.Peer}"), arguments));
            _processes.Add(_starts[^1]());
        }

        await Task.WhenAll(_processes.TakeLast(Silos).Select(silo => WaitUntilReadyAsync(silo, cancellationToken)));
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleansClient(client => client
            .UseStaticClustering([.. silos.Take(Silos - 1).Select(static ports => new IPEndPoint(IPAddress.Loopback, ports.Client))])
            .Configure<GatewayOptions>(static gateways => gateways.GatewayListRefreshPeriod = TimeSpan.FromSeconds(2)));
        _client = builder.Build();
        await _client.StartAsync(cancellationToken);
    }
}
