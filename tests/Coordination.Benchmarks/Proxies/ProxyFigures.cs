using System.Globalization;
using Coordination.Benchmarks.Load.Measuring;

namespace Coordination.Benchmarks.Proxies;

/// <summary>The measurements of one proxy with one workload.</summary>
/// <param name="name">The name of the proxy.</param>
/// <param name="start">The time from its start to its first answer.</param>
/// <param name="bytesAtRest">Its memory after that answer.</param>
internal sealed class ProxyFigures(string name, TimeSpan start, double bytesAtRest)
{
    private const double MiB = 1 << 20;

    private readonly List<(LoadRun Load, double Microseconds, double Bytes, double Allocated)> _runs = [];
    private readonly List<double> _wakeUps = [];

    private string Name => name;

    private double PerSecond => Median(_runs.Select(static run => run.Load.PerSecond));

    /// <summary>Writes a table of the medians, with the ratios to the proxies that the targets name.</summary>
    public static void Write(string title, IReadOnlyList<ProxyFigures> proxies)
    {
        double PerSecondOf(string peer) => proxies.FirstOrDefault(proxy => proxy.Name == peer)?.PerSecond ?? double.NaN;

        Console.WriteLine($"\n**{title}**\n");
        Console.WriteLine(
            "| Proxy | Requests/s | to Traefik | to YARP | p50 | p99 | CPU per request | Allocated per request, B "
            + "| Wake-ups per request | Memory at rest, loaded | Start |");
        Console.WriteLine("|---|--:|--:|--:|--:|--:|--:|--:|--:|--:|--:|");
        foreach (var proxy in proxies)
        {
            Console.WriteLine(proxy.Format(PerSecondOf("traefik"), PerSecondOf("yarp")));
        }
    }

    public void Add(LoadRun run, ProcessUsage before, ProcessUsage after, double allocatedBytes) => _runs.Add(
        (run, (after.CpuSeconds - before.CpuSeconds) * 1_000_000 / run.Requests, after.PrivateBytes, allocatedBytes / run.Requests));

    public void AddWakeUps(double perRequest) => _wakeUps.Add(perRequest);

    private static string IfKnown(double figure, string format) =>
        double.IsNaN(figure) ? "" : figure.ToString(format, CultureInfo.InvariantCulture);

    private static double Median(IEnumerable<double> figures)
    {
        double[] sorted = [.. figures.Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }

    private string Format(double ofTraefik, double ofYarp) => string.Create(
        CultureInfo.InvariantCulture,
        $"| {name} | {PerSecond:#,0} | {IfKnown(PerSecond / ofTraefik, "0.00")} | {IfKnown(PerSecond / ofYarp, "0.00")} "
        + $"| {Median(_runs.Select(static run => run.Load.Median)):#,0} µs "
        + $"| {Median(_runs.Select(static run => run.Load.Percentile99)):#,0} µs "
        + $"| {Median(_runs.Select(static run => run.Microseconds)):0.0} µs "
        + $"| {IfKnown(Median(_runs.Select(static run => run.Allocated)), "#,0")} | {Median(_wakeUps):0.00} "
        + $"| {bytesAtRest / MiB:0}, {Median(_runs.Select(static run => run.Bytes)) / MiB:0} MiB | {start.TotalSeconds:0.00} s |");
}
