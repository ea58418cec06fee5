using System.Diagnostics;
using System.Globalization;
using Coordination.Benchmarks.Load.Measuring;
using Coordination.Benchmarks.Load.Reporting;
using Coordination.Benchmarks.Load.Servers;
using Coordination.Benchmarks.Recipes;
using Coordination.Client;

namespace Coordination.Benchmarks.WebConsole;

/// <summary>
/// The "console" command: opens each page of the web console in a browser, with a large store, and then measures the node with many
/// viewers.
/// </summary>
internal static class ConsoleCommand
{
    private const int KeysDefault = 1_000_000;
    private const int Instances = 10_000;
    private const int Times = 5;

    /// <summary>The number of measurements with one and with many viewers in turn. The first ones fill caches of the node.</summary>
    private const int Rounds = 3;

    private static readonly int[] Viewers = [1, 100];

    private static readonly TimeSpan Watched = TimeSpan.FromSeconds(20);

    /// <summary>The pages, each with a text that it shows when its data are there.</summary>
    private static readonly (string Path, string Text)[] Pages =
    [
        ("", "Writes per second"), ("services", "service-07"), ("services/service-00", "instance-00002"), ("proxy", "instance-00001"),
        ("map", "Wider lines"),
        ("locks", "waits, number 1"), ("elections", "leads"), ("queues", "queue-07"), ("queues/queue-07", "Dead letters"),
        ("config", "document-07"), ("config/document-07", "in force"), ("keys", "data/"), ("keys?prefix=data/", "0007/"),
        ("keys?prefix=data/0007/", "0007007"), ("key?name=data/0007/0007007", "Changed at revision"), ("events", "busy/"),
        ("events?prefix=data/", "created"), ("events?prefix=services/", "created"), ("leases", "Time to live"),
        ("partitions", "all others"), ("users", "Every client can read"),
    ];

    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        var keys = KeysDefault;
        if (arguments.Count is not (1 or 2)
            || (arguments.Count > 1 && (!int.TryParse(arguments[1], CultureInfo.InvariantCulture, out keys) || keys < 10_000)))
        {
            await Console.Error.WriteLineAsync("usage: console COORDINATOR [KEYS]   (the published program; 1000000 keys unless given)");
            return 2;
        }

        return await Interruption.RunAsync(async cancellation =>
        {
            using var cluster = LaunchedCluster.Launch("coordinator", Path.GetFullPath(arguments[0]), nodes: 1, cancellation);
            var server = new Uri($"http://{cluster.Endpoints[0]}");
            var start = Stopwatch.GetTimestamp();
            await using (var client = new CoordinationClient(server.ToString()))
            {
                await new ConsoleStore(client, cancellation).FillAsync(keys, Instances);
            }

            await Console.Error.WriteLineAsync(string.Create(
                CultureInfo.InvariantCulture, $"filled the store in {Stopwatch.GetElapsedTime(start).TotalSeconds:0} s"),
                CancellationToken.None);
            cluster.Settle(cancellation);
            Console.WriteLine(MachineDescription.Read());
            Console.WriteLine();
            var pages = await OpenAsync(server, cancellation);
            await WatchAsync(cluster, server, pages, cancellation);
        });
    }

    private static async Task<IReadOnlyList<OpenedPage>> OpenAsync(Uri server, CancellationToken cancellation)
    {
        await using var browser = await ConsoleBrowser.StartAsync(server, cancellation);
        List<OpenedPage> pages = [];
        Console.WriteLine("| Page | Opens within, median | Longest | Requests |");
        Console.WriteLine("|---|--:|--:|--:|");
        foreach ((var path, var text) in Pages)
        {
            var page = await browser.OpenAsync(path, text, Times);
            pages.Add(page);
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| `/ui/{path}` | {RecipeFigure.Percentile(page.Durations, 0.5):#,0} ms "
                + $"| {RecipeFigure.Percentile(page.Durations, 1):#,0} ms | {page.Requests.Count} |"));
            cancellation.ThrowIfCancellationRequested();
        }

        return pages;
    }

    private static async Task WatchAsync(
        LaunchedCluster cluster, Uri server, IReadOnlyList<OpenedPage> pages, CancellationToken cancellation)
    {
        Console.WriteLine();
        Console.WriteLine("| Viewers | Memory, mean | Most | Processor time a second | A page's requests, median | 99th percentile |");
        Console.WriteLine("|--:|--:|--:|--:|--:|--:|");
        foreach (var viewers in Enumerable.Repeat(Viewers, Rounds).SelectMany(static counts => counts))
        {
            using var watching = new ConsoleViewers(server, pages);
            var before = ProcessUsage.Read(cluster.Pids).CpuSeconds;
            var opened = watching.WatchAsync(viewers, Watched, cancellation);
            var memory = await SampleAsync(cluster, opened);
            var used = ProcessUsage.Read(cluster.Pids).CpuSeconds - before;
            var durations = await opened;
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {viewers} | {memory.Average() / (1 << 20):#,0} MiB | {memory.Max() >> 20:#,0} MiB "
                + $"| {used / Watched.TotalSeconds:0.00} s | {RecipeFigure.Percentile(durations, 0.5):#,0} ms "
                + $"| {RecipeFigure.Percentile(durations, 0.99):#,0} ms |"));
        }
    }

    private static async Task<long[]> SampleAsync(LaunchedCluster cluster, Task until)
    {
        List<long> samples = [];
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        while (!until.IsCompleted && await timer.WaitForNextTickAsync())
        {
            samples.Add(ProcessUsage.Read(cluster.Pids).PrivateBytes);
        }

        return [.. samples];
    }
}
