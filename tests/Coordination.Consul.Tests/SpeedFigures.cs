using System.Diagnostics;

namespace Coordination.Consul.Tests;

/// <summary>Measures the figures in docs/consul.md. Name a natively compiled server in COORDINATOR_EXECUTABLE.</summary>
public sealed class SpeedFigures
{
    private const int Queries = 1_000;
    private const int Services = 10_000;
    private const int BatchSize = 10;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    [Fact(Explicit = true)]
    public async Task Blocking_queries_and_heartbeats()
    {
        await using var cluster = await ConsulCluster.StartAsync(size: 3);
        var agents = cluster.Agents;
        await MeasureAsync(cluster, "idle", RestAsync);

        var index = (await agents[0].GetAsync("health/service/waited")).Index;
        Task<Answer>[] waiting =
            [.. Enumerable.Range(0, Queries).Select(number => agents[0].GetAsync($"health/service/waited-{number}?index={index}"))];
        await MeasureAsync(cluster, "while the queries arrive", RestAsync);
        await MeasureAsync(cluster, $"{Queries} blocking queries at the first member", RestAsync);
        await agents[1].PutAsync("agent/service/register", """{"Name":"waited-0"}""");
        await waiting[0];

        var watch = Stopwatch.StartNew();
        await Parallel.ForAsync(0, Services, new ParallelOptions { MaxDegreeOfParallelism = 64 }, async (number, _) =>
            await agents[number % 3].PutAsync(
                "agent/service/register", $$$"""{"Name":"s-{{{number}}}","Check":{"TTL":"60s","Status":"passing"}}"""));
        Write($"{Services} registrations: {watch.Elapsed.TotalSeconds:0.0} s");
        await BeatAsync(agents);
        await MeasureAsync(cluster, $"{Services} heartbeats in {Period.TotalSeconds} s", () => BeatAsync(agents));
        watch.Restart();
        await agents[0].GetAsync("catalog/services");
        Write($"catalog/services: {watch.ElapsedMilliseconds} ms");

        Assert.Equal("[]", (await agents[0].GetAsync("health/state/critical")).Text);
        Assert.Equal(Queries - 1, waiting.Count(static query => !query.IsCompleted));
    }

    /// <summary>The time of a measurement without requests.</summary>
    private static async Task RestAsync()
    {
        using var timer = new PeriodicTimer(Period / 2);
        await timer.WaitForNextTickAsync(Cancelled);
    }

    /// <summary>Sends one heartbeat for each service, spread over the period and the members.</summary>
    private static async Task BeatAsync(IReadOnlyList<Agent> agents)
    {
        using var timer = new PeriodicTimer(Period / (Services / BatchSize));
        List<Task> beats = [];
        foreach (var batch in Enumerable.Range(0, Services).Chunk(BatchSize))
        {
            await timer.WaitForNextTickAsync(Cancelled);
            beats.AddRange(batch.Select(number => agents[number % 3].PutAsync($"agent/check/pass/service:s-{number}")));
        }

        await Task.WhenAll(beats);
    }

    private static async Task MeasureAsync(ConsulCluster cluster, string name, Func<Task> load)
    {
        var (before, watch) = (GetTimes(), Stopwatch.StartNew());
        await load();
        var shares = GetTimes().Zip(before, (after, start) => $"{(after - start) / watch.Elapsed * 100:0.0}");
        Write($"{name}: {string.Join(", ", shares)} % of a core in {watch.Elapsed.TotalSeconds:0.0} s");

        TimeSpan[] GetTimes() =>
        [
            .. Enumerable.Range(0, cluster.Servers.Size).Select(member =>
            {
                using var process = Process.GetProcessById(cluster.Servers[member].FindId()!.Value);
                return process.TotalProcessorTime;
            }),
        ];
    }

    private static void Write(string line) => TestContext.Current.TestOutputHelper!.WriteLine(line);
}
