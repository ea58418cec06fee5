using System.Text.Json.Nodes;
using Coordination.Recipes.Tests.Servers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Recipes.Tests.Shards;

public sealed class ShardTimelineTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public Task Failing_work_is_recorded_with_its_shard() => RunUntilAsync(
        "errors", "failed: shard 0: IOException: No space.", new() { Shards = 1 }, static (_, _) => throw new IOException("No space."));

    /// <summary>The margin is so long that the next renewal comes too late, as in an outage.</summary>
    [Fact]
    public Task A_shard_that_stops_before_its_lease_ends_has_expired() => RunUntilAsync(
        "0", "expired: its lease was not renewed",
        new() { Shards = 1, TimeToLive = TimeSpan.FromSeconds(15), StopMargin = TimeSpan.FromSeconds(11) },
        static (_, token) => new TaskCompletionSource().Task.WaitAsync(token));

    private async Task RunUntilAsync(
        string timeline, string ending, ShardedServiceSettings settings, Func<Shard, CancellationToken, Task> work)
    {
        var (server, name) = (servers[ServerKind.Coordinator].Url, $"timeline-{timeline}");
        await using var client = new CoordinationClient(server);
        using var service = new ShardedService(client.Root, name, settings, work, NullLogger.Instance);
        using var http = new HttpClient();
        await service.StartAsync(Cancelled);

        await Eventually.Returns(ReadEndingsAsync, endings => endings.Contains(ending));

        await service.StopAsync(Cancelled);

        async Task<string[]> ReadEndingsAsync()
        {
            var page = await http.GetStringAsync(new Uri($"{server}/v1/timeline?name=elections/{name}/.shards/{timeline}"), Cancelled);
            return [.. (JsonNode.Parse(page)!["entries"]?.AsArray() ?? []).Select(static entry => $"{entry!["description"]}")];
        }
    }
}
