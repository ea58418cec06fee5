using System.Globalization;
using Coordination.Faults.Tests.Members;
using Coordination.Linearizability.Store;

namespace Coordination.Faults.Tests.Rounds;

/// <summary>
/// Runs rounds of faults that are drawn from a seed, with a new cluster after every few rounds. The first violation ends the run.
/// </summary>
public sealed class FaultRun(int seed, int rounds, IReadOnlyList<Fault> faults, Action<string> report)
{
    private const int RoundsOfCluster = 10;

    // The average number of rounds between changes of the partitions.
    private const int ChangeOnceIn = 3;

    // On average, one in this number of clusters has one member more than its partitions have replicas.
    private const int LargeOnceIn = 3;

    private static readonly int[] ElectionMilliseconds = [250, 500, 1000];
    private static readonly int[] SnapshotCounts = [100, 1000, 10_000];

    private readonly Random _chance = new(seed);
    private readonly List<RoundReport> _reports = [];

    /// <summary>Runs all rounds. Reports one line for each round, and the totals at the end.</summary>
    public async Task Run()
    {
        for (var first = 0; first < rounds; first += RoundsOfCluster)
        {
            await RunOnOneCluster(first, Math.Min(first + RoundsOfCluster, rounds));
        }

        foreach (var kind in _reports.GroupBy(round => round.Fault).OrderBy(kind => kind.Key, StringComparer.Ordinal))
        {
            report(FormattableString.Invariant($"{kind.Key,-22} rounds {kind.Count(),3} ") + Totals([.. kind]));
        }

        report(FormattableString.Invariant($"FAULTS ok seed={seed} rounds={rounds} ") + Totals(_reports));
    }

    private async Task RunOnOneCluster(int first, int end)
    {
        var random = Next();
        var snapshotCount = SnapshotCounts[random.Next(SnapshotCounts.Length)];
        await using var cluster = await FaultyCluster.Start(new ClusterSettings
        {
            Members = random.Next(LargeOnceIn) == 0 ? 4 : 3,
            ElectionTimeout = TimeSpan.FromMilliseconds(ElectionMilliseconds[random.Next(ElectionMilliseconds.Length)]),
            SnapshotCount = snapshotCount,
            SnapshotCatchUpEntries = snapshotCount / 5,
        });
        ClusterStory story = new(cluster);
        if (random.Next(2) == 0)
        {
            await story.CreatePartition(random);
        }

        for (var number = first; number < end; number++)
        {
            await RunRound(story, number);
        }
    }

    private async Task RunRound(ClusterStory story, int number)
    {
        var random = Next();
        var fault = faults[random.Next(faults.Count)];
        var change = (story.Partitions.Created is null, random.Next(ChangeOnceIn) == 0) switch
        {
            (true, true) => PartitionChange.Move,
            (false, true) => random.Next(2) == 0 ? PartitionChange.Drop : PartitionChange.Join,
            (false, false) when story.Cluster.HasRoomToMove => PartitionChange.Relocate,
            _ => PartitionChange.None,
        };
        try
        {
            if (random.Next(2) == 0 && story.Partitions.Default.State.Revision > StoreState.Fresh.Revision)
            {
                await Compact(story.Cluster.Members[random.Next(story.Cluster.Members.Count)], story.Partitions.Default.State.Revision);
            }

            var played = await story.Play(fault, change, number, random);
            _reports.Add(played);
            report(FormattableString.Invariant($"round {number + 1,3} seed {seed} {played}"));
        }
        catch (Exception error)
        {
            throw new InvalidOperationException(
                FormattableString.Invariant($"Seed {seed}, round {number + 1} of {rounds}, {fault}, change {change}: {error.Message}"),
                error);
        }
    }

    private static async Task Compact(TestMember member, long revision)
    {
        try
        {
            await member.Calls.Compact(revision);
        }
        catch (RpcException error) when (error.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
        {
            // The leader can change on a busy machine, even without a fault. The compaction may then happen later or not at all, and both
            // are allowed.
        }
    }

    /// <summary>Creates a separate generator for a round, so that the values that one round draws do not affect the next round.</summary>
    private Random Next() => new(_chance.Next());

    private static string Totals(IReadOnlyCollection<RoundReport> played) => string.Create(
        CultureInfo.InvariantCulture,
        $"acknowledged {played.Sum(round => round.Acknowledged)} unknown {played.Sum(round => round.Unknown)} "
        + $"revisions {played.Sum(round => round.Revisions)} leases {played.Sum(round => round.Leases)} "
        + $"replicas moved {played.Sum(round => round.ReplicasMoved)} "
        + $"outage up to {played.Max(round => round.Outage.TotalSeconds):F2} s, on average "
        + $"{played.Average(round => round.Outage.TotalSeconds):F2} s; {played.Sum(round => round.Duration.TotalSeconds):F0} s");
}
