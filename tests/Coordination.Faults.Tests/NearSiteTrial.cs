using Coordination.Faults.Tests.Load;
using Coordination.Faults.Tests.Members;
using Coordination.Faults.Tests.Rounds;
using Coordination.Linearizability.Locks;

namespace Coordination.Faults.Tests;

/// <summary>
/// Two members in each of two sites and a witness in a third one, with the default timeouts and three partitions. Each site is cut off in
/// turn, while it has all leaders and the holder of a lock. <c>docs/operations/members.md</c> has the command and the figures.
/// </summary>
public sealed class NearSiteTrial
{
    private const int LockClientCount = 4;

    private static readonly TimeSpan Steady = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Cut = TimeSpan.FromSeconds(15);

    private static ITestOutputHelper Output => TestContext.Current.TestOutputHelper!;

    [Fact(Explicit = true)]
    public async Task Either_site_can_be_cut_off_under_load()
    {
        var seed = TestSetting.Number("FAULT_SEED") ?? Random.Shared.Next(1_000_000);
        var roundTrip = TimeSpan.FromMilliseconds(TestSetting.Number("SITE_ROUND_TRIP") ?? 50);
        var random = new Random(seed);
        Output.WriteLine($"seed {seed}, {roundTrip.TotalMilliseconds} ms for a round trip between sites");
        await using var network = await SiteNetwork.Create(3, roundTrip);
        await using var cluster = await FaultyCluster.Start(
            new ClusterSettings { Members = 4, HasWitness = true, Network = network, ElectionTimeout = TimeSpan.FromSeconds(1) });
        var story = new ClusterStory(cluster);
        await story.CreatePartition(random);
        await cluster.Members[0].Calls.CreatePartition(LockClients.Prefix, replicas: 0);

        var locks = new LockClients(cluster, story.Clock);
        using var stop = new CancellationTokenSource();
        Task[] lockClients = [.. Enumerable.Range(0, LockClientCount).Select(number => locks.Run(number, stop.Token))];
        try
        {
            for (var round = 0; round < (TestSetting.Number("SITE_CUTS") ?? 4); round++)
            {
                await Play(story, locks, round, random);
            }
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(lockClients);
        }

        var verdict = LockJudge.Check(locks.Holds);
        RoundJudge.Demand("The locks", verdict);
        Output.WriteLine($"All histories are linearizable. The lock had one holder at a time: {verdict}");
    }

    private static async Task Play(ClusterStory story, LockClients locks, int round, Random random)
    {
        var target = story.Cluster.Members[round % 2];
        long cutAt = 0, healedAt = 0;
        var fault = new Fault($"cut-site-{(round % 2) + 1}", async scene =>
        {
            await Pace.Take(Steady);
            await locks.KeepIn(target.Site!).WaitAsync(FaultyCluster.RecoveryMax);
            await MoveLeaders(story.Cluster, target);
            await scene.AwaitWrites();
            cutAt = story.Clock.Now;
            target.Site!.IsCutOff = true;
            await Pace.Take(Cut);
            healedAt = story.Clock.Now;
        });
        Output.WriteLine($"{await story.Play(fault, PartitionChange.None, round + 1, random)}");

        var requests = story.LastRound!.History.Where(static request => request.Client < Round.Clients).ToList();
        var during = requests.Where(request => request.End > cutAt && request.Start < healedAt)
            .ToLookup(request => IsNear(request.Client));
        var writes = during[false].Where(request => request.Start > cutAt && request.Answer is { Result.IsChange: true });
        var firstWrites = KeySpace.All.Select(space => After(
            cutAt, $"a write of '{space.Prefix}'", writes.Where(write => space.Concerns(write.Request)).Select(static write => write.End)));
        var lockTaken = After(cutAt, "the lock", locks.Holds.Where(hold => !IsNear(hold.Owner)).Select(static hold => hold.AcquiredAt));
        Assert.DoesNotContain(
            during[true], request => request.Start > cutAt && request.End < healedAt && request.Answer is { Result.IsChange: true });
        Output.WriteLine($"  other site: writes after {string.Join(" and ", firstWrites)}, the lock after {lockTaken}");
        Output.WriteLine($"  failed requests: {Failed(during[false])} in the other site, {Failed(during[true])} in the cut one");
        Output.WriteLine($"  median write: {Median(requests.Where(request => request.End < cutAt))} before, {Median(writes)} during");

        bool IsNear(int client) => story.Cluster.FindMembersNear(client).Contains(target);

        string After(long begin, string what, IEnumerable<long> times)
        {
            var first = times.Where(time => time > begin).DefaultIfEmpty(long.MaxValue).Min();
            Assert.True(first < healedAt, $"The other site did not get {what} during the cut.\n{story.Cluster.DescribeOutput()}");
            return FormattableString.Invariant($"{TimeSpan.FromTicks(first - begin).TotalSeconds:F1} s");
        }
    }

    /// <summary>Makes a member the leader of all partitions, which is the worst case for the loss of its site.</summary>
    private static async Task MoveLeaders(FaultyCluster cluster, TestMember target) => await cluster.Insist(
        target, "lead all partitions",
        async calls =>
        {
            var id = (await calls.Status(MemberCalls.CallMax)).Header.MemberId;
            var others = (await calls.Partitions())
                .Where(partition => !partition.Replicas.Any(replica => replica.MemberId == id && replica.LeaderId == id)).ToList();
            await Task.WhenAll(others.Select(partition => calls.MoveLeader(partition.Id, id)));
            return others.Count;
        },
        static others => others == 0);

    private static string Failed(IEnumerable<StoreOperation> requests) =>
        $"{requests.Count(static request => request.Answer is null)} of {requests.Count()}";

    private static string Median(IEnumerable<StoreOperation> requests)
    {
        var writes = requests.Where(static request => request.Answer is { Result.IsChange: true });
        long[] times = [.. writes.Select(static write => write.End - write.Start).Order()];
        return $"{times[times.Length / 2] / TimeSpan.TicksPerMillisecond} ms";
    }
}
