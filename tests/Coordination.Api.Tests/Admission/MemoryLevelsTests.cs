using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;

namespace Coordination.Api.Tests.Admission;

public sealed class MemoryLevelsTests
{
    [Fact]
    public void A_claim_that_fits_also_fits_with_a_higher_priority_with_fewer_bytes_and_at_lower_levels()
    {
        long[] sizes = [.. Enumerable.Range(1, 20).Select(static step => step * 490L)];
        var admitted = (
            from sessions in new[] { 100L, 7_000 }
            from open in sizes
            from data in sizes
            from use in Enum.GetValues<MemoryUse>()
            from priority in new[] { Priority.Bulk, Priority.Normal, Priority.High }
            from bytes in new[] { 100L, 3_000 }
            let each = (Levels: new MemoryLevels(10_000, sessions, open, data), Claim: new Claim(use, bytes, priority, SparedBytes: 50))
            where each.Levels.Decide(each.Claim) == Shortage.None
            select each).ToList();

        Assert.Equal(Enum.GetValues<MemoryUse>(), admitted.Select(static each => each.Claim.Use).Distinct().Order());
        foreach (var (levels, claim) in admitted)
        {
            Assert.Equal(Shortage.None, levels.Decide(claim with { Priority = claim.Priority + 1 }));
            Assert.Equal(Shortage.None, levels.Decide(claim with { Bytes = claim.Bytes / 2 }));
            Assert.Equal(Shortage.None, (levels with { Open = levels.Open - 100 }).Decide(claim));
            Assert.Equal(Shortage.None, (levels with { Data = levels.Data - 100 }).Decide(claim));
            Assert.Equal(Shortage.None, (levels with { Sessions = levels.Sessions - 100 }).Decide(claim));
        }
    }

    [Fact]
    public void A_watch_is_refused_with_the_cause_and_may_be_retried_if_that_passes()
    {
        Check(open: 600, data: 0, spared: 0, RefusalKind.ResourceExhausted, "; close unused ones, or");
        Check(open: 500, data: 0, spared: 100, RefusalKind.ResourceExhausted, "its share");
        Check(open: 200, data: 800, spared: 0, RefusalKind.Unavailable, "large requests and responses");

        static void Check(long open, long data, long spared, RefusalKind kind, string cause)
        {
            var shortage = new MemoryLevels(1_000, 0, open, data).Decide(new(MemoryUse.Watch, 1, SparedBytes: spared));
            var refusal = MemoryRefusals.Of(MemoryUse.Watch, shortage);
            Assert.Equal(kind, refusal.Kind);
            Assert.Contains(cause, refusal.Text, StringComparison.Ordinal);
            Assert.True(Client.CallFailure.IsOutOfWatchMemory(refusal.Text));
        }
    }

    [Fact]
    public void A_request_is_too_large_only_if_an_idle_member_would_refuse_it()
    {
        var busy = new MemoryLevels(1_000, 0, Open: 800, Data: 0);

        Assert.Equal(
            Refusals.Overloaded(MemoryRefusals.CauseOf(Shortage.Open)),
            MemoryRefusals.Of(MemoryUse.Message, busy.Decide(new(MemoryUse.Message, 850))));
        Assert.Equal(MemoryRefusals.RequestTooLarge, MemoryRefusals.Of(MemoryUse.Message, busy.Decide(new(MemoryUse.Message, 851))));
    }
}
