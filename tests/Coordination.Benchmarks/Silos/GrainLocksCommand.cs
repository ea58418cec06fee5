using System.Diagnostics;
using System.Globalization;
using Coordination.Benchmarks.Load.Reporting;
using Coordination.Client;
using Coordination.OrleansClients;
using Coordination.Processes;
using Coordination.Recipes;

namespace Coordination.Benchmarks.Silos;

/// <summary>The "grains" command: compares a lock through the grains of three members with the same lock through gRPC.</summary>
internal static class GrainLocksCommand
{
    private const int Callers = 32;

    /// <summary>The clients take turns, so that a change of the machine's speed affects both.</summary>
    private const int Rounds = 6;

    /// <summary>The rounds in which the processes compile optimized code.</summary>
    private const int WarmUpRounds = 6;

    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(1);

    public static Task<int> RunAsync(string coordinator) => Interruption.RunAsync(async cancellation =>
    {
        await using var cluster = new ServerCluster(new ServerCommand(Path.GetFullPath(coordinator)), size: 3);
        await cluster.StartAll(cancellation);
        Uri[] urls = [.. cluster.Urls.Select(static url => new Uri(url))];
        await using var orleans = await OrleansClient.Start(urls);
        var options = new CoordinationClientOptions();
        Array.ForEach(urls, options.Endpoints.Add);
        await using var grpc = new CoordinationClient(options);

        Console.WriteLine(MachineDescription.Read());
        Console.WriteLine();
        Console.WriteLine("| lock and release, median | gRPC | grains | ratio |");
        Console.WriteLine("|---|--:|--:|--:|");
        await CompareAsync(grpc, orleans.Client, Callers, WarmUpRounds, cancellation);
        await CompareAsync(grpc, orleans.Client, 1, WarmUpRounds, cancellation);
        Write("one caller", await CompareAsync(grpc, orleans.Client, 1, Rounds, cancellation));
        Write($"{Callers} callers, different names", await CompareAsync(grpc, orleans.Client, Callers, Rounds, cancellation));
    });

    private static void Write(string name, (double Grpc, double Grains) times) => Console.WriteLine(string.Create(
        CultureInfo.InvariantCulture, $"| {name} | {times.Grpc:0.00} ms | {times.Grains:0.00} ms | {times.Grains / times.Grpc:0.00} |"));

    /// <summary>Returns the median times in milliseconds.</summary>
    private static async Task<(double Grpc, double Grains)> CompareAsync(
        CoordinationClient grpc, CoordinationClient grains, int callers, int rounds, CancellationToken cancellation)
    {
        List<double> ofGrpc = [], ofGrains = [];
        for (var round = 0; round < rounds; round++)
        {
            ofGrpc.AddRange(await RunTurnAsync(grpc));
            ofGrains.AddRange(await RunTurnAsync(grains));
        }

        return (ofGrpc.Order().ElementAt(ofGrpc.Count / 2), ofGrains.Order().ElementAt(ofGrains.Count / 2));

        async Task<IEnumerable<double>> RunTurnAsync(CoordinationClient client) =>
            (await Task.WhenAll(Enumerable.Range(0, callers).Select(caller => RepeatAsync(client, caller, cancellation))))
            .SelectMany(static times => times);
    }

    private static async Task<List<double>> RepeatAsync(CoordinationClient client, int caller, CancellationToken cancellation)
    {
        var mutex = new DistributedMutex(client.Root, $"locks/{caller}");
        List<double> times = [];
        for (var started = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(started) < Turn;)
        {
            var begun = Stopwatch.GetTimestamp();
            await (await mutex.AcquireAsync(cancellation)).DisposeAsync();
            times.Add(Stopwatch.GetElapsedTime(begun).TotalMilliseconds);
        }

        return times;
    }
}
