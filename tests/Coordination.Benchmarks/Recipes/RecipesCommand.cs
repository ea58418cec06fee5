using System.Globalization;
using Coordination.Benchmarks.Load.Reporting;
using Coordination.Benchmarks.Load.Servers;

namespace Coordination.Benchmarks.Recipes;

/// <summary>
/// The "recipes" command: measures a three-member cluster of etcd or the coordinator through the client library. It covers locks,
/// registrations, heartbeats, and the time until clients notice that an instance has failed.
/// </summary>
internal static class RecipesCommand
{
    private const int SecondsDefault = 15;
    private const int InstancesDefault = 10_000;

    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        var seconds = SecondsDefault;
        var instances = InstancesDefault;
        if (arguments.Count is 0 or > 3
            || (arguments.Count > 1 && (!int.TryParse(arguments[1], CultureInfo.InvariantCulture, out seconds) || seconds < 1))
            || (arguments.Count > 2 && (!int.TryParse(arguments[2], CultureInfo.InvariantCulture, out instances) || instances < 1)))
        {
            await Console.Error.WriteLineAsync(
                "usage: recipes COORDINATOR [SECONDS [INSTANCES]]   (the published program; 15 seconds and 10000 instances unless given)");
            return 2;
        }

        return await Interruption.RunAsync(async cancellation =>
        {
            (string Name, string Program)[] servers =
                [("etcd", EtcdProgram.Locate("etcd")), ("coordinator", Path.GetFullPath(arguments[0]))];
            List<IReadOnlyList<RecipeFigure>> measured = [];
            foreach (var (name, program) in servers)
            {
                await Console.Error.WriteLineAsync($"measuring {name}", CancellationToken.None);
                measured.Add(await MeasureAsync(name, program, TimeSpan.FromSeconds(seconds), instances, cancellation));
            }

            Write(measured[0], measured[1]);
        });
    }

    private static async Task<IReadOnlyList<RecipeFigure>> MeasureAsync(
        string name, string program, TimeSpan measured, int instances, CancellationToken cancellation)
    {
        await using var cluster = RecipeCluster.Start(name, program, cancellation);
        var locks = await LockFigures.MeasureAsync(cluster, measured, cancellation);
        var departures = await new DepartureFigures(cluster, cancellation).MeasureAsync();
        var heartbeats = await new HeartbeatFigures(cluster, instances, cancellation).MeasureAsync();
        return [.. locks, .. departures, .. heartbeats];
    }

    private static void Write(IReadOnlyList<RecipeFigure> reference, IReadOnlyList<RecipeFigure> compared)
    {
        Console.WriteLine(MachineDescription.Read());
        Console.WriteLine();
        Console.WriteLine("| | Unit | etcd | coordinator | ratio |");
        Console.WriteLine("|---|---|--:|--:|--:|");
        foreach (var (one, other) in reference.Zip(compared))
        {
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {one.Name} | {one.Unit} | {one.Format()} | {other.Format()} | {other.Value / one.Value:0.00} |"));
        }
    }
}
