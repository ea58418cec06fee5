using ClusterMember = Coordination.Partitioning.Members.ClusterMember;
using Coordination.Api;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Grpc.Core;

namespace Coordination.Partitioning.Tests.Members;

/// <summary>
/// Tests etcd's checks of changes. Members are letters: <c>a</c> has started and is connected, <c>A</c> has started and is not connected,
/// <c>-</c> has not started, <c>l</c> is a learner, <c>w</c> is a witness, and <c>n</c> and <c>N</c> are non-voting members.
/// </summary>
public sealed class MemberRulesTests
{
    private static readonly MemberRules Strict = new(IsStrict: true, LearnersMax: 1);

    public static TheoryData<string, bool, Status?> Additions => new()
    {
        { "a", false, null },
        { "aaa", false, null },
        { "aa-", false, Of(MemberRefusals.NotEnoughStarted) },
        { "aaA", false, Of(MemberRefusals.Unhealthy) },
        { "aaA", true, Of(MemberRefusals.Unhealthy) },
        { "aaaA", false, null },
        { "aaaA", true, null },
        { "aaaaA", true, null },
        { "aaaAA", true, Of(MemberRefusals.Unhealthy) },
        { "aaa", true, null },
        { "aaal", true, Of(MemberRefusals.TooManyLearners) },
        { "aaal", false, null },
        { "aaaNNNN", false, null },
        { "aaAnnnn", false, Of(MemberRefusals.Unhealthy) },
        { "aaw", false, null },
        { "aaaw", false, null },
        { "aaaaw", false, Of(MemberRefusals.TooManyForWitness) },
        { "aaaaw", true, null },
    };

    public static TheoryData<string, int, Status?> Removals => new()
    {
        { "a", 0, Of(MemberRefusals.NotEnoughStarted) },
        { "aaa", 0, null },
        { "aa", 1, null },
        { "a-", 0, Of(MemberRefusals.NotEnoughStarted) },
        { "a-", 1, null },
        { "aaA", 2, null },
        { "aaA", 1, Of(MemberRefusals.Unhealthy) },
        { "aaAnnnn", 1, Of(MemberRefusals.Unhealthy) },
        { "aaAn", 3, null },
        { "aaaNNN", 0, null },
        { "an", 0, Of(MemberRefusals.Unhealthy) },
        { "al", 1, null },
        { "aaa", 7, Of(MemberRefusals.MemberNotFound) },
        { "aaw", 0, null },
        { "aaw", 2, null },
        { "aaAAw", 2, null },
        { "aaAw", 2, null },
        { "aaAw", 0, Of(MemberRefusals.Unhealthy) },
        { "aw", 1, null },
        { "aw", 0, Of(MemberRefusals.OnlyWitnessLeft) },
    };

    [Theory]
    [MemberData(nameof(Additions))]
    public void Member_can_be_added_when_enough_others_have_started_and_are_connected(string members, bool isLearner, Status? refusal)
    {
        var added = new ClusterMember(100, string.Empty, ["http://new:2380"], [], isLearner);

        Assert.Equal(refusal, Catch(() => Strict.CheckAddition(Members(members), added, Connected(members))));
    }

    [Theory]
    [MemberData(nameof(Removals))]
    public void Member_can_be_removed_when_the_others_keep_a_majority(string members, int removed, Status? refusal) =>
        Assert.Equal(refusal, Catch(() => Strict.CheckRemoval(Members(members), (ulong)removed + 1, Connected(members))));

    [Theory]
    [InlineData("aa-", 3, null)]
    [InlineData("aaa", 3, "it has run with data before")]
    [InlineData("aw-", 3, "the cluster has one already")]
    [InlineData("aaaa-", 5, null)]
    [InlineData("aaaaa-", 6, "4 other voters at most")]
    public void New_member_can_become_the_only_witness(string members, int witness, string? refusal)
    {
        var status = Catch(() => MemberRules.CheckWitness(Members(members), (ulong)witness));

        Assert.Equal(refusal is null, status is null);
        Assert.Contains(refusal ?? string.Empty, status?.Detail ?? string.Empty, StringComparison.Ordinal);
    }

    [Fact]
    public void An_unhealthy_cluster_names_the_missing_member()
    {
        var members = Members("aaA");

        var refused = Assert.Throws<RefusedException>(() => Strict.CheckRemoval(members, 1, Connected("aaA")));

        Assert.EndsWith($": {members[2].Name}", refused.Refusal.Cause, StringComparison.Ordinal);
    }

    [Fact]
    public void Peer_url_belongs_to_one_member()
    {
        var added = new ClusterMember(100, string.Empty, ["http://m1:2380"], []);

        Assert.Equal(Of(MemberRefusals.PeerUrlExists), Catch(() => Strict.CheckAddition(Members("a"), added, Connected("a"))));
    }

    [Fact]
    public void Last_member_stays_while_others_are_being_removed()
    {
        var members = Members("aa");
        members[0] = members[0] with { IsDraining = true };

        Assert.Null(Catch(() => Strict.CheckRemoval(members, 1, Connected("aa"))));
        Assert.Equal(Of(MemberRefusals.NotEnoughStarted), Catch(() => Strict.CheckRemoval(members, 2, Connected("aa"))));
    }

    [Fact]
    public void Without_strict_checks_only_the_last_member_stays()
    {
        var lenient = Strict with { IsStrict = false };
        var added = new ClusterMember(100, string.Empty, ["http://new:2380"], []);

        Assert.Null(Catch(() => lenient.CheckAddition(Members("a--"), added, Connected("a--"))));
        Assert.Null(Catch(() => lenient.CheckRemoval(Members("a--"), 1, Connected("a--"))));
        Assert.Equal(Of(MemberRefusals.NotEnoughStarted), Catch(() => lenient.CheckRemoval(Members("a"), 1, Connected("a"))));
    }

    private static ClusterMember[] Members(string members) =>
    [
        .. members.Select(static (kind, i) => new ClusterMember(
            (ulong)i + 1, $"m{i + 1}", [$"http://m{i + 1}:2380"], kind == '-' ? [] : [$"http://m{i + 1}:2379"], kind == 'l')
        {
            IsWitness = kind == 'w',
            IsNonVoting = kind is 'n' or 'N',
        }),
    ];

    private static HashSet<ulong> Connected(string members) =>
        [
            .. members.Select(static (kind, i) => (kind, Id: (ulong)i + 1)).Where(static member => char.IsLower(member.kind))
                .Select(static member => member.Id),
        ];

    private static Status Of(Refusal refusal) => EtcdErrors.Of(refusal);

    private static Status? Catch(Action check)
    {
        try
        {
            check();
            return null;
        }
        catch (RefusedException refusal)
        {
            return Of(refusal.Refusal);
        }
    }
}
