using Coordination.Conformance.Tests.Calls;
using Coordination.Conformance.Tests.Targets;

namespace Coordination.Conformance.Tests.Cluster;

/// <summary>The leader decides when leases expire. Every member can renew them and return their state.</summary>
[Collection(ClusterCollection.Name)]
public sealed class ClusterLeaseTests(Servers servers) : IClassFixture<Servers>
{
    /// <summary>Long enough to renew a lease in time on a busy machine.</summary>
    private const long TimeToLive = 5;

    [Theory, OnEveryClusterMember]
    public async Task A_lease_is_renewed_and_told_of_through_every_member(IConformanceTarget target)
    {
        var session = await servers.Open(target);
        var lease = await session.Grant(100);
        await session.Put("k", "", lease);

        foreach (var member in session.ThroughEach)
        {
            using var stream = member.KeepAlive();
            Assert.Equal(100, (await stream.Renew(lease)).TTL);
            var told = await member.TimeToLive(lease, keys: true);
            Assert.Equal((lease, 100), (told.ID, told.GrantedTTL));
            Assert.InRange(told.TTL, 90, 100);
            Assert.Equal([session.Key("k")], told.Keys);
            Assert.Contains(lease, (await member.Leases()).Leases.Select(listed => listed.ID));
        }
    }

    [Theory, OnEveryClusterMember]
    public async Task A_lease_revoked_through_one_member_is_gone_on_all(IConformanceTarget target)
    {
        var session = await servers.Open(target);
        foreach (var other in session.ThroughEach)
        {
            var lease = await session.Grant();
            await session.Put("k", "", lease);
            using var stream = session.KeepAlive();
            await stream.Renew(lease);

            await other.Revoke(lease);

            Assert.Null(await session.Get("k"));
            Assert.Equal(0, (await stream.Renew(lease)).TTL);
            Assert.Equal(-1, (await session.TimeToLive(lease)).TTL);
            await Refusal.LeaseNotFound.Answers(() => session.Put("k", "", lease));
        }
    }

    [Theory, OnEveryClusterMember]
    public async Task A_lease_renewed_through_changing_members_outlives_one_granted_with_it(IConformanceTarget target)
    {
        var session = await servers.Open(target);
        KeepAliveStream[] streams = [.. session.ThroughEach.Select(member => member.KeepAlive())];
        var renewed = await session.Grant(TimeToLive);
        var left = await session.Grant(TimeToLive);
        await session.Put("renewed", "", renewed);
        var put = await session.Put("left", "", left);
        using var watch = session.Watch();
        await watch.Watch(session.Key("left"), put);

        var expiry = watch.Next();
        var round = 0;
        await Eventually.Holds(async () =>
        {
            Assert.Equal(TimeToLive, (await streams[round++ % streams.Length].Renew(renewed)).TTL);
            return expiry.IsCompleted;
        });

        Assert.Equal(Event.Types.EventType.Delete, Assert.Single((await expiry).Events).Type);
        Assert.NotNull(await session.Get("renewed"));
        Array.ForEach(streams, stream => stream.Dispose());
    }

    [Theory, OnEveryClusterMember]
    public async Task Expiry_is_seen_through_every_member(IConformanceTarget target)
    {
        var session = await servers.Open(target);
        var lease = await session.Grant(TimeToLive);
        var put = await session.Put("k", "", lease);
        using var watch = session.Watch();
        await watch.Watch(session.Key("k"), put);

        Assert.Equal(Event.Types.EventType.Delete, Assert.Single((await watch.Next()).Events).Type);

        foreach (var member in session.ThroughEach)
        {
            Assert.Null(await member.Get("k"));
            Assert.Equal(-1, (await member.TimeToLive(lease)).TTL);
            Assert.DoesNotContain(lease, (await member.Leases()).Leases.Select(listed => listed.ID));
        }
    }
}
