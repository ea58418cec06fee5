using Coordination.Orleans.SiloHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Configuration;
using Orleans.Hosting;

namespace Coordination.Orleans.Tests;

/// <summary>Processes with the same seeds, and an Orleans client that increments counters in them.</summary>
internal sealed class SeededCluster : IAsyncDisposable
{
    private readonly List<SiloProcess> _others = [];
    private IHost? _client;

    /// <param name="size">The number of processes with a data directory.</param>
    /// <param name="replaceAfter">The time after which a member is lost.</param>
    public SeededCluster(int size, TimeSpan replaceAfter)
    {
        Addresses = [.. Enumerable.Range(0, size).Select(static _ => $"http://127.0.0.1:{ReservedPorts.Next()}")];

        // With partitions, each change of the members also moves replicas.
        string[] common = [Seeds, $"--replace-after={replaceAfter}", "--partitions=3"];
        Silos = [.. Addresses.Select(address => new SiloProcess([$"--address={address}", .. common]))];
    }

    public IReadOnlyList<string> Addresses { get; }

    public IReadOnlyList<SiloProcess> Silos { get; }

    public IReadOnlyList<CountedLoad> Loads { get; private set; } = [];

    public string Seeds => $"--seeds={string.Join(',', Addresses)}";

    /// <summary>Lets the first process create the cluster.</summary>
    public void PermitCreation() =>
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(Silos[0].DataDirectory).FullName, "create-cluster"), null);

    public SiloProcess AddSiloWithoutData()
    {
        _others.Add(new SiloProcess(Seeds));
        return _others[^1];
    }

    public bool HasData(int silo) => Directory.Exists(Path.Combine(Silos[silo].DataDirectory, "state"));

    /// <summary>Waits until exactly these processes vote, and returns the ids of their members. The first one must run.</summary>
    public async Task<string[]> WaitForVotersAsync(params int[] silos)
    {
        using var calls = new MemberCalls(Silos[silos[0]].StoreSocket);
        string[] addresses = [.. silos.Select(silo => Addresses[silo])];
        var voters = await Eventually.Returns(
            calls.ListVotersAsync, found => found.Keys.ToHashSet().SetEquals(addresses), Describe, Stores.WhileSilosChange);
        return [.. addresses.Select(address => voters[address])];
    }

    /// <summary>Waits until the replicas of a lost member were copied, so that the cluster tolerates another loss.</summary>
    public async Task WaitForReplicasAsync(int member)
    {
        using var calls = new MemberCalls(Silos[member].StoreSocket);
        await Eventually.Holds(calls.AreReplicasSettledAsync, Describe, Stores.WhileSilosChange);
    }

    public Task StartLoadAsync() => StartLoadAsync(client => client.UseEmbeddedCoordinationClustering(
        store => store.FindSeeds = _ => Task.FromResult(Addresses.Select(static address => new Uri(address)))));

    public async Task StartLoadAsync(Action<IClientBuilder> findGateways)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleansClient(client =>
        {
            findGateways(client);
            client.Configure<ClientMessagingOptions>(static messaging => messaging.ResponseTimeout = TimeSpan.FromSeconds(15));
        });
        _client = builder.Build();
        await _client.StartAsync(Stores.Token);
        var grains = _client.Services.GetRequiredService<IGrainFactory>();
        Loads = [.. Enumerable.Range(0, 8).Select(i => new CountedLoad(grains.GetGrain<ICounterGrain>($"{i}")))];
        await MakeProgressAsync();
    }

    public Task MakeProgressAsync() => Task.WhenAll(Loads.Select(static load => load.MakeProgressAsync()));

    public Task StopLoadAsync() => Task.WhenAll(Loads.Select(static load => load.StopAsync()));

    public Task CheckCountersAsync() => Task.WhenAll(Loads.Select(static load => load.CheckAsync()));

    public async ValueTask DisposeAsync()
    {
        await StopLoadAsync();
        _client?.Dispose();
        foreach (var silo in Silos.Concat(_others))
        {
            TestContext.Current.TestOutputHelper?.WriteLine(silo.Output);
            await silo.DisposeAsync();
        }
    }

    private string Describe() => string.Join("\n\n", Silos.Select(static silo => silo.Output));
}
