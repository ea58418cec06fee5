using System.Net;
using Coordination.Orleans.SiloHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Configuration;
using Orleans.Hosting;

namespace Coordination.Orleans.Tests.States;

/// <summary>Silos in the process of the test that store their data themselves.</summary>
[Trait("Tier", "System")]
[Trait("Tier", "Long")]
public sealed class StatePartitionTests : IAsyncLifetime
{
    private const string Prefix = "orleans/default/states/";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("spread-");
    private readonly Uri[] _members = [.. Enumerable.Range(0, 3).Select(static _ => new Uri($"http://127.0.0.1:{ReservedPorts.Next()}"))];
    private readonly List<IHost> _hosts = [];

    private static CancellationToken Token => Stores.Token;

    [Fact]
    public async Task States_are_spread_over_partitions_when_the_last_member_knows_shards()
    {
        // Like an earlier release, a silo without partitions for states does not announce that it knows shards.
        IHost[] hosts = [Build(0), Build(1), Build(2, statePartitions: 0)];
        await Task.WhenAll(hosts.Select(static host => host.StartAsync(Token)));
        var client = hosts[0].Services.GetRequiredService<CoordinationClient>();
        var grains = hosts[0].Services.GetRequiredService<IGrainFactory>();
        await Eventually.Holds(async () => await CountAsync(client, "%shards-known/") == 2);
        await IncrementAsync(grains, "earlier", 1);
        Assert.Equal(0, await CountAsync(client, "%shard0/"));

        await hosts[2].StopAsync(Token);
        await Build(2).StartAsync(Token);

        await Eventually.Holds(async () => (await client.Partitions.ListPrefixesAsync(Token)).Count == 4);
        await IncrementAsync(grains, "earlier", 2);
        await IncrementAsync(grains, "later", 1);
        Assert.Equal(20, await CountAsync(client, "counter/earlier"));
        Assert.Equal(0, await CountAsync(client, "counter/later"));
        foreach (var shard in (string[])["%shard0/", "%shard1/", "%shard2/"])
        {
            Assert.Contains(new Key(Prefix + shard), await client.Partitions.ListPrefixesAsync(Token));
            Assert.InRange(await CountAsync(client, $"{shard}counter/"), 1, 18);
        }

        await Eventually.Holds(async () => await CountAsync(client, "%shards-known/") == 0);
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(static host => host.StopAsync()));
        _hosts.ForEach(static host => host.Dispose());
        _folder.Delete(recursive: true);
    }

    /// <summary>Increments twenty counters, and expects a sum.</summary>
    private static Task IncrementAsync(IGrainFactory grains, string name, int sum) => Task.WhenAll(Enumerable.Range(0, 20).Select(async i =>
    {
        var counter = grains.GetGrain<ICounterGrain>($"{name}{i}");
        await Eventually.Equal(sum - 1, counter.Get, options: Stores.WhileSilosChange);
        Assert.Equal(sum, await counter.Increment());
    }));

    private static async Task<long> CountAsync(CoordinationClient client, string prefix) =>
        (await client.KeyValues.GetRangeAsync(KeyRange.Prefix(Prefix + prefix), cancellationToken: Token)).Count;

    private IHost Build(int member, int statePartitions = 3)
    {
        var ports = LoopbackPorts.Find();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleans(silo =>
        {
            silo.ConfigureEndpoints(IPAddress.Loopback, ports.Peer, ports.Client);
            silo.UseEmbeddedCoordination(store =>
            {
                store.DataDirectory = Path.Combine(_folder.FullName, $"{member}");
                store.Address = _members[member];
                store.StatePartitions = statePartitions;
                Array.ForEach(_members, store.InitialMembers.Add);
            });

            // Silos on a busy machine respond late, and must not declare each other dead.
            silo.Configure<ClusterMembershipOptions>(static membership => membership.ProbeTimeout = TimeSpan.FromMinutes(1));
        });
        _hosts.Add(builder.Build());
        return _hosts[^1];
    }
}
