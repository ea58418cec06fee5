using Coordination.Raft.Identity;
using Coordination.Replication.Network;
using Coordination.Replication.Proposals;
using Coordination.StateMachine.Apply;

namespace Coordination.Replication.Tests.Network;

public sealed class ForwardTrackerTests
{
    [Fact]
    public void Large_results_are_dropped_beyond_their_limit_and_small_ones_stay()
    {
        var tracker = new ForwardTracker();
        tracker.Begin(4);
        for (var index = 1UL; index <= 4; index++)
        {
            tracker.Add(new LogIndex(index), new Term(7), new ApplyResult(ApplyError.None, null, 0));
            tracker.LimitResults(index == 1 ? 100 : 400_000, 1_000_000);
        }

        var ends = Enumerable.Range(1, 4).Select(i => tracker.End(new ForwardPosition(ForwardEnd.Appended, (ulong)i, 7))!.Value.End);

        Assert.Equal([ProposalEnd.Applied, ProposalEnd.TimedOut, ProposalEnd.Applied, ProposalEnd.Applied], ends.ToList());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Every_command_gets_the_result_of_its_own_entry(int seed)
    {
        var random = new Random(seed);
        var tracker = new ForwardTracker();
        var pending = new Queue<ulong>();
        ulong next = 1;
        ulong applied = 0;
        for (var round = 0; round < 2_000; round++)
        {
            // Commands of this member and of others are applied, and the responses arrive up to 10,000 entries later.
            var count = random.Next(20);
            tracker.Begin(count);
            for (var i = 0; i < count; i++)
            {
                next += (ulong)random.Next(3);
                pending.Enqueue(next);
                next++;
            }

            while (applied < next - 1)
            {
                applied++;
                tracker.Add(new LogIndex(applied), new Term(7), new ApplyResult(ApplyError.None, null, (long)applied));
            }

            var kept = random.Next(10) == 0 ? 0 : random.Next(4_000);
            while (pending.Count > kept)
            {
                var index = pending.Dequeue();
                var outcome = tracker.End(new ForwardPosition(ForwardEnd.Appended, index, 7));
                Assert.Equal((ProposalEnd.Applied, (long)index), (outcome!.Value.End, outcome.Value.Result.Revision));
            }
        }
    }
}
