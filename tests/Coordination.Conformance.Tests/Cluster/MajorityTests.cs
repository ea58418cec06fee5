using Coordination.Conformance.Tests.Calls;
using Coordination.Conformance.Tests.Targets;

namespace Coordination.Conformance.Tests.Cluster;

/// <summary>Tests the last running member of a cluster after all other members were killed.</summary>
[Collection(ClusterCollection.Name)]
public sealed class MajorityTests(ServerPool pool)
{
    private static readonly Refusal NoLeader = new(StatusCode.Unavailable, "etcdserver: no leader");
    private static readonly Metadata RequireLeader = new() { { "hasleader", "true" } };

    [Theory, OnEveryClusterMember(OwnServer = true)]
    public async Task A_member_alone_has_no_leader_tells_so_and_serves_what_it_has(IConformanceTarget target)
    {
        await using var server = await pool.Borrow(target);
        var session = server.OpenSession(target);
        await session.Put("k", "v");
        using var demanding = session.Watch(RequireLeader);
        await demanding.Watch(session.Key("k"));
        using var patient = session.Watch();
        await patient.Watch(session.Key("k"));

        foreach (var other in session.Members.Where(node => node != session.Member))
        {
            await other.Kill();
        }

        await NoLeader.Answers(demanding.Next);
        var status = await session.Status();
        Assert.Equal(0UL, status.Leader);
        Assert.Equal(["etcdserver: no leader"], status.Errors);
        var read = await session.Range(new RangeRequest { Key = session.Key("k"), Serializable = true });
        Assert.Equal("v", Assert.Single(read.Kvs).Value.ToStringUtf8());
        using var late = session.Watch(RequireLeader);
        await NoLeader.Answers(async () =>
        {
            await late.Create(new WatchCreateRequest { Key = session.Key("k") });
            await late.Next();
        });
    }

    [Theory, OnEveryClusterMember(OwnServer = true)]
    public async Task Two_members_of_three_go_on(IConformanceTarget target)
    {
        await using var server = await pool.Borrow(target);
        var session = server.OpenSession(target);
        await session.Put("k", "before");
        var killed = session.Members.First(node => node != session.Member);

        await killed.Kill();

        await Repeat.UntilAnswered(() => session.Put("k", "after"));
        foreach (var member in session.ThroughEach.Where(through => through.Member != killed))
        {
            Assert.Equal("after", (await member.Get("k"))!.Value.ToStringUtf8());
        }
    }
}
