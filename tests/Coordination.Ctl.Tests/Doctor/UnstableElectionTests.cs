using Coordination.Formats;

namespace Coordination.Ctl.Tests.Doctor;

public sealed class UnstableElectionTests
{
    [Theory]
    [InlineData(157, 157, "LeaderFails", "The leader's work of elections/a failed 157 times in 10 minutes. Last ending: failed: No.")]
    [InlineData(4, 2, "LeaderChangesOften", "elections/a lost its leader 4 times in 10 minutes. Last ending: failed: No.")]
    public void Failing_work_and_other_losses_are_different_warnings(long abnormal, long failed, string problem, string summary)
    {
        var state = new WorkloadState { UnstableElections = [new("elections/a", abnormal, failed, "failed: No.")] };

        var finding = Assert.Single(WorkloadRules.Run(state, DateTimeOffset.UnixEpoch));

        Assert.Equal((false, problem, summary), (finding.IsCritical, $"{finding.Problem}", finding.Summary));
    }

    [Fact]
    public void A_sharded_service_has_one_warning_for_its_owners_and_one_for_its_work()
    {
        UnstableElection[] elections =
        [
            .. Enumerable.Range(0, 32).Select(static shard => new UnstableElection($"elections/a/.shards/{shard}", 3, 0, "crashed")),
            new("elections/a/.shards/errors", 4, 4, "failed: shard 7: No."),
        ];

        Assert.Equal(
            [
                "elections/a/.shards/0 lost its leader 3 times in 10 minutes, and so did 31 more of the service's shards. "
                + "Last ending: crashed",
                "The shards of elections/a failed at least 4 times in 10 minutes. Last ending: failed: shard 7: No.",
            ],
            UnstableElection.ToFindings(elections).Select(static finding => finding.Summary));
    }
}
