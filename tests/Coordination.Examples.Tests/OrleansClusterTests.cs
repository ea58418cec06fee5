using System.Net.NetworkInformation;

namespace Coordination.Examples.Tests;

[Trait("Tier", "Long")]
public sealed class OrleansClusterTests(ITestOutputHelper output)
{
    private const int PortCount = 50;

    /// <summary>
    /// It starts twelve processes under load, which takes both cores for minutes. <c>SeededClusterTests</c> checks the same changes of a
    /// cluster in each run.
    /// </summary>
    [Fact(Explicit = true)]
    public async Task The_smallest_show_loses_no_deposit_and_no_lock_has_two_holders()
    {
        var printed = await ExampleProgram.RunWell("OrleansCluster", "--size=4", $"--port={FindPorts()}");

        output.WriteLine(printed);
        Assert.Contains("Replaced all silos, one after another. Silos: 7 8 9 10.", printed, StringComparison.Ordinal);
        Assert.Matches(@"Deposits: [1-9]\d* acknowledged, \d+ stored, 0 lost\.", printed);
        Assert.Matches(@"Locks: [1-9]\d* held, 0 with two holders\.", printed);
    }

    [Fact]
    public async Task Orleans_dashboard_shows_the_calls_of_the_stores_grains()
    {
        var (port, token) = (FindPorts(), TestContext.Current.CancellationToken);
        var folder = Directory.CreateTempSubdirectory("bank-");
        await File.WriteAllTextAsync(Path.Combine(folder.CreateSubdirectory("accounts/1").FullName, "create-cluster"), string.Empty, token);
        var program = new ServerCommand(ExampleProgram.Find("OrleansCluster"));
        await using (var silo = ServerProcess.Start(program, folder, ["--silo=1", $"--port={port}"]))
        await using (var web = ServerProcess.Start(program, folder, ["--web=1", $"--port={port}"]))
        {
            using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{port}") };
            await Eventually.Returns(
                async () =>
                {
                    using var visit = await http.PostAsync(new Uri("vault/visits", UriKind.Relative), content: null, token);
                    return await http.GetStringAsync(new Uri("dashboard/TopGrainMethods", UriKind.Relative), token);
                },
                static methods => methods.Contains("PartitionReplicaGrain", StringComparison.Ordinal),
                () => $"{silo.Output}\n{web.Output}",
                WaitOptions.Despite<HttpRequestException>() with { Limit = TimeSpan.FromMinutes(3) });
        }

        folder.Delete(recursive: true);
    }

    /// <summary>Returns the first of ports that were free a moment ago. Other tests use higher ones.</summary>
    private static int FindPorts()
    {
        int[] used = [.. IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(static listener => listener.Port)];
        while (true)
        {
            var first = Random.Shared.Next(6_100, 9_900);
            if (!used.Any(port => port >= first && port < first + PortCount))
            {
                return first;
            }
        }
    }
}
