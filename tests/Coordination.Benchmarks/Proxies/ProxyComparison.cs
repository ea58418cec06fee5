using System.Globalization;
using System.Net;
using Coordination.Benchmarks.Recipes;
using Coordination.Processes;

namespace Coordination.Benchmarks.Proxies;

/// <summary>
/// Runs one workload through every proxy in turn, several times, and writes a table of the medians. All proxies run during the whole
/// comparison; an idle proxy uses no noticeable processor time.
/// </summary>
internal sealed class ProxyComparison(ProxyPrograms programs, ProxyWorkload workload, TimeSpan time, int rounds)
{
    private const int Changes = 20;

    /// <summary>The time after which the runtime has compiled the hot code.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(15);

    public async Task RunAsync(CancellationToken cancellation)
    {
        var services = PlaceServices();
        await using var instances = Nginx.StartInstances(programs.Nginx, services.SelectMany(static service => service.Instances));
        await instances.UntilAnsweredAsync("/", cancellation);
        await using var nginx = Nginx.StartProxy(programs.Nginx, FreePort(), services);
        await using var haproxy = Haproxy.StartProxy(programs.Haproxy, FreePort(), services);
        await using var yarp = PlainYarp.StartProxy(FreePort(), services);
        await using var discovery =
            await DiscoveryProxy.StartAsync(programs.Proxy, programs.Coordinator, FreePort(), services, cancellation);
        Contender[] proxies = [nginx, haproxy, yarp, discovery.Contender];
        string[] paths = [.. services.Select(service => $"/{service.Name}{workload.Path}")];
        foreach (var proxy in proxies)
        {
            await Console.Error.WriteLineAsync($"{workload.Name}: {proxy.Name}");
            await proxy.UntilAnsweredAsync(paths[^1], cancellation);
            await WrkRun.OfAsync(programs.Wrk, proxy, paths, workload.Connections, WarmUp, cancellation);
        }

        var runs = proxies.ToDictionary(static proxy => proxy, static _ => new List<WrkRun>());
        for (var round = 0; round < rounds; round++)
        {
            foreach (var proxy in proxies)
            {
                runs[proxy].Add(await WrkRun.OfAsync(programs.Wrk, proxy, paths, workload.Connections, time, cancellation));
            }
        }

        Write(runs, runs[yarp]);
        if (services.Length > 1)
        {
            await MeasureChangesAsync(discovery, services[0].Instances[0], cancellation);
        }
    }

    private static IPEndPoint FreePort() => new(IPAddress.Loopback, ReservedPorts.Next());

    /// <summary>
    /// Assigns a unique address and port to every instance, from a part of the loopback network that no other program uses.
    /// </summary>
    private ProxiedService[] PlaceServices() =>
    [
        .. Enumerable.Range(0, workload.Services).Select(service => new ProxiedService(
            string.Create(CultureInfo.InvariantCulture, $"service-{service:0000}"),
            [
                .. Enumerable.Range(1, workload.InstancesOfEach)
                    .Select(number => new IPEndPoint(new IPAddress([127, 1, 1, (byte)number]), 9000 + service)),
            ])),
    ];

    /// <summary>Measures the time from a registration until requests reach the new service.</summary>
    private static async Task MeasureChangesAsync(DiscoveryProxy discovery, IPEndPoint instance, CancellationToken cancellation)
    {
        List<TimeSpan> durations = [];
        for (var change = 0; change < Changes; change++)
        {
            var name = string.Create(CultureInfo.InvariantCulture, $"new-{change}");
            await discovery.RegisterAsync(name, 0, instance, cancellation);
            durations.Add(await discovery.Contender.UntilAnsweredAsync($"/{name}/", cancellation));
        }

        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"\nFrom the answer to a registration to the first answer of the new service: {RecipeFigure.Percentile(durations, 0.5):0} ms, "
            + $"at most {RecipeFigure.Percentile(durations, 1):0} ms of {Changes}."));
    }

    private void Write(IReadOnlyDictionary<Contender, List<WrkRun>> runs, List<WrkRun> reference)
    {
        Console.WriteLine($"\n{workload.Name}\n");
        Console.WriteLine("| Proxy | Requests/s | of YARP's | p50 | p99 | of YARP's | Processor time a request | Memory |");
        Console.WriteLine("|---|--:|--:|--:|--:|--:|--:|--:|");
        foreach (var (proxy, own) in runs)
        {
            var perSecond = Median(own, static run => run.PerSecond);
            var percentile99 = Median(own, static run => run.Percentile99);
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {proxy.Name} | {perSecond:#,0} | {perSecond / Median(reference, static run => run.PerSecond):0.00} "
                + $"| {Median(own, static run => run.Median):#,0} µs | {percentile99:#,0} µs "
                + $"| {percentile99 / Median(reference, static run => run.Percentile99):0.00} "
                + $"| {Median(own, static run => run.CpuMicroseconds):0.0} µs "
                + $"| {Median(own, static run => run.ResidentBytes) / (1 << 20):0} MiB |"));
        }
    }

    private static double Median(IEnumerable<WrkRun> runs, Func<WrkRun, double> figure)
    {
        double[] sorted = [.. runs.Select(figure).Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }
}
