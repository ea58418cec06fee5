using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Members;
using Coordination.Silo.Partitions;

namespace Coordination.Partitioning.Tests.Members;

/// <summary>
/// Each letter is the report of one member, from member 1 on: L leads, C is current, B is behind, E is the empty target of a move, O is a
/// leader of an old term, and a dash is silent. The group has three voters.
/// </summary>
public sealed class GroupReportsTests
{
    private const ulong Committed = 50;

    [Theory]
    [InlineData("LCC", false, true)]
    [InlineData("-LC", false, true)]
    [InlineData("LCB", false, false)]
    [InlineData("CL-", false, false)]
    [InlineData("-OC", false, false)]
    [InlineData("LCC", true, true)]
    [InlineData("LBC", true, false)]
    [InlineData("-BL", true, false)]
    [InlineData("--BEE", false, false)]
    [InlineData("LC-EE", false, false)]
    [InlineData("-LCE", false, true)]
    public void A_group_can_do_without_a_member_only_if_a_majority_of_its_real_voters_is_current(
        string reports, bool isThirdWitness, bool canDoWithoutFirst) =>
        Assert.Equal(canDoWithoutFirst, Parse(reports, isThirdWitness).CanDoWithout(removed: 1, Committed));

    [Theory]
    [InlineData("-CB", false, true)]
    [InlineData("--C", false, false)]
    [InlineData("-BL", true, false)]
    [InlineData("-LC", true, true)]
    [InlineData("--CEE", false, false)]
    [InlineData("--LEE", false, false)]
    [InlineData("-CLEE", false, true)]
    public void Empty_targets_of_moves_give_a_lost_partition_no_majority(string reports, bool isThirdWitness, bool hasMajority) =>
        Assert.Equal(hasMajority, Parse(reports, isThirdWitness).HasMajority());

    private static GroupReports Parse(string letters, bool isThirdWitness)
    {
        var entry = new PartitionEntry { Id = 1, Prefix = [1], Stage = PartitionStage.Serving, Replicas = [1, 2, 3] };
        entry = isThirdWitness ? entry with { Replicas = [1, 2], Witness = 3 } : entry;
        for (var target = 4UL; target <= (ulong)letters.Length; target++)
        {
            entry = entry.WithReplica(removed: target - 3, added: target);
        }

        return new GroupReports(
            entry,
            letters.Index().Where(static one => one.Item != '-').ToDictionary(
                static one => (ulong)one.Index + 1,
                static one => new ReplicaReport(
                    Term: one.Item == 'O' ? 1UL : 2, Leader: one.Item is 'L' or 'O' ? (ulong)one.Index + 1 : 0, AppliedIndex: 0,
                    CommittedIndex: one.Item is 'B' or 'E' ? 0 : Committed, IsLearner: false)
                {
                    VoterCount = one.Item == 'E' ? 0 : 3,
                }));
    }
}
