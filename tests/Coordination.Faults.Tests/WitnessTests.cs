using Coordination.Faults.Tests.Members;
using Coordination.Faults.Tests.Rounds;

namespace Coordination.Faults.Tests;

/// <summary>Kills each of the two members with data while clients work. The third process is a witness.</summary>
public sealed class WitnessTests
{
    [Fact]
    public async Task Either_of_two_members_can_fail_while_clients_write()
    {
        var seed = TestSetting.Number("FAULT_SEED") ?? Random.Shared.Next(1_000_000);
        var output = TestContext.Current.TestOutputHelper!;
        output.WriteLine($"seed {seed}");
        await using var cluster = await FaultyCluster.Start(
            new ClusterSettings { Members = 2, HasWitness = true, SnapshotCount = 100, SnapshotCatchUpEntries = 20 });

        var report = await new ClusterStory(cluster).Play(new Fault("kill-in-turn", KillInTurn), PartitionChange.None, 1, new Random(seed));

        output.WriteLine($"{report}");
    }

    /// <summary>
    /// The second member to fail is the only one with the latest writes. The first one gets them from the witness.
    /// </summary>
    private static async Task KillInTurn(FaultScene scene)
    {
        var first = await scene.Leader();
        var second = scene.Cluster.Members.Single(member => member != first);
        await first.Kill();
        await scene.AwaitWrites();
        await second.Kill();
        first.Start();
        await scene.AwaitWrites();
        second.Start();
        await scene.Cluster.AwaitServing([second]);
        await first.Kill();
        await scene.AwaitWrites();
    }
}
