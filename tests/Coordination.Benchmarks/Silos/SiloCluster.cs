using System.Net;
using Coordination.Benchmarks.Load;
using Coordination.Processes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Hosting;

namespace Coordination.Benchmarks.Silos;

/// <summary>Three silos as processes, their store, and a client of them.</summary>
internal sealed class SiloCluster : IAsyncDisposable
{
    private const int Silos = 3;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("silos-");
    private readonly List<ServerProcess> _processes = [];
    private IHost? _client;

    /// <summary>Gets the grains of the cluster.</summary>
    public IGrainFactory Grains => _client!.Services.GetRequiredService<IGrainFactory>();

    /// <summary>Starts everything, with Orleans' default settings.</summary>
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

    /// <summary>Kills a silo with SIGKILL.</summary>
    public void KillSilo() => _processes[^1].Kill();

    public async ValueTask DisposeAsync()
    {
        _client?.Dispose();
        foreach (var process in Enumerable.Reverse(_processes))
        {
            await process.DisposeAsync();
        }

        _folder.Delete(recursive: true);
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
        ServerProcess[] started =
        [
            .. silos.Zip(addresses, (ports, address) => ServerProcess.Start(
                new ServerCommand(program), _folder.CreateSubdirectory($"{ports.Peer}"),
                [
                    store.Start is null ? $"--members={string.Join(',', addresses)}" : store.Argument(server), $"--address={address}",
                    $"--silo={ports.Peer}", $"--gateway={ports.Client}",
                ])),
        ];
        _processes.AddRange(started);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        foreach (var silo in started)
        {
            while (!silo.Output.Contains("ready", StringComparison.Ordinal))
            {
                if (silo.Ended.IsCancellationRequested)
                {
                    throw new LoadException($"a silo with {store.Name} ended: {silo.Output}");
                }

                await timer.WaitForNextTickAsync(cancellationToken);
            }
        }

        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleansClient(client => client.UseStaticClustering(
            [.. silos.Take(Silos - 1).Select(static ports => new IPEndPoint(IPAddress.Loopback, ports.Client))]));
        _client = builder.Build();
        await _client.StartAsync(cancellationToken);
    }
}
