using Coordination.Raft.Messages;
using Coordination.Raft.Roles;
using Coordination.Raft.Tests.InMemory;

namespace Coordination.Raft.Tests.Roles;

public sealed class WitnessHandoverTests
{
    [Fact]
    public void Witness_hands_over_to_the_next_voter_if_the_first_one_has_failed()
    {
        var witness = new LoneReplica(RestoredState.NewGroup(Given.Ids(1, 2, 3), Given.Ids(1)));
        while (witness.Node.Role == ReplicaRole.Follower)
        {
            witness.Tick();
        }

        var node = witness.Lead().Commit().Node;
        Assert.Equal(Given.Id(2), node.GetStatus().TransferTarget);
        witness.Step(new AppendAccepted(Given.Id(3), node.Id, node.Term, node.Committed));

        witness.Tick(Given.Options(1).ElectionTimeoutTicks + 1);

        Assert.Equal(Given.Id(3), Assert.Single(witness.TakeAll<TimeoutNow>()).To);
    }

    [Fact]
    public void Witness_waits_for_another_voter_if_its_heir_of_an_earlier_term_is_ready_first()
    {
        var witness = new LoneReplica(RestoredState.NewGroup(Given.Ids(1, 2, 3), Given.Ids(1)));
        while (witness.Node.Role == ReplicaRole.Follower)
        {
            witness.Tick();
        }

        var node = witness.Lead().Commit().Node;
        Assert.Equal(Given.Id(2), node.GetStatus().TransferTarget);
        while (node.Role != ReplicaRole.PreCandidate)
        {
            witness.Tick();
            witness.Step(new PreVoteRequest(Given.Id(3), node.Id, node.Term.Next(), default, default));
        }

        witness.Lead().Commit();
        Assert.False(node.GetStatus().TransferTarget.IsSome);
        witness.Step(new AppendAccepted(Given.Id(3), node.Id, node.Term, node.Committed));

        Assert.Equal(Given.Id(3), node.GetStatus().TransferTarget);
    }
}
