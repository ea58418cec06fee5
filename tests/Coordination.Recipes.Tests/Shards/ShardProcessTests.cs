using System.Diagnostics;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Shards;

/// <summary>256 shards on eight processes and three members.</summary>
[Trait("Tier", "System")]
[Collection(nameof(ShardProcessTests)), CollectionDefinition(nameof(ShardProcessTests), DisableParallelization = true)]
public sealed class ShardProcessTests : IDisposable
{
    private static readonly TimeSpan SpreadMax = TimeSpan.FromSeconds(5);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();
    private readonly List<ShardProgram> _all = [];
    private readonly List<ShardProgram> _live = [];

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _all.ForEach(static program => program.Dispose());
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Shards_spread_evenly_and_move_only_as_needed_through_joins_stops_and_crashes()
    {
        await using var cluster = await ServerCluster.Start(ServerKind.Coordinator, size: 3, Cancelled);
        await using var client = cluster.Connect();
        var programs = await Prepare(cluster, 8);
        await Change(client, "eight starts", moves: ShardProgram.Shards, () => programs.ForEach(Join));

        await TimeLimit.ExpectWithin(SpreadMax, async () =>
        {
            var next = (await Prepare(cluster, 1))[0];
            var stop = await Change(client, "a stop", moves: 32, () => Remove().StopHost());
            var join = await Change(client, "a join", moves: 32, () => Join(next));
            return stop > join ? stop : join;
        });

        // The crash takes a TTL, so the other replicas must also keep their leases through the restart.
        await cluster.KillAndRestartAll(Cancelled);
        await Change(client, "a crash", moves: 32, () => Remove().Kill());

        Assert.Empty(_all.SelectMany(static program => program.Errors));
    }

    private static async Task<bool> HasNoWaiter(CoordinationClient client)
    {
        var keys = new ShardKeys("elections/outbox");
        var range = await client.KeyValues.GetRangeAsync(KeyRange.Prefix(keys.Prefix), cancellationToken: Cancelled);
        return keys.Read(range.KeyValues).Candidates.All(static queue => queue.Count() == 1);
    }

    private async Task<List<ShardProgram>> Prepare(ServerCluster cluster, int count)
    {
        List<ShardProgram> programs = [.. Enumerable.Range(0, count).Select(_ => new ShardProgram(_folder.FullName, cluster.Urls))];
        _all.AddRange(programs);
        await Task.WhenAll(programs.Select(static program => program.Ready.Task)).WaitAsync(Cancelled);
        return programs;
    }

    private void Join(ShardProgram program)
    {
        _live.Add(program);
        program.StartHost();
    }

    private ShardProgram Remove()
    {
        var oldest = _live[0];
        _live.RemoveAt(0);
        return oldest;
    }

    /// <summary>Returns the time until the shards are even again, and checks how many of them have a new token.</summary>
    private async Task<TimeSpan> Change(CoordinationClient client, string what, int moves, Action change)
    {
        var before = ReadTokens();
        var time = Stopwatch.StartNew();
        change();
        await Eventually.Holds(
            async () => IsEven() && await HasNoWaiter(client) && IsEven(),
            () => string.Join(", ", _live.Select(static program => program.Owned.Count)));
        time.Stop();

        TestContext.Current.TestOutputHelper!.WriteLine($"Even {time.Elapsed.TotalSeconds:F2} s after {what}.");
        var after = ReadTokens();
        Assert.All(before, shard => Assert.True(after[shard.Key].Single() >= shard.Single()));
        Assert.Equal(moves, after.Count(shard => !before[shard.Key].Contains(shard.Single())));
        return time.Elapsed;
    }

    private bool IsEven()
    {
        var counts = _live.ConvertAll(static program => program.Owned.Count);
        return counts.Max() - counts.Min() <= 1 && counts.Sum() == ShardProgram.Shards && ReadTokens().Count == ShardProgram.Shards;
    }

    private ILookup<int, long> ReadTokens() =>
        _live.SelectMany(static program => program.Owned.ToArray()).ToLookup(static shard => shard.Key, static shard => shard.Value);
}
