using Coordination.Replication.Directories;
using Coordination.Server.Incarnations;

namespace Coordination.Server.Tests.Cluster;

public sealed class MemberClaimTests
{
    private static readonly HashSet<ulong> Initial = [1, 2, 3];

    private static readonly StoredIdentity Own = new(0xc, 1, [.. Initial.Select(static id => new InitialMember(id, $"n{id}", []))])
    {
        Incarnation = Incarnation.Bootstrap(0xa),
    };

    [Theory]
    [InlineData("a member that the old cluster has added", "c.b.4", true)]
    [InlineData("the same in a cluster without an incarnation", "c.c.4", true)]
    [InlineData("an old initial member whose leader is gone", "c.b.3", false)]
    [InlineData("a new member that this one has not heard of yet", "c.a.4", false)]
    [InlineData("another cluster that had this address", "d.b.4", false)]
    [InlineData("no claim", "", false)]
    public void Only_a_grown_cluster_with_the_same_id_stops_a_bootstrap(string caller, string header, bool stops) =>
        Assert.Equal((caller, stops), (caller, MemberClaim.Parse(header)?.Outranks(Own, Initial) ?? false));

    [Fact]
    public void Grown_and_restored_clusters_ignore_claims()
    {
        var claim = new MemberClaim(0xc, 0xb, 4);

        Assert.False(claim.Outranks(Own, Initial.Append(5UL).ToHashSet()));
        Assert.False(claim.Outranks(Own with { HasJoined = true }, Initial));
        Assert.False(claim.Outranks(Own with { Incarnation = new(0xa, Term: 1000, Source: 1) }, Initial));
    }
}
