using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Store;
using Coordination.Storage.State;
using Coordination.Storage.State.RocksDb;

namespace Coordination.Storage.Tests.State;

public sealed class CommitPartsTests : IDisposable
{
    private const int ValueBytes = 100_000;
    private const int Changes = (int)(CommitParts.CommitBytesMin / ValueBytes) + 1;

    private readonly StateFixture _fixture = new();

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public void A_commit_in_parts_is_complete()
    {
        using (var store = _fixture.Open())
        {
            StateFixture.Put(store, 2, Changes, ValueBytes);
            store.Flush();
        }

        using var reopened = _fixture.Open();
        Assert.Equal(Changes, reopened.Scan(default, long.MaxValue).Count());
        Assert.Empty(reopened.LoadPartitionRows());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    public void Durable_parts_of_an_interrupted_commit_are_deleted_at_the_next_start(int earlier)
    {
        IReadOnlyList<string> before;
        using (var store = _fixture.Open())
        {
            if (earlier > 0)
            {
                StateFixture.Put(store, 2, earlier);
            }

            before = StateFixture.Describe(store);

            // The repeated revision fails after the other parts are written.
            var changes = new StateChanges();
            foreach (var sub in Enumerable.Range(0, Changes).Append(Changes - 1))
            {
                changes.Add(new StoredVersion(new Revision(20, sub), new byte[ValueBytes], default, 0, 0, 0));
            }

            Assert.Throws<InvariantViolationException>(() => store.Commit(changes, new StoreMetadata { AppliedIndex = 20, Revision = 20 }));
            store.Flush();
            Assert.NotEmpty(store.Scan(new Revision(20, 0), 20));
        }

        using var reopened = _fixture.Open();
        Assert.Equal(before, StateFixture.Describe(reopened));
    }

    [Fact]
    public async Task Copies_have_no_parts_of_a_commit()
    {
        using var store = _fixture.Open();
        var writing = Task.Run(
            () =>
            {
                for (var commit = 0; commit < 4; commit++)
                {
                    StateFixture.Put(store, 2 + (commit * Changes), Changes, ValueBytes);
                }
            },
            TestContext.Current.CancellationToken);

        for (var copies = 0; !writing.IsCompleted; copies++)
        {
            var directory = _fixture.PathOf($"copy{copies}");
            store.Checkpoint(directory);

            // Opening it as a store would delete the parts, which an earlier release does not do.
            using var records = new StoreRecords(StoreDirectory.Open(directory, StateFixture.Options, out _));
            Assert.Null(new PartitionRecords(records).Find(PartitionRecords.UnfinishedKey));
        }

        await writing;
    }
}
