using System.Globalization;
using System.Text.RegularExpressions;
using Coordination.Benchmarks.Load.Reporting;
using Coordination.Processes;

namespace Coordination.Benchmarks.Silos;

/// <summary>
/// The "silos" command: compares the stores of an Orleans cluster in one run, the coordinator and the embedded store with Redis and its
/// providers.
/// </summary>
internal static class SilosCommand
{
    private const int SecondsDefault = 8;

    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        var seconds = SecondsDefault;
        if (arguments.Count is 0 or > 3
            || (arguments.Count > 1 && (!int.TryParse(arguments[1], CultureInfo.InvariantCulture, out seconds) || seconds < 1)))
        {
            await Console.Error.WriteLineAsync(
                "usage: silos COORDINATOR [SECONDS [STORES]]   (the published program; 8 seconds unless given; a regular expression)");
            return 2;
        }

        return await Interruption.RunAsync(async cancellation =>
        {
            var redis = await DebianPackage.Require("redis-server", command: "redis-server", cancellation);
            List<(string Name, SiloFigures Figures)> measured = [];
            var names = new Regex(arguments.ElementAtOrDefault(2) ?? string.Empty);
            foreach (var store in SiloStore.All(redis, Path.GetFullPath(arguments[0])).Where(store => names.IsMatch(store.Name)))
            {
                await Console.Error.WriteLineAsync($"measuring {store.Name}", CancellationToken.None);
                await using var cluster = await SiloCluster.StartAsync(store, cancellation);
                measured.Add((store.Name, await SiloFigures.MeasureAsync(cluster, TimeSpan.FromSeconds(seconds), cancellation)));
            }

            Write(measured);
        });
    }

    private static void Write(List<(string Name, SiloFigures Figures)> measured)
    {
        Console.WriteLine(MachineDescription.Read());
        Console.WriteLine();
        Console.WriteLine($"| | {string.Join(" | ", measured.Select(static one => one.Name))} |");
        Console.WriteLine($"|---|{string.Concat(Enumerable.Repeat("--:|", measured.Count))}");
        WriteRow("call that writes a state, median", static figures => Milliseconds(figures.Median));
        WriteRow("the same, 99th percentile", static figures => Milliseconds(figures.Slowest));
        WriteRow("call that writes nothing, median", static figures => Milliseconds(figures.Read));
        WriteRow("writes per second, 32 callers", static figures => figures.PerSecond.ToString("N0", CultureInfo.InvariantCulture));
        if (measured.Find(static one => one.Name == SiloStore.Reference).Figures is { } redis)
        {
            WriteRow(
                "the same, against Redis that syncs",
                figures => FormattableString.Invariant($"{figures.PerSecond / redis.PerSecond:0.00}"));
        }

        WriteRow(
            "failed calls in a rolling restart",
            static figures => FormattableString.Invariant($"{figures.Restart.Failed:N0} of {figures.Restart.Calls:N0}"));
        WriteRow(
            "all grains respond after a silo is killed",
            static figures => FormattableString.Invariant($"{figures.Recovered.TotalSeconds:0.0} s"));
        WriteRow("failed calls until then", static figures => figures.Failed.ToString("N0", CultureInfo.InvariantCulture));

        void WriteRow(string name, Func<SiloFigures, string> format) =>
            Console.WriteLine($"| {name} | {string.Join(" | ", measured.Select(one => format(one.Figures)))} |");
    }

    private static string Milliseconds(TimeSpan time) => FormattableString.Invariant($"{time.TotalMilliseconds:0.00} ms");
}
