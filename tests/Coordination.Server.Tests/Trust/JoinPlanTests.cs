using Coordination.Server.Trust;
using ClusterMember = Coordination.Partitioning.Members.ClusterMember;

namespace Coordination.Server.Tests.Trust;

/// <summary>Members are written as words: voter, learner, or added (a learner that has not started). A "!" means no connection.</summary>
public sealed class JoinPlanTests
{
    [Theory]
    [InlineData("voter learner", false)]
    [InlineData("voter learner added", false)]
    [InlineData("voter learner learner!", false)]
    [InlineData("voter learner learner", true)]
    [InlineData("voter voter voter! learner", true)]
    public void A_learner_asks_for_its_vote_when_three_members_run(string cluster, bool asks) =>
        Assert.Equal(asks, JoinPlan.HasEnoughMembers(Parse(cluster), ConnectionsOf(cluster)));

    [Theory]
    [InlineData("voter added!", true, 1)]
    [InlineData("voter added!", false, null)]
    [InlineData("voter added", true, null)]
    [InlineData("voter! learner!", true, null)]
    public void Only_a_learner_that_never_started_and_stays_away_is_abandoned(string cluster, bool isSilent, int? removed)
    {
        var members = Parse(cluster);
        HashSet<ulong> silent = isSilent ? [.. members.Select(static member => member.Id)] : [];

        Assert.Equal((ulong?)removed, JoinPlan.FindAbandoned(members, silent, ConnectionsOf(cluster))?.Id);
    }

    private static ClusterMember[] Parse(string cluster) =>
    [
        .. cluster.Replace("!", "", StringComparison.Ordinal).Split(' ').Select(static (word, id) =>
            new ClusterMember((ulong)id, "", [], word == "added" ? [] : ["https://member:2379"], IsLearner: word != "voter")),
    ];

    private static Func<ulong, bool> ConnectionsOf(string cluster) => id => !cluster.Split(' ')[id].EndsWith('!');
}
