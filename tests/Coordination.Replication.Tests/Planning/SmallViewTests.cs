using Coordination.Replication.Planning;

namespace Coordination.Replication.Tests.Planning;

/// <summary>Checks the choices in every cluster of three and four members. By symmetry, member 1 always leads at first.</summary>
public sealed class SmallViewTests
{
    private static IEnumerable<SmallCluster> Clusters => SmallCluster.List(3).Concat(SmallCluster.List(4));

    [Fact]
    public void Leadership_settles_and_never_moves_from_a_member_that_can_commit_to_one_that_cannot() =>
        Assert.Empty(Clusters.Where(static one => one.CanBeElected(1) && !(Settles(one, 1) && Settles(one, 2))).Take(5));

    [Fact]
    public void A_leader_that_stops_or_cannot_commit_chooses_a_member_that_can() => Assert.Empty((
        from cluster in Clusters
        let able = cluster.Members[1..].Where(one => cluster.CanCommit(one, cluster.Members)).ToList()
        where able.Count > 0 && cluster.Members.All(one => cluster.AreLinked(1, one) || !cluster.AreLinked(one, one))
        from isLeaving in new[] { true, cluster.CanCommit(1, cluster.Members) }
        where !able.Contains(new LeaderChoice(cluster.ViewAt(1, cluster.Members)) { IsLeaving = isLeaving }.Decide()?.Successor ?? 0)
        select cluster).Take(5));

    [Fact]
    public void No_membership_change_ends_a_healthy_majority_and_healthy_members_never_wait() => Assert.Empty((
        from cluster in Clusters
        from voters in new[] { cluster.Members, cluster.Members[..^1] }
        where cluster.CanCommit(1, voters)
        from removed in voters
        where !ChangesSafely(cluster, voters, [.. cluster.Members.Except([removed])])
        select (cluster, voters.Length, removed)).Take(5));

    private static bool Settles(SmallCluster cluster, ulong preferred)
    {
        List<ulong> leaders = [1];
        while (new LeaderChoice(cluster.ViewAt(leaders[^1], cluster.Members)) { Preferred = [preferred] }.Decide() is var (next, _))
        {
            if (leaders.Contains(next) || !cluster.CanBeElected(next)
                || (cluster.CanCommit(leaders[^1], cluster.Members) && !cluster.CanCommit(next, cluster.Members)))
            {
                return false;
            }

            leaders.Add(next);
        }

        return true;
    }

    private static bool ChangesSafely(SmallCluster cluster, ulong[] voters, ulong[] wanted)
    {
        if (new MemberChoice(cluster.ViewAt(1, voters), new(wanted, [])).Decide().Step is not { } step)
        {
            return cluster.Cuts != 0 || !wanted.All(cluster.IsHealthy);
        }

        ulong[] after = [.. voters.Union(step.Promote).Except(step.Remove)];
        return step.Promote.All(cluster.IsHealthy) && after.Any(leader => cluster.CanCommit(leader, after));
    }
}
