using Coordination.Raft.Identity;
using Coordination.Raft.Messages;
using Coordination.Raft.Reads;
using Coordination.Raft.Roles;
using Coordination.Raft.Tests.InMemory;

namespace Coordination.Raft.Tests.Elections;

/// <summary>The owner of a replica was stalled, and passes the ticks of that time at once.</summary>
public sealed class AccumulatedTicksTests
{
    private const int Stall = 100;

    [Fact]
    public void Follower_survives_one_stall_and_still_notices_a_silent_leader()
    {
        var follower = LoneReplica.New();
        follower.Step(new HeartbeatRequest(Given.Id(2), Given.Id(1), Given.In(1), LogIndex.None, Round: 1));

        follower.Node.Elapse(Stall);
        Assert.Equal(Given.Id(2), follower.Node.Leader);

        for (var i = 0; i < 3; i++)
        {
            follower.Node.Elapse(Stall);
        }

        Assert.Equal(ReplicaRole.PreCandidate, follower.Node.Role);
    }

    [Theory]
    [InlineData(7, true)]
    [InlineData(8, false)]
    public void Every_tick_shortens_the_lease_of_a_leader(int ticks, bool isValid)
    {
        var cluster = Cluster.OfVoters(3, static options => options with { ReadConfirmation = ReadConfirmation.Lease });
        var leader = cluster.Elect(1);
        cluster.Elapse(1);

        leader.Node.Elapse(ticks);
        leader.Node.Read(1);
        cluster.Process(leader);

        Assert.Equal(isValid, leader.Reads.Any(static read => read.Outcome == ReadOutcome.Confirmed));
    }
}
