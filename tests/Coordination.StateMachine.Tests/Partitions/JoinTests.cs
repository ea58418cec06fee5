using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Leases;
using Coordination.StateMachine.Partitions;
using static Coordination.StateMachine.Tests.Partitions.PartitionFixture;

namespace Coordination.StateMachine.Tests.Partitions;

public sealed class JoinTests
{
    private const long Lease = 7;

    private readonly PartitionFixture _parent = new();
    private readonly PartitionFixture _child = new(PartitionPhase.Receiving);

    /// <summary>Both partitions write at revision 5, and the child also at 6.</summary>
    public JoinTests()
    {
        _parent.Apply(new LeaseGrantCommand(Lease, 100));
        _parent.Put("b/1", "old", Lease);
        _parent.Put("b/2", "old");
        var given = _parent.Delegate("b/", 1);
        _child.Receive(_parent, "b/");
        _child.Apply(new ServeCommand(given.Revision + 1, []));
        _parent.Put("a", "own");
        _child.Put("b/3", "new");
        _child.Put("b/2", "new");
    }

    [Fact]
    public void Keys_return_as_they_are_and_revisions_continue_after_those_of_both_partitions()
    {
        var joined = _parent.Apply(Retire());

        Assert.Equal((ApplyError.None, 7, 1u), (joined.Error, joined.Revision, joined.Adopted?.Partition));
        Assert.Empty(_parent.State.LastEvents);
        _parent.Reopen();
        Assert.Equal("a=own@5.1 b/1=old@2.1 b/2=new@6.2 b/3=new@5.1", _parent.Read(Prefix("")));
        Assert.Equal([Bytes("b/1")], _parent.State.FindLeaseKeys(Lease));
        _parent.Put("b/1", "later");
        Assert.Equal(("Compacted", "b/1=later@8.2"), (_parent.Watch(6), _parent.Watch(7)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_deletion_with_which_a_key_left_does_not_survive_in_the_store(bool isCompactionFinished)
    {
        _parent.Apply(new DelegationFinishedCommand(Bytes("b/"), 1));
        _parent.Apply(new CompactCommand(4));
        _parent.State.Compact(isCompactionFinished ? 100 : 1);
        _parent.State.Commit();
        _parent.Reopen();

        _parent.Apply(Retire());
        _parent.Reopen();

        Assert.Equal("b/1=old@2.1", _parent.Read(Prefix("b/1")));
    }

    [Fact]
    public void A_late_repetition_changes_nothing_and_succeeds_only_where_the_keys_are()
    {
        var join = Retire();
        Assert.Equal(ApplyError.WrongPartition, _parent.Apply(join with { From = 2 }).Error);
        _parent.Apply(join);
        _parent.Put("b/2", "later");

        Assert.Equal(ApplyError.None, _parent.Apply(join).Error);
        Assert.Equal("b/2=later@8.3", _parent.Read(Prefix("b/2")));
        _parent.Delegate("b", 2);
        Assert.Equal(ApplyError.WrongPartition, _parent.Apply(join).Error);
    }

    [Fact]
    public void Keys_that_do_not_fit_the_command_are_refused()
    {
        var join = Retire();
        JoinCommand[] wrong =
        [
            join with { Revision = 6 }, join with { Keys = [.. join.Keys.Reverse()] },
            join with { Keys = [join.Keys[0] with { Key = Bytes("a") }] },
        ];

        Assert.All(wrong, command => Assert.Equal(ApplyError.WrongChunk, _parent.Apply(command).Error));
        Assert.Equal("WrongPartition", _parent.Read(Prefix("b/")));
    }

    [Fact]
    public void A_partition_that_is_too_large_or_has_delegated_keeps_serving()
    {
        const int Size = 3 * (3 + 3 + RetireWithKeysCommand.KeyOverheadBytes);
        _child.Reopen();
        Assert.Equal(ApplyError.NotEmpty, _child.Apply(new RetireWithKeysCommand(Size - 1)).Error);
        _child.Delegate("b/c/", 2);
        _child.Apply(new DelegationFinishedCommand(Bytes("b/c/"), 2));
        Assert.Equal(ApplyError.NotEmpty, _child.Apply(new RetireWithKeysCommand(Size)).Error);
        Assert.Equal(ApplyError.None, _child.Put("b/1", "new"));

        _child.Apply(new AdoptPrefixCommand(Bytes("b/c/"), 2, 0, []));
        Assert.Equal(ApplyError.None, _child.Apply(new RetireWithKeysCommand(Size)).Error);
    }

    [Fact]
    public void A_partition_that_has_retired_with_keys_does_not_change_and_does_not_count_as_empty()
    {
        Retire();

        Assert.Equal(ApplyError.WrongPartition, _child.Put("b/1"));
        Assert.Equal(ApplyError.WrongPartition, _child.Apply(new LeaseEndCommand(Lease, 0, 9)).Error);
        Assert.Equal(ApplyError.None, _child.Apply(new LeaseEndCommand(Lease + 1, 0, 9)).Error);
        Assert.Equal(ApplyError.NotEmpty, _child.Apply(new RetireCommand()).Error);
        Assert.Equal(3, _child.View.KeyCount);
    }

    [Fact]
    public void Keys_of_a_lease_that_has_ended_in_between_are_deleted_with_an_event()
    {
        var join = Retire();
        _parent.Apply(new LeaseRevokeCommand(Lease));
        _parent.Apply(join);
        _parent.Apply(new LeaseEndCommand(Lease, 0, 0));

        Assert.Equal("b/1=@8.0", _parent.Watch(7));
        Assert.Empty(_parent.State.Shadows);
    }

    [Fact]
    public void Parts_stay_invisible_until_the_last_one_and_survive_restarts()
    {
        var join = Retire();
        var revision = _parent.View.Revision;

        Assert.Equal(
            [0, 0, 1, 1, 1, 2],
            [Send(join, 0, 0), Send(join, 1, 1), Send(join, 0, 1), Send(join, 0, 2), Send(join, 0, 0), Send(join, 1, 1)]);
        Assert.Equal(("WrongPartition", revision, 1), (_parent.Read(Prefix("b/")), _parent.View.Revision, _parent.View.KeyCount));
        Assert.Equal(3, Send(join, 2, 1));
        Assert.Equal(3, Send(join, 0, 1));
        Assert.Equal(_child.View.KeyCount + 1, _parent.View.KeyCount);
        Assert.Equal("b/1=old@2.1 b/2=new@6.2 b/3=new@5.1", _parent.Read(Prefix("b/")));
        Assert.Equal(0, _parent.StoredJoinParts);
    }

    [Fact]
    public void Parts_are_removed_when_their_partition_retires_again_or_is_dropped()
    {
        var join = Retire();
        Send(join, 0, 2);
        Assert.Equal(0, Send(join with { Revision = join.Revision + 1 }, 2, 1));
        Assert.Equal(0, _parent.StoredJoinParts);

        Send(join, 0, 2);
        Assert.Equal(1, _parent.StoredJoinParts);
        _parent.Apply(new AdoptPrefixCommand(Bytes("b/"), 1, 0, []));
        Assert.Equal((0, ""), (_parent.StoredJoinParts, _parent.Read(Prefix("b/"))));
    }

    /// <summary>Sends a part, restarts the parent, and returns the number of keys that have arrived.</summary>
    private int Send(JoinCommand join, int first, int count)
    {
        var part = join with { Keys = [.. join.Keys.Skip(first).Take(count)] };
        var result = _parent.Apply(new JoinPartCommand(part, first, join.Keys.Count));
        _parent.Reopen();
        return Assert.IsType<JoinProgress>(result.Result).Keys;
    }

    private JoinCommand Retire()
    {
        var retired = Assert.IsType<RetireResult>(_child.Apply(new RetireWithKeysCommand(1000)).Result);
        return new JoinCommand(Bytes("b/"), 1, retired.Revision + 1, _child.View.ReadPart(Prefix(""), retired.Revision, [], 9, 999)!);
    }
}
