using System.Globalization;
using Coordination.Benchmarks.Load.Servers;

namespace Coordination.Benchmarks.Outage;

/// <summary>
/// The "outage" command: kills and freezes the leaders of three-member clusters at default timeouts, and measures how long writes through
/// the remaining members fail. etcd and the coordinator are measured in turn.
/// </summary>
internal static class OutageCommand
{
    private const int Nodes = 3;

    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        if (OutageOptions.Parse(arguments) is not { } options)
        {
            await Console.Error.WriteLineAsync(OutageOptions.Usage);
            return 2;
        }

        return await Interruption.RunAsync(cancellation => MeasureAsync(options, cancellation));
    }

    private static async Task MeasureAsync(OutageOptions options, CancellationToken cancellation)
    {
        List<(string Name, string Program)> servers = [("coordinator", options.Coordinator)];
        if (options.ComparesEtcd)
        {
            servers.Insert(0, ("etcd", EtcdProgram.Locate("etcd")));
        }

        Console.WriteLine("| Leader | Server | Rounds | Outage, best | Median | p90 | p99 | Worst | Failed puts a round |");
        Console.WriteLine("|---|---|--:|--:|--:|--:|--:|--:|--:|");
        foreach (var fault in options.Faults)
        {
            foreach (var (name, program) in servers)
            {
                List<Outage> outages = [];
                using var cluster = LaunchedCluster.Launch(name, program, Nodes, cancellation);
                using var busy = new BusyProcessors(options.BusyProcesses);
                var measured = new OutageRounds(cluster, busy, cancellation);
                for (var round = 1; round <= options.Rounds; round++)
                {
                    var seen = await measured.RunAsync(fault);
                    outages.AddRange(seen);
                    var lasted = string.Join(" and ", seen.Select(static outage => $"{outage.Longest.TotalMilliseconds:0} ms"));
                    await Console.Error.WriteLineAsync($"{fault} {name} {round}: {lasted}", CancellationToken.None);
                }

                Write(fault, name, options.Rounds, outages);
            }
        }
    }

    private static void Write(OutageFault fault, string name, int rounds, List<Outage> outages)
    {
        double[] sorted = [.. outages.Select(static outage => outage.Longest.TotalMilliseconds).Order()];
        var failures = outages.Average(static outage => (double)outage.Failures);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"| {fault} | {name} | {rounds} | {sorted[0]:0} ms | {Percentile(50):0} ms | {Percentile(90):0} ms | {Percentile(99):0} ms "
            + $"| {sorted[^1]:0} ms | {failures:0.0} |"));

        double Percentile(int percent) => sorted[Math.Min(sorted.Length - 1, sorted.Length * percent / 100)];
    }
}
