using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Raft.Members;
using Coordination.Replication.Observing;

namespace Coordination.Replication.Tests.Observing;

public sealed class ReplicaObservationTests
{
    private static readonly ReplicaId Self = new(1);

    [Theory]
    [InlineData(9, 2, false)]
    [InlineData(10, 2, true)]
    [InlineData(8, 3, true)]
    public void After_a_restart_it_begins_at_the_end_of_the_log_or_with_a_new_leader(ulong index, ulong term, bool begins)
    {
        var observation = new ReplicaObservation(new FakeObserver(), Self, (new LogIndex(10), new Term(2)));

        Assert.Equal(begins, observation.BeginsAfter(new Entry(new Term(term), new LogIndex(index), EntryKind.Command, new byte[1])));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(3, false)]
    public void A_new_replica_begins_with_the_entry_that_adds_it(ulong learner, bool begins)
    {
        var observation = new ReplicaObservation(new FakeObserver(), Self, logEnd: null);
        var membership = Membership.Create([new ReplicaId(2)], learners: [new ReplicaId(learner)]);
        var data = new byte[MembershipCodec.GetSize(membership)];
        MembershipCodec.Encode(membership, data);

        Assert.False(observation.BeginsAfter(new Entry(new Term(5), new LogIndex(6), EntryKind.Command, new byte[1])));
        Assert.Equal(begins, observation.BeginsAfter(new Entry(new Term(5), new LogIndex(7), EntryKind.Membership, data)));
    }
}
