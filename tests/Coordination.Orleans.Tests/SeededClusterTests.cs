namespace Coordination.Orleans.Tests;

/// <summary>Processes with seeds, which choose the members of their store themselves.</summary>
[Trait("Tier", "System")]
[Trait("Tier", "Long")]
public sealed class SeededClusterTests(ITestOutputHelper output)
{
    [Fact]
    public async Task No_call_fails_while_processes_restart_hand_over_and_leave()
    {
        await using var cluster = new SeededCluster(4, replaceAfter: TimeSpan.FromMinutes(10));
        var silos = cluster.Silos;
        cluster.PermitCreation();
        await Task.WhenAll(silos.Take(3).Select(static silo => silo.StartAsync()));
        await cluster.WaitForVotersAsync(0, 1, 2);
        await cluster.StartLoadAsync();

        // Without a successor, a process keeps its member and its data.
        foreach (var silo in silos.Take(3))
        {
            await silo.StopAsync();
            Assert.True(Directory.Exists(Path.Combine(silo.DataDirectory, "state")));
            await silo.StartAsync();
            await cluster.MakeProgressAsync();
        }

        await silos[3].StartAsync();
        await cluster.WaitForVotersAsync(0, 1, 2);
        Assert.False(cluster.HasData(3));
        await silos[0].StopAsync();
        await cluster.WaitForVotersAsync(1, 2, 3);
        Assert.False(cluster.HasData(0));

        // The last process has a majority alone.
        await silos[1].StopAsync();
        await silos[2].StopAsync();
        await cluster.WaitForVotersAsync(3);
        await cluster.MakeProgressAsync();

        await cluster.StopLoadAsync();
        await cluster.CheckCountersAsync();
        output.WriteLine($"{cluster.Loads.Sum(static load => load.Successes)} calls succeeded");
        var failures = cluster.Loads.SelectMany(static load => load.Failures).Select(static failure => failure.Message).ToList();
        Assert.True(failures.Count == 0, string.Join('\n', failures));
    }

    [Fact]
    public async Task Lost_members_are_replaced_and_no_process_creates_a_second_cluster()
    {
        await using var cluster = new SeededCluster(4, replaceAfter: TimeSpan.FromSeconds(5));
        var silos = cluster.Silos;
        var withoutData = cluster.AddSiloWithoutData();
        cluster.PermitCreation();
        await Task.WhenAll(silos.Take(3).Select(static silo => silo.StartAsync()));
        var first = await cluster.WaitForVotersAsync(0, 1, 2);
        await Task.WhenAll(silos[3].StartAsync(), withoutData.StartAsync());
        await cluster.StartLoadAsync();

        await silos[1].KillAsync();
        await cluster.WaitForVotersAsync(0, 2, 3);
        await cluster.WaitForReplicasAsync(0);
        await cluster.StopLoadAsync();

        // The directory of the removed member does not bring it back.
        await silos[1].StartAsync();
        Assert.False(cluster.HasData(1));
        await withoutData.StopAsync();
        Assert.False(Directory.Exists(withoutData.DataDirectory));
        await Task.WhenAll(silos.Select(static silo => silo.StopAsync()));

        // The process that created the cluster has lost its directory, and starts first.
        Directory.Delete(silos[0].DataDirectory, recursive: true);
        var founder = silos[0].StartAsync();
        await Eventually.Holds(() => silos[0].Output.Contains("waiting for a cluster", StringComparison.Ordinal), () => silos[0].Output);
        Assert.False(cluster.HasData(0));

        await Task.WhenAll(founder, silos[2].StartAsync(), silos[3].StartAsync());
        await Eventually.Holds(() => cluster.HasData(0));
        var last = await cluster.WaitForVotersAsync(0, 2, 3);
        Assert.NotEqual(first[0], last[0]);
        await cluster.CheckCountersAsync();
    }
}
