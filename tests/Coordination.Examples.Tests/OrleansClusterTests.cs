using System.Net.NetworkInformation;

namespace Coordination.Examples.Tests;

public sealed class OrleansClusterTests(ITestOutputHelper output)
{
    private const int PortCount = 59;
    private const int SilosMax = 19;

    /// <summary>The show ends a stuck step itself, and prints the logs of its processes. Two cores need ten minutes for it.</summary>
    private static readonly TimeSpan ShowMax = TimeSpan.FromMinutes(20);

    [Fact]
    public async Task The_short_show_passes_with_tls_users_and_kubernetes_hosting()
    {
        var printed = await RunInKubernetesAsync("--size=4", "--short=true");

        Assert.Contains("started them at new addresses. Silos: 6 7 8. Voters: 6 7 8.", printed, StringComparison.Ordinal);
        Assert.Contains("Pods with Orleans' labels: bank-06 bank-07 bank-08.", printed, StringComparison.Ordinal);
    }

    /// <summary>Seven silos need both cores, so the release gate runs it alone.</summary>
    [Fact(Explicit = true)]
    [Trait("Tier", "Long")]
    public async Task The_whole_show_passes_with_tls_users_and_kubernetes_hosting()
    {
        var printed = await RunInKubernetesAsync();

        Assert.Contains("Replaced all silos, one after another. Silos: 10 11 12 13 14 15 16.", printed, StringComparison.Ordinal);
        Assert.Contains("started them at new addresses. Silos: 17 18 19. Voters: 17 18 19.", printed, StringComparison.Ordinal);
        Assert.Contains("Pods with Orleans' labels: bank-17 bank-18 bank-19.", printed, StringComparison.Ordinal);
    }

    /// <summary>The show as the README starts it. It takes both cores for minutes.</summary>
    [Fact(Explicit = true)]
    [Trait("Tier", "Long")]
    public async Task The_smallest_show_loses_no_deposit_and_no_lock_has_two_holders() => Assert.Contains(
        "Replaced all silos, one after another. Silos: 7 8 9 10.", await RunAsync("--size=4"), StringComparison.Ordinal);

    [Fact]
    [Trait("Tier", "Long")]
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

    /// <summary>Runs the show with TLS, users and Kubernetes hosting, and checks its sums.</summary>
    private async Task<string> RunInKubernetesAsync(params string[] arguments)
    {
        using var authority = new TestCertificateAuthority("ca");

        // On the loopback interface, connections to the pods' addresses come from 127.0.0.1.
        authority.IssueServer("bank", ["bank", "127.0.0.1", .. Enumerable.Range(1, SilosMax).Select(static silo => $"127.0.1.{silo}")]);
        await using var api = await KubernetesApiServer.StartAsync(TestContext.Current.CancellationToken);

        return await RunAsync(
            [$"--certificates={authority.Folder}", "--password=for tests", $"--kubeconfig={api.Kubeconfig}", .. arguments]);
    }

    private async Task<string> RunAsync(params string[] arguments)
    {
        var printed = await ExampleProgram.RunWell("OrleansCluster", ShowMax, [$"--port={FindPorts()}", .. arguments]);

        output.WriteLine(printed);
        Assert.Matches(@"Deposits: [1-9]\d* acknowledged, \d+ stored, 0 lost\.", printed);
        Assert.Matches(@"Locks: [1-9]\d* held, 0 with two holders\.", printed);
        return printed;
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
