using Coordination.Faults.Tests.Members;
using Coordination.Faults.Tests.Rounds;
using Grpc.Core;

namespace Coordination.Faults.Tests;

/// <summary>
/// Adds, replaces and removes members while clients work. FAULT_SEED repeats the random choices of an earlier run, but not the exact timing
/// of the processes.
/// </summary>
public sealed class MemberChangeTests
{
    [Fact]
    public Task Cluster_grows_from_one_member_to_three() =>
        Play(members: 3, founders: 1, scene => new MemberTour(scene, withKills: true).GrowTo(3));

    [Theory, InlineData(false, Traits = ["Tier", "Long"]), InlineData(true)]
    public Task Member_is_replaced(bool withKills) =>
        Play(members: 3, founders: 3, scene => new MemberTour(scene, withKills).Replace(scene.Shuffled()[0]));

    [Fact]
    [Trait("Tier", "Long")]
    public Task Cluster_shrinks_from_five_members_to_three() =>
        Play(members: 5, founders: 5, scene => new MemberTour(scene, withKills: false).ShrinkTo(3));

    /// <summary>The partition needs each member that leaves for its majority.</summary>
    [Fact]
    [Trait("Tier", "Long")]
    public Task Cluster_with_a_partition_shrinks_from_three_members_to_one() => Play(
        members: 3, founders: 3, scene => new MemberTour(scene, withKills: false).ShrinkTo(1), hasPartition: true);

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_member_behind_a_cut_link_does_not_remove_a_voter_that_the_majority_needs()
    {
        await using var cluster = await FaultyCluster.Start(new ClusterSettings { Members = 5 });
        var leader = await cluster.FindLeader();
        var followers = cluster.Members.Where(member => member != leader).ToArray();
        var (asked, needed) = (followers[0], followers[1]);
        var id = (await asked.Calls.ListMembers()).Single(member => member.Name == needed.Name).ID;
        await Task.WhenAll(followers[2].Kill(), followers[3].Kill());
        cluster.Links[asked.Number, needed.Number].Cut();
        cluster.Links[needed.Number, asked.Number].Cut();

        // The first attempts can fail for other reasons, while the members notice the faults.
        for (var refusals = 0; refusals < 3;)
        {
            var failure = await Assert.ThrowsAsync<RpcException>(() => asked.Calls.RemoveMember(id));
            refusals += failure.Status.Detail == "etcdserver: unhealthy cluster" ? 1 : 0;
            Assert.True(needed.IsRunning, cluster.DescribeOutput());
        }

        await cluster.AwaitServing([leader, asked]);
    }

    /// <summary>Takes minutes.</summary>
    [Theory(Explicit = true), InlineData(false), InlineData(true)]
    public async Task Cluster_grows_to_five_members_replaces_its_first_ones_and_shrinks(bool withKills)
    {
        await Play(members: 5, founders: 1, async scene =>
        {
            MemberTour tour = new(scene, withKills);
            await tour.GrowTo(3);
            await tour.GrowTo(5);
            foreach (var first in scene.Cluster.Members.Take(3))
            {
                await tour.Replace(first);
            }

            await tour.ShrinkTo(3);
        });
    }

    private static async Task Play(int members, int founders, Func<FaultScene, Task> change, bool hasPartition = false)
    {
        var seed = TestSetting.Number("FAULT_SEED") ?? Random.Shared.Next(1_000_000);
        var output = TestContext.Current.TestOutputHelper!;
        output.WriteLine($"seed {seed}");
        await using var cluster = await FaultyCluster.Start(
            new ClusterSettings { Members = members, Founders = founders, SnapshotCount = 1000, SnapshotCatchUpEntries = 200 });

        var story = new ClusterStory(cluster);
        var random = new Random(seed);
        if (hasPartition)
        {
            await story.CreatePartition(random);
        }

        var report = await story.Play(new Fault("members", change), PartitionChange.None, 1, random);

        output.WriteLine($"{report}");
    }
}
