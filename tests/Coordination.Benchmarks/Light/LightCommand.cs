using System.Globalization;
using Coordination.Benchmarks.Load.Measuring;
using Coordination.Benchmarks.Load.Options;
using Coordination.Benchmarks.Load.Reporting;
using Coordination.Benchmarks.Load.Servers;
using Coordination.Benchmarks.Load.Workloads;
using Coordination.Benchmarks.Partitions;

namespace Coordination.Benchmarks.Light;

/// <summary>
/// The "light" command: measures etcd and the coordinator as most clusters use them, just started, and with little or nothing to do.
/// </summary>
internal static class LightCommand
{
    private const int Nodes = 3;
    private const int SecondsDefault = 60;
    private const int TurnSeconds = 10;

    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        var seconds = SecondsDefault;
        if (arguments.Count is not (1 or 2)
            || (arguments.Count > 1 && (!int.TryParse(arguments[1], CultureInfo.InvariantCulture, out seconds) || seconds < 1)))
        {
            await Console.Error.WriteLineAsync(
                "usage: light COORDINATOR [SECONDS]   (the published program; 60 seconds of light load unless given)");
            return 2;
        }

        return await Interruption.RunAsync(async cancellation =>
        {
            LightServer[] servers =
            [
                new("etcd", EtcdProgram.Locate("etcd")),
                new("coordinator", Path.GetFullPath(arguments[0])),
            ];
            await Console.Error.WriteLineAsync("measuring a single node of each server at rest", CancellationToken.None);
            await MeasureSingleNodesAsync(servers, cancellation);
            foreach (var server in servers)
            {
                await Console.Error.WriteLineAsync($"measuring puts to {server.Name}", CancellationToken.None);
                MeasurePuts(server, cancellation);
            }

            await Console.Error.WriteLineAsync(
                $"measuring an API server's load, {seconds} seconds for each server", CancellationToken.None);
            await MeasureApiServerLoadAsync(servers, seconds, cancellation);
            Write(servers[0].Figures, servers[1].Figures);
        });
    }

    /// <summary>The servers are at rest at the same time, because the speed of a machine can change within a minute.</summary>
    private static async Task MeasureSingleNodesAsync(LightServer[] servers, CancellationToken cancellation)
    {
        List<LaunchedCluster> singles = [];
        try
        {
            foreach (var server in servers)
            {
                var single = server.Launch(nodes: 1, cancellation);
                singles.Add(single);
                server.Add("start of a single node: processor time until it serves", "s", ProcessUsage.Read(single.Pids).CpuSeconds);
            }

            var figures = await Task.WhenAll(singles.Select(single => IdleFigures.MeasureAsync(single, cancellation)));
            foreach ((var server, var idle) in servers.Zip(figures))
            {
                server.Add("a single node at rest: private memory", "MiB", MebibytesOf(idle.PrivateBytes));
                server.Add("the same: processor time each second", "ms", idle.CpuMilliseconds);
            }
        }
        finally
        {
            singles.ForEach(static single => single.Dispose());
        }
    }

    private static void MeasurePuts(LightServer server, CancellationToken cancellation)
    {
        using var cluster = server.Launch(Nodes, cancellation);
        var options = new LoadOptions { WarmUpSeconds = 2, Seconds = 10 };
        var put = WorkloadList.All.First(static workload => workload.Name == "put");
        var puts = put.Run(new RunningTarget(cluster.Endpoints, cluster.Pids), options, cancellation);
        server.Add("three nodes: puts a second after 2 to 12 seconds of load", "/s", puts[Measure.OperationsPerSecond]);
        server.Add("the same: private memory of all nodes", "MiB", MebibytesOf(ProcessUsage.Read(cluster.Pids).PrivateBytes));
    }

    /// <summary>
    /// The servers run side by side and get the load in turns, for the same reason. The processor time of a server that waits for its turn
    /// does not count.
    /// </summary>
    private static async Task MeasureApiServerLoadAsync(LightServer[] servers, int seconds, CancellationToken cancellation)
    {
        List<LoadedCluster> loaded = [];
        try
        {
            foreach (var server in servers)
            {
                loaded.Add(new LoadedCluster(server.Launch(Nodes, cancellation)));
            }

            for (var passed = 0; passed < seconds; passed += TurnSeconds)
            {
                foreach (var cluster in loaded)
                {
                    await cluster.RunAsync(Math.Min(TurnSeconds, seconds - passed), cancellation);
                }
            }

            var load = string.Create(CultureInfo.InvariantCulture, $"three nodes, {seconds} seconds of an API server's load");
            foreach ((var server, var cluster) in servers.Zip(loaded))
            {
                server.Add($"{load}: processor time with the start", "s", cluster.CpuSeconds);
                server.Add("the same: private memory of a node", "MiB", MebibytesOf(cluster.PrivateBytes) / Nodes);
            }
        }
        finally
        {
            loaded.ForEach(static cluster => cluster.Dispose());
        }
    }

    private static double MebibytesOf(double bytes) => bytes / (1 << 20);

    private static void Write(IReadOnlyList<LightFigure> etcd, IReadOnlyList<LightFigure> coordinator)
    {
        Console.WriteLine(MachineDescription.Read());
        Console.WriteLine();
        Console.WriteLine("| | Unit | etcd | coordinator | Ratio |");
        Console.WriteLine("|---|---|--:|--:|--:|");
        foreach ((var reference, var compared) in etcd.Zip(coordinator))
        {
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {reference.Name} | {reference.Unit} | {reference.Value:#,0.##} | {compared.Value:#,0.##} "
                + $"| {compared.Value / reference.Value:0.00} |"));
        }
    }
}
