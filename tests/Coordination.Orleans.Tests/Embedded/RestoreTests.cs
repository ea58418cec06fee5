using Coordination.Orleans.SiloHost;
using Microsoft.Extensions.Hosting;
using Orleans.Hosting;

namespace Coordination.Orleans.Tests.Embedded;

[Trait("Tier", "Long")]
public sealed class RestoreTests
{
    [Fact]
    public async Task A_running_client_finds_a_cluster_that_was_restored_on_another_machine()
    {
        string[] seeds = [$"http://127.0.0.11:{ReservedPorts.Next()}", $"http://127.0.0.12:{ReservedPorts.Next()}"];
        await using var lost = new SiloProcess($"--address={seeds[0]}", $"--seeds={string.Join(',', seeds)}");
        await using var restored = new SiloProcess($"--address={seeds[1]}", $"--seeds={string.Join(',', seeds)}");
        Directory.CreateDirectory(lost.DataDirectory);
        await File.WriteAllTextAsync(Path.Combine(lost.DataDirectory, "create-cluster"), "", Stores.Token);
        await lost.StartAsync();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleansClient(orleans => orleans.UseEmbeddedCoordinationClustering(
            store => Array.ForEach(seeds, seed => store.Seeds.Add(new Uri(seed)))));
        using var client = await LocalSilos.StartAsync(builder.Build());
        var counter = client.GetGrain<ICounterGrain>("1");
        var snapshot = $"{lost.DataDirectory}.snapshot";
        await counter.Increment();
        await RunCtlAsync("snapshot", "save", snapshot, $"--endpoints=unix://{lost.StoreSocket}", "--dial-timeout=20s");
        await counter.Increment();
        await lost.KillAsync();

        await RunCtlAsync(
            "snapshot", "restore", snapshot, $"--data-dir={restored.DataDirectory}", "--name=restored",
            $"--initial-cluster=restored={seeds[1]}", $"--initial-advertise-peer-urls={seeds[1]}");
        await restored.StartAsync();

        await Eventually.Returns(async () => await Record.ExceptionAsync(counter.Get), static failure => failure is null);
        Assert.Equal(2, await counter.Increment());
    }

    private static Task<ProgramRun> RunCtlAsync(params string[] arguments) =>
        ProgramRun.Expect(BuiltProgram.Find("Coordination.Ctl", "coordctl"), arguments, Stores.WaitMax, Stores.Token);
}
