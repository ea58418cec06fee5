using Coordination.Partitioning.Changes;

namespace Coordination.Partitioning.Tests.Changes;

public sealed class MajorityNeedsTests
{
    /// <summary>Member 1 is removed. The members are digits.</summary>
    [Theory]
    [InlineData("123", "123", "", true)]
    [InlineData("123", "12", "", false)]
    [InlineData("123", "123", "3", false)]
    [InlineData("1234", "123", "", true)]
    [InlineData("12345", "1234", "4", false)]
    public void A_removal_waits_until_the_remaining_voters_have_a_working_majority(
        string voters, string responding, string broken, bool isPossible)
    {
        static HashSet<ulong> Members(string digits) => [.. digits.Select(static digit => (ulong)(digit - '0'))];

        Assert.Equal(
            isPossible,
            MajorityNeeds.CanDoWithout(Members(voters), removed: 1, Members(responding), members => [.. members.Except(Members(broken))]));
    }
}
