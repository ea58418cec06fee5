using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using Coordination.Benchmarks.Load.Reporting;
using Coordination.Benchmarks.Load.Servers;
using Coordination.Client;

namespace Coordination.Benchmarks.Locks;

/// <summary>The "timelines" command: fills the timelines of three members beyond their size, and times queries.</summary>
internal static class TimelinesCommand
{
    /// <summary>Registrations are never summarized. Half of them have one service, and each other one has its own.</summary>
    private const int Registrations = 80_000;
    private const int Batch = 100;
    private const int Runs = 21;

    public static Task<int> RunAsync(string coordinator) => Interruption.RunAsync(async cancellation =>
    {
        using var cluster = LaunchedCluster.Launch("timelines", Path.GetFullPath(coordinator), LockServers.Members, cancellation);
        await FillAsync($"{cluster.Endpoints[0]}", cancellation);
        using var http = new HttpClient { BaseAddress = new Uri($"http://{cluster.Endpoints[0]}/v1/") };
        var full = JsonNode.Parse(await http.GetStringAsync(new Uri("timeline?name=services/full", UriKind.Relative), cancellation))!;
        var oldest = (string?)full["gaps"]?[0]?["end"] ?? throw new Load.LoadException("the timelines have dropped nothing");
        Console.WriteLine($"{MachineDescription.Read()}\n\n| Query | Response in kB | p50 in ms | Longest of {Runs} |\n|---|--:|--:|--:|");
        foreach (var query in new[]
        {
            "timeline?name=services/full&limit=1000", $"timeline?name=services/full&to={oldest}", "timelines?limit=1000",
            "timelines?min_abnormal=1000000",
        })
        {
            List<(double Milliseconds, int Bytes)> runs = [];
            while (runs.Count < Runs)
            {
                var began = Stopwatch.GetTimestamp();
                var response = await http.GetByteArrayAsync(new Uri(query, UriKind.Relative), cancellation);
                runs.Add((Stopwatch.GetElapsedTime(began).TotalMilliseconds, response.Length));
            }

            runs.Sort();
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {query} | {runs[0].Bytes / 1000} | {runs[Runs / 2].Milliseconds:0} | {runs[^1].Milliseconds:0} |"));
        }
    });

    private static async Task FillAsync(string endpoint, CancellationToken cancellation)
    {
        await using var client = new CoordinationClient(endpoint);
        foreach (var batch in Enumerable.Range(0, Registrations).Chunk(Batch))
        {
            var keys = Array.ConvertAll(batch, static i => i % 2 == 0 ? $"services/full/{i}" : $"services/single-{i}/a");
            await client.KeyValues.When().Then([.. keys.Select(static key => Operation.Put(key, """{"address":"10.0.0.9"}"""))])
                .CommitAsync(cancellation);
            await client.KeyValues.When().Then([.. keys.Select(static key => Operation.Delete(key))]).CommitAsync(cancellation);
        }
    }
}
