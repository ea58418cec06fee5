using System.Globalization;
using Coordination.Benchmarks.Load.Reporting;
using Coordination.Benchmarks.Recipes;
using Coordination.ProxyScenarios;
using Coordination.ServiceDiscovery;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Benchmarks.Proxies;

/// <summary>
/// The "bad-instance" command: one of five instances fails for a minute, and stays registered. All callers send to the same instances at
/// the same time, so they meet the same fault and the same noise.
/// </summary>
internal static class BadInstanceCommand
{
    private const int Instances = 5;
    private const int PerSecond = 100;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Healthy = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Faulty = TimeSpan.FromMinutes(1);

    public static async Task<int> RunAsync(string proxy, string coordinator, string[] names)
    {
        var all = Enum.GetValues<InstanceFault>()[1..];
        var faults = Array.FindAll(all, fault => names.Length == 0 || names.Contains($"{fault}", StringComparer.OrdinalIgnoreCase));
        if (faults.Length < names.Length)
        {
            await Console.Error.WriteLineAsync($"usage: bad-instance PROXY COORDINATOR [{string.Join('|', all)}]...");
            return 2;
        }

        return await Interruption.RunAsync(async cancellation =>
        {
            var options = ProxiesOptions.Find([proxy, coordinator, "--peers", "nginx,haproxy,traefik"])!;
            var programs = await ProxyPrograms.FindAsync(options, cancellation);
            Console.WriteLine(MachineDescription.Read());
            foreach (var fault in faults)
            {
                var instances = await Task.WhenAll(
                    Enumerable.Range(0, Instances).Select(static one => FaultyInstance.StartAsync($"{one}")));
                await CompareAsync(programs, instances, fault, cancellation);
                await Task.WhenAll(instances.Select(static instance => instance.DisposeAsync().AsTask()));
            }
        });
    }

    private static async Task CompareAsync(
        ProxyPrograms programs, FaultyInstance[] instances, InstanceFault fault, CancellationToken cancellation)
    {
        var plain = new ProxiedService("defaults", [.. instances.Select(static instance => instance.EndPoint)]);
        ProxiedService[] both = [plain, plain with { Name = "tuned", IsTuned = true }];
        await using var nginx = Nginx.StartProxy(programs.Nginx, Port(), both);
        await using var haproxy = Haproxy.StartProxy(programs.Haproxy!, Port(), both);
        await using var traefik = Traefik.StartProxy(programs.Traefik!, Port(), both);
        await using var own = await DiscoveryProxy.StartAsync(programs.Proxy, programs.Coordinator, Port(), [plain], cancellation);
        await using var application = new ServiceCollection().AddSingleton<IConfiguration>(new ConfigurationBuilder().Build())
            .AddSingleton(own.Client).AddLogging().AddCoordinationServiceDiscovery()
            .ConfigureHttpClientDefaults(static http => http.AddServiceDiscovery()).BuildServiceProvider();
        using var direct = new HttpClient();
        List<(string Name, HttpClient Client, Uri Url)> callers =
            [("HttpClient, defaults", application.GetRequiredService<HttpClient>(), new Uri($"http://{plain.Name}/"))];
        foreach (var proxy in new[] { own.Contender, nginx, haproxy, traefik })
        {
            foreach (var service in proxy == own.Contender ? [plain] : both)
            {
                await proxy.UntilAnsweredAsync($"/{service.Name}/", cancellation);
                callers.Add(($"{proxy.Name}, {service.Name}", direct, new Uri(proxy.Url, $"/{service.Name}/")));
            }
        }

        await LoadAsync(WarmUp);
        var before = await LoadAsync(Healthy);
        instances[0].Fail(fault);
        var during = await LoadAsync(Faulty);
        Console.WriteLine($"\n**{fault}**\n\n| Caller | Failed | p99 before, ms | p99 during, ms | Ratio |\n|---|--:|--:|--:|--:|");
        foreach (var (caller, healthy, faulty) in callers.Zip(before, during))
        {
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {caller.Name} | {100.0 * faulty.Count(static one => one.Body is null) / faulty.Length:0.00}% "
                + $"| {P99(healthy):0} | {P99(faulty):0} | {P99(faulty) / P99(healthy):0.0} |"));
        }

        Task<(string? Body, TimeSpan Latency)[][]> LoadAsync(TimeSpan time) =>
            Task.WhenAll(callers.Select(caller => FixedRateLoad.RunAsync(caller.Client, caller.Url, PerSecond, time, cancellation)));
    }

    private static ProxyPort Port() => new(Certificate: null, IsGrpc: false);

    private static double P99((string? Body, TimeSpan Latency)[] results) =>
        RecipeFigure.Percentile([.. results.Select(static one => one.Latency)], 0.99);
}
