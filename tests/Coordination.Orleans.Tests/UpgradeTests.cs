using Orleans;
using Orleans.Configuration;
using Orleans.Hosting;

namespace Coordination.Orleans.Tests;

/// <summary>Needs <c>EARLIER_SILO_HOST</c>: the program <c>Coordination.Orleans.SiloHost</c> of an earlier release.</summary>
[Trait("Tier", "System")]
public sealed class UpgradeTests
{
    [Fact(Explicit = true)]
    public async Task Fixed_members_of_an_earlier_release_change_to_seeds_under_load()
    {
        var earlier = Environment.GetEnvironmentVariable("EARLIER_SILO_HOST");
        Assert.True(File.Exists(earlier), "Set EARLIER_SILO_HOST to the program of an earlier release.");
        await using var cluster = new SeededCluster(4, replaceAfter: TimeSpan.FromMinutes(10));
        var members = cluster.Silos.Take(3).ToList();
        var current = members.ConvertAll(static silo => (silo.Program, silo.Arguments));
        var initial = $"--members={string.Join(',', cluster.Addresses.Take(3))}";
        foreach (var (silo, address) in members.Zip(cluster.Addresses))
        {
            (silo.Program, silo.Arguments) = (earlier, [$"--address={address}", initial]);
        }

        await Task.WhenAll(members.Select(static silo => silo.StartAsync()));
        await cluster.StartLoadAsync(client => client
            .UseStaticClustering([.. cluster.Silos.Select(static silo => silo.Gateway)])
            .Configure<GatewayOptions>(static gateways => gateways.GatewayListRefreshPeriod = TimeSpan.FromSeconds(2)));
        foreach (var (silo, upgraded) in members.Zip(current))
        {
            await silo.StopAsync();
            (silo.Program, silo.Arguments) = upgraded;
            await silo.StartAsync();
            await cluster.MakeProgressAsync();
        }

        await cluster.Silos[3].StartAsync();
        await members[0].StopAsync();
        await cluster.WaitForVotersAsync(1, 2, 3);
        await cluster.MakeProgressAsync();
        await cluster.StopLoadAsync();
        await cluster.CheckCountersAsync();
    }
}
