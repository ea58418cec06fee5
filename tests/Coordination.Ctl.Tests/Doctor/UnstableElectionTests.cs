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
}
