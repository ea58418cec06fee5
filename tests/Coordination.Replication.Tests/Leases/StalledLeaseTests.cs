using Coordination.Raft.Identity;
using Coordination.Replication.Hosting;
using Coordination.Replication.Proposals;
using Coordination.Replication.Reads;
using Coordination.Replication.Tests.Hosting;
using Coordination.Replication.Tests.Network;
using Coordination.StateMachine.Commands;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Replication.Tests.Leases;

/// <summary>Leases of running replicas, whose time is simulated.</summary>
public sealed class StalledLeaseTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Pause_of_a_single_server_ends_only_the_leases_that_are_not_renewed_afterwards()
    {
        await using var fixture = new HostFixture { Time = _time, Options = new() { ElectionTimeoutTicks = 20 } };
        await fixture.OpenAsync();
        await fixture.ApplyAsync(new LeaseGrantCommand(1, 10));
        await fixture.ApplyAsync(new LeaseGrantCommand(2, 10));

        _time.Advance(30 * Second);

        for (var seconds = 0; seconds < 10; seconds++)
        {
            await TickAsync(fixture.Host);
            Assert.Equal(10, (await fixture.Replica.Leases.RenewAsync(1)).GrantedSeconds);
            _time.Advance(Second);
        }

        // The renewal of an expired lease waits for its revocation.
        Assert.Equal(0, (await fixture.Replica.Leases.RenewAsync(2)).GrantedSeconds);
    }

    [Fact]
    public async Task Time_without_a_majority_does_not_count()
    {
        // The leader does not step down within the test. Its leases count half an election timeout without a majority, which is two hours.
        const long TenHours = 36_000;
        await using var cluster = new ClusterFixture { Options = ClusterFixture.StableLeader, Time = _time };
        foreach (var member in ClusterFixture.Members)
        {
            await cluster.OpenAsync(member);
        }

        await cluster.ElectAsync([.. ClusterFixture.Members.Select(member => cluster[member])]);
        var leader = await cluster.LeaderAsync();
        Assert.Equal(ProposalEnd.Applied, (await cluster[leader].ProposeAsync(new LeaseGrantCommand(1, TenHours))).End);

        cluster.Isolate(leader, isCut: true);
        for (var hours = 0; hours < 20; hours++)
        {
            await TickAsync(cluster.Host(leader));
            _time.Advance(TimeSpan.FromHours(1));
        }

        cluster.Isolate(leader, isCut: false);
        var renewal = await cluster[leader].Leases.RenewAsync(1);
        Assert.Equal((ReadEnd.Confirmed, TenHours), (renewal.End, renewal.GrantedSeconds));
    }

    [Fact]
    public async Task Restarts_do_not_keep_an_abandoned_lease()
    {
        await using var fixture = new HostFixture { Time = _time, Options = new() { ElectionTimeoutTicks = 20 } };
        await fixture.OpenAsync();
        await fixture.ApplyAsync(new LeaseGrantCommand(1, 10));
        await fixture.ApplyAsync(new LeaseGrantCommand(2, 10));

        for (var restarts = 0; restarts < 3; restarts++)
        {
            await fixture.CloseAsync();
            await fixture.OpenAsync();
            for (var seconds = 0; seconds < 6; seconds++)
            {
                _time.Advance(Second);
                await TickAsync(fixture.Host);
            }

            Assert.Equal(10, (await fixture.Replica.Leases.RenewAsync(1)).GrantedSeconds);
        }

        Assert.Equal(0, (await fixture.Replica.Leases.RenewAsync(2)).GrantedSeconds);
    }

    /// <summary>Adds a tick, and waits until the replica has taken it.</summary>
    private static async Task TickAsync(PartitionHost host)
    {
        var loop = host.Find(new PartitionId(0))!.Loop;
        loop.Tick();

        // The first query can run in a pass that began before the tick.
        await loop.QueryAsync(static _ => true);
        await loop.QueryAsync(static _ => true);
    }
}
