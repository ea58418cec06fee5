using Coordination.Replication.Directories;
using Coordination.Server.Elastic;
using Coordination.Server.Incarnations;

namespace Coordination.Server.Tests.Elastic;

public sealed class ClusterSuccessionTests
{
    private static readonly IncarnationReport Own = new(1, Incarnation.Bootstrap(1), 0, HasLeader: true);
    private static readonly IncarnationReport Restored = new(2, new Incarnation(2, Term: 1000, Source: 2), 0, HasLeader: true);

    private readonly ClusterSuccession _succession = new();

    [Fact]
    public void A_restore_succeeds_when_it_has_a_leader_and_outnumbers_the_old_members()
    {
        Assert.Null(Search(Own));
        Assert.Null(Search(null, Restored with { HasLeader = false }));
        Assert.Null(Search(Own with { HasLeader = false }, Restored));
        Assert.Equal(2UL, Search(Own with { HasLeader = false }, Restored, Restored));
    }

    [Fact]
    public void A_cluster_that_has_run_beside_the_own_one_is_no_successor()
    {
        Assert.Null(Search(Own, Restored, Restored));
        Assert.Null(Search(null, Restored, Restored));
    }

    [Fact]
    public void A_new_cluster_at_another_address_is_no_successor()
    {
        Assert.Null(Search(Own));
        Assert.Null(Search(null, Own with { ClusterId = 3 }));
    }

    /// <summary>Each position is a seed, and null means no response.</summary>
    private ulong? Search(params IncarnationReport?[] reports)
    {
        foreach (var (seed, report) in reports.Index().Where(static one => one.Item is not null))
        {
            _succession.Record(new Uri($"http://seed-{seed}"), report!.ClusterId, report);
        }

        return _succession.EndSearch(Own.ClusterId);
    }
}
