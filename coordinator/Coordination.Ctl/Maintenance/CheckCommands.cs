using System.Globalization;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;

namespace Coordination.Ctl.Maintenance;

/// <summary>The commands <c>check ...</c>. Their limits are those of etcdctl.</summary>
internal static class CheckCommands
{
    private const double SlowestMaxSeconds = 0.5;
    private const double DeviationMaxSeconds = 0.1;
    private const double ThroughputMin = 0.9;
    private const int ScaleClients = 50;
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(60);

    public static readonly Command Command = new("check", "commands for checking properties of the etcd cluster")
    {
        Commands =
        [
            new Command("datascale", "Check the memory usage of holding data on a given server endpoint", CheckScaleAsync)
            {
                Flags = Flags("/etcdctl-check-datascale/"),
            },
            new Command("perf", "Check the performance of the etcd cluster", CheckPerformanceAsync)
            {
                Flags = Flags("/etcdctl-check-perf/"),
            },
        ],
    };

    private static Flag[] Flags(string prefix) =>
    [
        Flag.Switch("auto-compact", "Compact storage with last revision after test is finished."),
        Flag.Switch("auto-defrag", "Defragment storage after test is finished."),
        Flag.Text("load", "The workload: s(small), m(medium), l(large), xl(xLarge)", "s"),
        Flag.Text("prefix", "The prefix for writing the check's keys.", prefix),
    ];

    private static async Task<int> CheckPerformanceAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed;
        var model = LoadModel.Find(parsed.Text("load"));
        var writer = new LoadWriter(invocation.Connection, parsed.Text("prefix"));
        await writer.CheckEmptyAsync();
        await writer.RunAsync(model.Clients, int.MaxValue, model.WritesPerSecond, Duration);
        await writer.CleanUpAsync(parsed.Is("auto-compact"), parsed.Is("auto-defrag"));

        var throughput = Math.Round(writer.Seconds.Count / Duration.TotalSeconds);
        var slowest = writer.Seconds.Max();
        var mean = writer.Seconds.Average();
        var deviation = Math.Sqrt(writer.Seconds.Average(seconds => (seconds - mean) * (seconds - mean)));
        var isPassed = Show(
            throughput >= model.WritesPerSecond * ThroughputMin, $"Throughput is {throughput} writes/s",
            $"Throughput too low: {throughput} writes/s");
        isPassed &= Show(
            slowest <= SlowestMaxSeconds, $"Slowest request took {slowest:0.000000}s",
            $"Slowest request took too long: {slowest:0.000000}s");
        isPassed &= Show(deviation <= DeviationMaxSeconds, $"Stddev is {deviation:0.000000}s", $"Stddev too high: {deviation:0.000000}s");
        Console.WriteLine(isPassed ? "PASS" : "FAIL");
        return isPassed ? ExitCode.Success : ExitCode.Error;
    }

    private static async Task<int> CheckScaleAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed;
        var model = LoadModel.Find(parsed.Text("load"));
        var writer = new LoadWriter(invocation.Connection, parsed.Text("prefix"));
        await writer.CheckEmptyAsync();
        Console.WriteLine(
            $"Start data scale check for work load [{model.Keys} key-value pairs, 1024 bytes per key-value, {ScaleClients} concurrent "
            + "clients].");
        var before = await FindMemoryAsync(invocation.Connection);
        await writer.RunAsync(ScaleClients, model.Keys, null, TimeSpan.MaxValue);
        var after = await FindMemoryAsync(invocation.Connection);
        await writer.CleanUpAsync(parsed.Is("auto-compact"), parsed.Is("auto-defrag"));
        if (after is null || before is null)
        {
            Console.WriteLine("FAIL: Could not read process_resident_memory_bytes before and after the put operations.");
            return ExitCode.Error;
        }

        var megabytes = Math.Max(0, after.Value - before.Value) / (1 << 20);
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"PASS: Approximate system memory used : {megabytes:0.00} MB."));
        return ExitCode.Success;
    }

    private static async Task<double?> FindMemoryAsync(Connection connection) =>
        (await ServerMetrics.ReadAsync(connection.Servers[0].Calls.Address, connection)).Metrics?.Find("process_resident_memory_bytes");

    private static bool Show(bool isPassed, FormattableString success, FormattableString failure)
    {
        Console.WriteLine(isPassed ? $"PASS: {FormattableString.Invariant(success)}" : $"FAIL: {FormattableString.Invariant(failure)}");
        return isPassed;
    }
}
