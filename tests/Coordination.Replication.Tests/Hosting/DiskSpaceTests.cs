using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Raft.Messages;
using Coordination.Replication.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Replication.Tests.Hosting;

public sealed class DiskSpaceTests
{
    private const long MiB = 1 << 20;

    private readonly FakeTimeProvider _time = new();
    private readonly DiskSpace _disk;
    private long _free = 1000 * MiB;
    private long _unflushed;
    private long _deletions;
    private int _readings;

    public DiskSpaceTests() => _disk = new DiskSpace(ReadFree, () => _unflushed, _time, NullLogger.Instance)
    {
        ReadDeletionBytes = () => _deletions,
        UnflushedBytesMax = 12 * MiB,
    };

    [Fact]
    public void Writes_are_refused_while_the_space_is_needed_for_commits_in_memory()
    {
        _free = 46 * MiB;
        Assert.True(_disk.TryUse(MiB));
        _unflushed = 40 * MiB;
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.False(_disk.TryUse(1));

        _unflushed = 4 * MiB;
        Assert.True(_disk.TryUse(1));
    }

    [Fact]
    public void Accepted_writes_count_until_the_space_is_read_again()
    {
        _free = 12 * MiB;
        Assert.True(_disk.TryUse(MiB));
        Assert.True(_disk.TryUse(MiB));
        _free = 9 * MiB;

        Assert.False(_disk.TryUse(MiB));
        Assert.True(_disk.TryUse(0));
    }

    [Fact]
    public void The_space_is_read_at_intervals()
    {
        for (var i = 0; i < 100; i++)
        {
            Assert.True(_disk.TryUse(1000));
            Assert.False(_disk.IsScarce);
            _disk.OnApplied(1000);
        }

        Assert.Equal(1, _readings);
        _free = 100 * MiB;
        _time.Advance(TimeSpan.FromMilliseconds(100));
        Assert.True(_disk.IsScarce);
        Assert.Equal(2, _readings);
    }

    [Fact]
    public void The_leaders_entries_use_space_that_clients_leave_free_and_leave_some_for_votes()
    {
        var append = new AppendRequest(
            new ReplicaId(1), new ReplicaId(2), new Term(1), default, default,
            new[] { new Entry(new Term(1), new LogIndex(1), EntryKind.Command, new byte[1000]) }, default);
        var states = new List<DiskState>();
        _disk.Changed = () => states.Add(_disk.LastState);

        _free = 7 * MiB;
        Assert.False(_disk.TryUse(1));
        Assert.True(_disk.CanStore(append));
        _free = 4 * MiB;
        _time.Advance(TimeSpan.FromMilliseconds(100));
        Assert.False(_disk.CanStore(append));
        Assert.True(_disk.CanStore(append with { Entries = default }));
        _free = 1000 * MiB;
        _time.Advance(TimeSpan.FromMilliseconds(100));
        Assert.True(_disk.CanStore(append));

        Assert.Equal([DiskState.Full, DiskState.Exhausted, DiskState.Free], states);
    }

    [Fact]
    public void Writes_leave_the_space_for_deleting_all_keys()
    {
        (_free, _deletions) = (58 * MiB, 40 * MiB);

        Assert.False(_disk.TryUse(1));
        Assert.False(_disk.HasSpaceFor(1));
        Assert.Equal((DiskState.Full, 0), (_disk.State, _disk.UsableBytes));
        Assert.True(_disk.TryUse(0));
        Assert.True(_disk.CanDelete(_deletions));
        Assert.True(_disk.CanRemoveHistory);
        Assert.Equal(0, _disk.FindMissingToApply(_deletions));
    }

    [Fact]
    public void Fast_writes_through_another_member_are_noticed_before_they_take_that_space()
    {
        _free = 64 * MiB;
        Assert.Equal(DiskState.Free, _disk.State);

        while (_disk.LastState == DiskState.Free && _free > 0)
        {
            (_free, _deletions) = (_free - (2 * MiB), _deletions + MiB);
            _disk.OnApplied(MiB);
        }

        Assert.Equal((DiskState.Full, 18 * MiB), (_disk.LastState, _deletions));
        Assert.True(_disk.CanDelete(_deletions));
    }

    [Fact]
    public void Only_scarce_usable_space_is_announced_when_it_has_halved()
    {
        var announced = new List<long>();
        _disk.UsableChanged = () => announced.Add(_disk.LastUsableBytes / MiB);

        foreach (var usable in (long[])[4000, 300, 200, 130, 100, 70, 60])
        {
            _free = (usable + 8) * MiB;
            Assert.Equal(usable * MiB, _disk.ReadUsableBytes());
            Assert.Equal(usable < 256, _disk.IsUsableScarce);
        }

        Assert.Equal([200, 100, 60], announced);
    }

    [Fact]
    public void Without_that_space_only_small_deletions_are_accepted()
    {
        _free = 2 * MiB;
        Assert.True(_disk.CanDelete(10_000));
        Assert.False(_disk.CanDelete(MiB));
    }

    [Fact]
    public void An_entry_waits_only_if_the_store_can_neither_write_nor_keep_its_changes()
    {
        (_free, _unflushed) = (MiB, 4 * MiB);
        Assert.Equal(0, _disk.FindMissingToApply(8 * MiB));

        _free += _disk.FindMissingToApply(12 * MiB);

        Assert.Equal((19 * MiB, 0), (_free, _disk.FindMissingToApply(12 * MiB)));
    }

    private long ReadFree()
    {
        _readings++;
        return _free;
    }
}
