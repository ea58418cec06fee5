using Coordination.StateMachine.Applications;
using Coordination.StateMachine.Mvcc;

namespace Coordination.StateMachine.Tests.Access;

public sealed class WriteLedgerTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(37)]
    [InlineData(100)]
    public void Writes_after_a_revision_are_never_too_few_and_at_most_one_mark_too_many(long compacted)
    {
        var ledger = new WriteLedger();
        for (var revision = 1; revision <= 100; revision++)
        {
            var put = new KeyValue([1], new byte[1024 - WriteLedger.KeyOverheadBytes - 1], 1, revision, 1, 0);
            ledger.Add("shop", revision, [new KeyEvent(put, default), new KeyEvent(put with { Version = 0 }, default)]);
        }

        ledger.OnCompacted(compacted);

        for (var revision = compacted; revision < 100; revision++)
        {
            Assert.InRange(ledger.CountAfter("shop", revision) - ((100 - revision) * 1024), 0, 16 << 10);
        }

        Assert.Equal((0, 100 << 10, 0), (ledger.CountAfter("shop", 100), ledger.CountAll("shop"), ledger.CountAll("blog")));
    }

    [Fact]
    public void A_write_counts_as_published_only_after_its_batch()
    {
        var ledger = new WriteLedger();
        KeyEvent[] put = [new(new KeyValue([1], new byte[1000 - WriteLedger.KeyOverheadBytes - 1], 1, 1, 1, 0), default)];
        for (var batch = 0L; batch < 3; batch++)
        {
            ledger.Add("shop", (2 * batch) + 1, put);
            ledger.Add("shop", (2 * batch) + 2, put);
            Assert.Equal(batch * 2000, ledger.CountPublished("shop"));

            ledger.OnPublished();
            Assert.Equal((batch + 1) * 2000, ledger.CountPublished("shop"));
        }
    }
}
