using Coordination.Faults.Tests.Members;

namespace Coordination.Faults.Tests.Rounds;

/// <summary>
/// A cluster that the tests of a class share, one after another, because starting three processes takes longer than most faults. After a
/// failed test, the next one gets a new cluster.
/// </summary>
public sealed class SharedCluster : IAsyncDisposable
{
    private readonly ClusterSettings _settings;
    private ClusterStory? _story;
    private int _rounds;

    public SharedCluster()
        : this(members: 3)
    {
    }

    internal SharedCluster(int members, bool usesGrains = false) =>
        _settings = new ClusterSettings { Members = members, SnapshotCount = 100, SnapshotCatchUpEntries = 20, UsesGrains = usesGrains };

    /// <summary>Applies a fault to the cluster and returns the figures of the round. Throws if a check fails.</summary>
    public async Task<RoundReport> Play(string fault, PartitionChange change)
    {
        var seed = TestSetting.Number("FAULT_SEED") ?? Random.Shared.Next(1_000_000);
        var output = TestContext.Current.TestOutputHelper!;
        output.WriteLine($"seed {seed}");
        var story = _story ?? await Start(seed);
        _story = null;
        try
        {
            var report = await story.Play(FaultCatalog.Find(fault), change, ++_rounds, new Random(seed));
            _story = story;
            output.WriteLine($"{report}");
            return report;
        }
        finally
        {
            if (_story is null)
            {
                await story.Cluster.DisposeAsync();
            }
        }
    }

    private async Task<ClusterStory> Start(int seed)
    {
        ClusterStory story = new(await FaultyCluster.Start(_settings));
        await story.CreatePartition(new Random(seed));
        return story;
    }

    public async ValueTask DisposeAsync()
    {
        if (_story is not null)
        {
            await _story.Cluster.DisposeAsync();
        }
    }
}
