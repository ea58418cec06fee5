using Orleans;
using Orleans.Configuration;
using Orleans.Hosting;

namespace Coordination.Orleans.Tests;

/// <summary>Needs <c>EARLIER_SILO_HOST</c>: the program <c>Coordination.Orleans.SiloHost</c> of an earlier release.</summary>
[Trait("Tier", "System")]
public sealed class UpgradeTests
{
    [Fact(Explicit = true)]
    public async Task Silos_with_and_without_data_of_two_releases_work_together_under_load()
    {
        await using var cluster = new SeededCluster(3, replaceAfter: TimeSpan.FromMinutes(10));
        SiloProcess[] silos = [cluster.AddSiloWithoutData(), .. cluster.Silos, cluster.AddSiloWithoutData()];
        var current = silos[0].Program;
        Array.ForEach(silos, static silo => silo.Program = GetEarlierProgram());
        cluster.PermitCreation();
        await Task.WhenAll(silos.Select(static silo => silo.StartAsync()));
        await cluster.WaitForVotersAsync(0, 1, 2);
        await cluster.StartLoadAsync();

        // First a new silo without data uses earlier members, and in the end an earlier one uses new members.
        foreach (var silo in silos)
        {
            await cluster.WaitForReplicasAsync(0);
            await silo.StopAsync();
            silo.Program = current;
            await silo.StartAsync();
            await cluster.MakeProgressAsync();
        }

        await cluster.StopLoadAsync();
        await cluster.CheckCountersAsync();
    }

    [Fact(Explicit = true)]
    public async Task Fixed_members_of_an_earlier_release_change_to_seeds_under_load()
    {
        var earlier = GetEarlierProgram();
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

    private static string GetEarlierProgram()
    {
        var earlier = Environment.GetEnvironmentVariable("EARLIER_SILO_HOST");
        Assert.True(File.Exists(earlier), "Set EARLIER_SILO_HOST to the program of an earlier release.");
        return earlier;
    }
}
