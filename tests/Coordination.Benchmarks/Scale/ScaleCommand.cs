using System.Globalization;
using Coordination.Benchmarks.Load.Options;
using Coordination.Benchmarks.Load.Servers;
using Coordination.Benchmarks.Partitions;

namespace Coordination.Benchmarks.Scale;

/// <summary>
/// The "scale" command: compares nine members with three, when each has a fixed share of a core. The three have one partition. The nine
/// have the layout of <c>partitions divide</c>: one partition for each three members, and no writes in partition 0.
/// </summary>
internal static class ScaleCommand
{
    private const int Few = 3;
    private const int Many = 9;
    private const int Partitions = Many / Few;
    private const int WarmUpSeconds = 4;
    private const double DefaultShare = 0.15;

    /// <summary>The keys begin with three different digits, one for each partition.</summary>
    private static readonly LoadOptions Load = new()
    {
        Clients = 600,
        Connections = 18,
        KeySpace = Partitions * 10_000,
        WarmUpSeconds = 4,
        Seconds = 8,
    };

    public static async Task<int> RunAsync(string[] arguments)
    {
        var share = DefaultShare;
        if (arguments.Length == 0 || arguments.Skip(2).Except(ScaleWorkloads.Names).Any()
            || (arguments.Length > 1 && !(double.TryParse(arguments[1], CultureInfo.InvariantCulture, out share) && share >= 0.01)))
        {
            await Console.Error.WriteLineAsync(
                $"usage: scale COORDINATOR [CORES-OF-A-MEMBER [{string.Join(" | ", ScaleWorkloads.Names)}]...]   (as root)");
            return 2;
        }

        var names = arguments.Length > 2 ? arguments[2..] : ScaleWorkloads.Names;
        return await Interruption.RunAsync(async cancellation =>
        {
            var program = Path.GetFullPath(arguments[0]);
            Console.WriteLine("| Workload | Three members | Time for one | Cores | Nine members | Time for one | Cores | Ratio |");
            Console.WriteLine("|---|--:|--:|--:|--:|--:|--:|--:|");
            foreach (var name in names)
            {
                var few = await MeasureAsync(program, Few, share, name, cancellation);
                var many = await MeasureAsync(program, Many, share, name, cancellation);
                Console.WriteLine(FormattableString.Invariant(
                    $"| {name} | {Format(few)} | {Format(many)} | {many.PerSecond / few.PerSecond:0.00} |"));
            }
        });
    }

    private static string Format(ScaleFigure figure) =>
        FormattableString.Invariant($"{figure.PerSecond:#,0}/s | {figure.ServerMicroseconds:0} µs | {figure.Cores:0.00}");

    private static async Task<ScaleFigure> MeasureAsync(
        string program, int members, double share, string workload, CancellationToken cancellation)
    {
        using var cluster = LaunchedCluster.Launch("coordinator", program, members, cancellation);

        // One after another, so that the cluster places each partition on the three members that have none yet.
        for (var digit = 0; members == Many && digit < Partitions; digit++)
        {
            await PartitionSetup.CreateAsync(cluster, [FormattableString.Invariant($"/bench/0000{digit}")], cancellation);
        }

        // A new process first has to get its memory from the kernel. With the limit, that would take most of the run.
        await new ScaleWorkloads(cluster, Load with { WarmUpSeconds = 0, Seconds = WarmUpSeconds }, cancellation).RunAsync(workload);
        List<ProcessorShare> shares = [];
        try
        {
            foreach (var pid in cluster.Pids)
            {
                shares.Add(new ProcessorShare(pid, share));
            }

            return await new ScaleWorkloads(cluster, Load, cancellation).RunAsync(workload);
        }
        finally
        {
            shares.ForEach(static limit => limit.Dispose());
        }
    }
}
