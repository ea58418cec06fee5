using System.Text;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Model;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Partitions;

namespace Coordination.StateMachine.Tests.Mvcc;

/// <summary>Tests commands that are short, and concern very many keys. Every replica applies them, also at its next start.</summary>
public sealed class LargeCommandTests
{
    private const int Keys = 100_000;

    private static readonly KeyRange All = KeyRange.OfPrefix("services/"u8);

    [Theory]
    [InlineData("revocation")]
    [InlineData("delegation")]
    [InlineData("deletion")]
    [Trait("Tier", "System")]
    public void Deleting_all_keys_at_once_takes_less_memory_than_the_keys(string kind)
    {
        var state = new PartitionState(new GeneratedStore(Keys, versions: 1, keysPerLease: Keys), cachedValueBytesMax: 0);
        var (stateBytes, revision) = (state.View.MemoryBytes, state.View.Revision);
        Command command = kind switch
        {
            "revocation" => new LeaseRevokeCommand(1),
            "delegation" => new DelegatePrefixCommand(All.Start, 1),
            _ => new DeleteRangeCommand(new DeleteRangeOperation(All)),
        };

        var before = GC.GetAllocatedBytesForCurrentThread();
        state.Apply(2, 1, command);
        state.Commit();
        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;

        Assert.Equal((0, revision + 1), (state.View.KeyCount, state.View.Revision));
        Assert.InRange(allocated, 0, stateBytes);
    }

    [Fact]
    public void A_deleted_key_is_one_object_that_still_has_its_last_version()
    {
        const long Large = 1_800_000_000_000_000 | 0x8000_0000;
        var archive = new VersionArchive();
        var put = new KeyVersion([1], new Revision(Large, 3), Large - 5, 2, -7, null, default, archive);
        var tombstone = new KeyVersion([1], new Revision(Large + 9, 0), 0, 0, 0, put, default, archive);

        tombstone.CutPrevious();
        var next = new KeyVersion([1], new Revision(Large + 10, 0), Large + 10, 1, 0, tombstone, default, archive);
        next.CutPrevious();

        Assert.Null(tombstone.Previous);
        Assert.Equal((0, 0, 0, 0), (tombstone.CreateRevision, tombstone.Version, tombstone.Lease, tombstone.ValueLength));
        Assert.All([tombstone, next], newest =>
        {
            Assert.Equal(new PackedVersion(new Revision(Large, 3), Large - 5, 2, -7), newest.FindPacked(Large + 8));
            Assert.Equal(put.Modified, newest.At(Large)?.Modified);
            Assert.Null(newest.At(Large - 1));
        });
    }

    [Fact]
    public void A_compaction_removes_one_large_revision_in_parts_also_across_a_restart()
    {
        var store = new MemoryStore();
        var state = new PartitionState(store);
        Apply(state, new TxnCommand(new TxnOperation([], [.. Enumerable.Range(0, 100).Select(static key => Put(key, 1))], [])));
        Apply(state, new DeleteRangeCommand(new DeleteRangeOperation(All)));
        Apply(state, new PutCommand(Put(0, 1)));
        Apply(state, new CompactCommand(state.View.Revision));

        for (var (slice, records) = (0, 201); state.HasCompactionWork; slice++)
        {
            state = slice == 15 ? new PartitionState(store) : state;
            state.Compact(10);
            state.Commit();
            var left = store.Scan(default, long.MaxValue).Count();
            Assert.InRange(records - left, 0, 10);
            records = left;
        }

        Assert.Equal(state.View.Revision, Assert.Single(store.Scan(default, long.MaxValue)).Revision.Main);
    }

    [Theory]
    [InlineData("deletion")]
    [InlineData("range")]
    [InlineData("puts")]
    public void A_write_whose_result_exceeds_the_limit_is_executed_without_it(string kind)
    {
        var state = new PartitionState(new MemoryStore()) { ResultBytesMax = 50_000 };
        Apply(state, new TxnCommand(new TxnOperation([], [.. Enumerable.Range(0, 10).Select(static key => Put(key, 10_000))], [])));
        Operation[] operations = kind switch
        {
            "deletion" => [new DeleteRangeOperation(All, ReturnPrevious: true)],
            "range" => [new RangeOperation(All), new DeleteRangeOperation(All)],
            _ => [.. Enumerable.Range(0, 10).Select(static key => Put(key, 1) with { ReturnPrevious = true })],
        };
        var txn = new TxnOperation([], operations, []);
        Assert.InRange(state.View.EstimateLoadedBytes(txn), 100_000, 110_000);

        var result = Apply(state, new TxnCommand(txn));

        Assert.Equal(new ApplyResult(ApplyError.None, new OversizedResult(), 3), result);
        Assert.Equal(10, state.LastEvents.Count);
        Assert.IsType<PutResult>(Apply(state, new PutCommand(Put(0, 1) with { ReturnPrevious = true })).Result);
    }

    private static PutOperation Put(int key, int valueBytes) => new(Encoding.ASCII.GetBytes($"services/{key}"), new byte[valueBytes]);

    private static ApplyResult Apply(PartitionState state, Command command)
    {
        var result = state.Apply(state.AppliedIndex + 1, 1, command);
        state.Commit();
        return result;
    }
}
