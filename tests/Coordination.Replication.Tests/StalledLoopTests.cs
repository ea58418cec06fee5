using System.Collections.Concurrent;
using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Replication.Hosting;
using Coordination.Replication.Proposals;
using Coordination.Replication.Tests.Hosting;
using Coordination.Replication.Tests.Network;
using Coordination.StateMachine.Commands;

namespace Coordination.Replication.Tests;

/// <summary>Ticks accumulate while a loop gets no thread, and its next pass takes all of them.</summary>
public sealed class StalledLoopTests
{
    [Fact]
    public async Task Stall_of_several_election_timeouts_starts_no_election()
    {
        // A minute, which the real ticks do not reach.
        const int Timeout = 3_000;
        var events = new ConcurrentQueue<RaftEventKind>();
        await using var cluster = new ClusterFixture
        {
            Options = new()
            {
                ElectionTimeoutTicks = Timeout,
                ReadyTaken = (_, ready) => ready.Events.ToList().ForEach(happened => events.Enqueue(happened.Kind)),
            },
        };
        foreach (var member in ClusterFixture.Members)
        {
            await cluster.OpenAsync(member);
        }

        cluster[1].Campaign();
        await cluster.ElectAsync([.. ClusterFixture.Members.Select(member => cluster[member])]);
        events.Clear();

        foreach (var member in ClusterFixture.Members)
        {
            await StallAsync(cluster.Host(member), 3 * Timeout);

            var outcome = await cluster.PutAsync(member, "key", "value");
            Assert.Empty(events);
            Assert.Equal(ProposalEnd.Applied, outcome.End);
        }
    }

    [Fact]
    public async Task Periodic_work_is_done_although_its_tick_is_inside_a_stall()
    {
        await using var fixture = new HostFixture
        {
            Options = new()
            {
                TickInterval = TimeSpan.FromHours(1),
                RequestTimeout = TimeSpan.FromDays(1),
                LeaseCheckpoints = true,
                LeaseCheckpointInterval = TimeSpan.FromHours(2),
            },
        };
        await fixture.OpenAsync();
        await fixture.ApplyAsync(new LeaseGrantCommand(7, 1_000_000));

        await StallAsync(fixture.Host, ticks: 3);

        await fixture.ApplyAsync(HostFixture.Put("key", "value"));
        Assert.NotEqual(0, await fixture.Replica.QueryAsync(static state => state.Leases.Single().RemainingSeconds));
    }

    [Fact]
    public async Task Calls_that_never_stop_arriving_do_not_starve_a_write()
    {
        const int CallsMax = 100_000_000;
        await using var fixture = new HostFixture();
        await fixture.OpenAsync();
        var loop = fixture.Host.Find(new PartitionId(0))!.Loop;
        var (isWritten, calls) = (false, 0);
        loop.CallCore(Repeat);
        await Eventually.Holds(() => Volatile.Read(ref calls) > 0);

        await fixture.ApplyAsync(HostFixture.Put("key", "value"));

        Volatile.Write(ref isWritten, true);
        Assert.InRange(Volatile.Read(ref calls), 1, CallsMax - 1);

        void Repeat(RaftNode node)
        {
            if (Interlocked.Increment(ref calls) < CallsMax && !Volatile.Read(ref isWritten))
            {
                loop.CallCore(Repeat);
            }
        }
    }

    /// <summary>Adds ticks during a pass, and waits until the next pass has taken them.</summary>
    private static async Task StallAsync(PartitionHost host, int ticks)
    {
        var loop = host.Find(new PartitionId(0))!.Loop;
        await loop.QueryCoreAsync(_ =>
        {
            for (var i = 0; i < ticks; i++)
            {
                loop.Tick();
            }

            return true;
        });

        // A proposal ends in a later pass than the one that takes it. It can time out by these ticks.
        await host.Default.ProposeAsync(HostFixture.Put("stalled", ""));
    }
}
