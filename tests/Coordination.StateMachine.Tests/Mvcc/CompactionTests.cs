using System.Runtime.CompilerServices;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Model;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.StateMachine.Tests.Mvcc;

public sealed class CompactionTests
{
    private readonly MemoryStore _store = new();
    private PartitionState _state;
    private ulong _index;

    public CompactionTests() => _state = new PartitionState(_store);

    [Fact]
    public void A_deletion_at_the_compact_revision_stays_until_the_next_compaction()
    {
        Put("a");
        Delete("a");
        Put("b");
        Compact(3);
        RemoveAll();
        Assert.Equal(["3 delete 61", "4 put 62"], Stored());

        Compact(4);
        RemoveAll();
        Assert.Equal(["4 put 62"], Stored());
    }

    [Fact]
    public void A_deletion_at_the_compact_revision_stays_if_a_restart_interrupts_the_removal()
    {
        Put("a");
        Put("b");
        Delete("a");
        Put("a");
        Compact(4);
        _state.Commit();
        _state.Compact(1);
        _state.Commit();
        Assert.Equal(["3 put 62", "4 delete 61", "5 put 61"], Stored());

        _state = new PartitionState(_store);
        RemoveAll();

        Assert.Equal(["3 put 62", "4 delete 61", "5 put 61"], Stored());
        Assert.Equal(2, _state.View.KeyCount);
    }

    [Fact]
    public void Deletion_at_the_compact_revision_is_removed_later_if_the_key_was_created_again()
    {
        Put("a");
        Delete("a");
        Compact(3);
        RemoveAll();
        Put("a");
        Compact(4);
        RemoveAll();
        Assert.Equal(["4 put 61"], Stored());
        Assert.Equal(1, _state.View.KeyCount);
    }

    [Fact]
    public void Removal_of_history_is_faster_than_writes()
    {
        const int WritesOfPass = 100;
        for (var i = 0; i < 10 * WritesOfPass; i++)
        {
            Put("a");
        }

        Compact(10 * WritesOfPass);
        for (var pass = 0; pass <= 10; pass++)
        {
            for (var i = 0; i < WritesOfPass; i++)
            {
                Put("a");
            }

            _state.Commit();
            _state.Compact(1);
        }

        Assert.False(_state.HasCompactionWork);
    }

    [Fact]
    public void Removal_of_history_keeps_up_with_large_writes()
    {
        const int WritesOfPass = 5;
        var large = new string('a', 64 << 10);
        for (var i = 0; i < 10 * WritesOfPass; i++)
        {
            Put(large);
        }

        Compact(10 * WritesOfPass);
        for (var pass = 0; pass <= 10; pass++)
        {
            for (var i = 0; i < WritesOfPass; i++)
            {
                Put(large);
            }

            _state.Commit();
            _state.Compact(1);
        }

        Assert.False(_state.HasCompactionWork);
    }

    [Fact]
    public void A_long_deleted_key_among_short_ones_counts_as_history_with_its_whole_length()
    {
        var large = new string('a', 100_000);
        for (var i = 0; i < 100; i++)
        {
            Put($"k{i}");
        }

        Put(large);
        Delete(large);
        _state.Commit();

        Assert.InRange(_state.View.HistoryMemoryBytes, large.Length, large.Length + 1_000);
    }

    [Fact]
    public void Removal_of_history_continues_after_a_crash()
    {
        for (var i = 0; i < 5; i++)
        {
            Put("a");
            Delete("a");
        }

        Compact(7);
        _state.Commit();
        for (var i = 0; i < 20; i++)
        {
            // The history that this slice removed is uncommitted and returns after a crash. The result of the previous slice stays.
            _state.Compact(3);
            _state = new PartitionState(_store);
            _state.Compact(2);
            _state.Commit();
        }

        Assert.False(_state.HasCompactionWork);
        Assert.Equal(["7 delete 61", "8 put 61", "9 delete 61", "10 put 61", "11 delete 61"], Stored());
    }

    [Fact]
    public void Small_slices_make_progress_despite_many_deletions_at_the_compact_revision()
    {
        for (var i = 0; i < 9; i++)
        {
            Put($"k{i}");
        }

        Apply(new DeleteRangeCommand(new DeleteRangeOperation(KeyRange.Between([0], null))));
        Compact(11);
        RemoveAll();
        Assert.Equal(9, _store.Changes.Count());
        Put("a");
        Compact(12);
        RemoveAll();
        Assert.Equal(["12 put 61"], Stored());
    }

    [Fact]
    public void Uncommitted_changes_are_removed_in_a_later_slice()
    {
        Put("a");
        Delete("a");
        Put("b");
        Compact(4);
        _state.Compact(int.MaxValue);
        Assert.True(_state.HasCompactionWork);
        RemoveAll();
        Assert.Equal(["4 put 62"], Stored());
    }

    [Fact]
    public void Removed_history_also_leaves_memory()
    {
        // Locks often write empty values, and delete the key again.
        var removed = WriteAndDelete("lock", 1_000);
        Put("a");
        Compact(_state.View.Revision + 1);
        _state.Commit();
        _state.Compact(int.MaxValue);
        _state.Commit();
        GC.Collect();
        GC.WaitForPendingFinalizers();
        GC.Collect();
        var alive = removed.Count(reference => reference.IsAlive);
        Assert.True(alive <= 16, $"{alive} of {removed.Count} removed versions are still alive.");
        Assert.Equal(1, _state.View.KeyCount);
    }

    [Fact]
    public void Superseded_versions_are_not_kept_as_objects()
    {
        var superseded = WriteAndDelete("lock", 1_000);
        GC.Collect();
        GC.WaitForPendingFinalizers();
        GC.Collect();
        var alive = superseded.Count(reference => reference.IsAlive);
        Assert.True(alive <= 16, $"{alive} of {superseded.Count} superseded versions are still alive.");
        Assert.NotNull(_state.View.Index.Find("lock"u8)!.At(2));
    }

    [Fact]
    public void A_slice_examines_fewer_changes_if_they_are_large()
    {
        for (var i = 0; i < 20; i++)
        {
            Put(new string('a', 1 << 20));
        }

        Compact(_state.View.Revision + 20);
        _state.Commit();
        _state.Compact(200);
        _state.Commit();

        Assert.InRange(_store.Removals, 1, 5);
        RemoveAll();
        Assert.Single(_store.Changes);
    }

    [Fact]
    public void Each_slice_removes_only_what_it_examined()
    {
        const int Slice = 10;
        for (var i = 0; i < 1_000; i++)
        {
            Put("a");
        }

        Compact(_state.View.Revision + 1_000);
        _state.Commit();
        while (_state.HasCompactionWork)
        {
            var before = _store.Removals;
            _state.Compact(Slice);
            _state.Commit();
            Assert.InRange(_store.Removals - before, 0, Slice + 2);
        }

        Assert.Equal(["1001 put 61"], Stored());
    }

    [Fact]
    public void Compaction_during_another_one_removes_what_that_kept()
    {
        for (var i = 0; i < 10; i++)
        {
            Put("a");
            Put("b");
        }

        // The second compaction begins when the first one has looked at half of its changes.
        Compact(11);
        _state.Commit();
        _state.Compact(5);
        _state.Commit();
        Assert.True(_state.HasCompactionWork);
        Compact(16);
        RemoveAll();
        Assert.Equal(["15 put 62", "16 put 61", "17 put 62", "18 put 61", "19 put 62", "20 put 61", "21 put 62"], Stored());

        Compact(21);
        RemoveAll();
        Assert.Equal(["20 put 61", "21 put 62"], Stored());
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private List<WeakReference> WriteAndDelete(string key, int times)
    {
        var versions = new List<WeakReference>();
        for (var i = 0; i < times; i++)
        {
            Put(key);
            _state.Commit();
            versions.Add(new WeakReference(_state.View.Index.Find(System.Text.Encoding.UTF8.GetBytes(key))));
            Delete(key);
            _state.Commit();
        }

        return versions;
    }

    private IEnumerable<string> Stored() => _store.Changes.Select(static change =>
        $"{change.ModRevision} {(change.Version == 0 ? "delete" : "put")} {Convert.ToHexString(change.Key)}");

    private void Put(string key) => Apply(new PutCommand(new PutOperation(System.Text.Encoding.UTF8.GetBytes(key), default)));

    private void Delete(string key) =>
        Apply(new DeleteRangeCommand(new DeleteRangeOperation(KeyRange.OfKey(System.Text.Encoding.UTF8.GetBytes(key)))));

    private void Compact(long revision) => Apply(new CompactCommand(revision));

    private void Apply(Command command) => Assert.Equal(ApplyError.None, _state.Apply(++_index, 1, command).Error);

    private void RemoveAll()
    {
        _state.Commit();
        for (var i = 0; i < 100 && _state.HasCompactionWork; i++)
        {
            _state.Compact(1);
            _state.Commit();
        }

        Assert.False(_state.HasCompactionWork);
    }
}
