using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Partitions;
using static Coordination.StateMachine.Tests.Partitions.PartitionFixture;

namespace Coordination.StateMachine.Tests.Partitions;

public sealed class RaiseRevisionTests
{
    private const long Floor = 7_000_000_000_000_000;

    private readonly PartitionFixture _store = new();

    public RaiseRevisionTests()
    {
        _store.Put("b/1", "first");
        _store.Put("b/1", "old");
    }

    [Fact]
    public void Keys_stay_and_history_continues_at_the_new_revision()
    {
        Assert.Equal(Floor, _store.Apply(new RaiseRevisionCommand(3, Floor)).Revision);
        for (var i = 1; i <= 300; i++)
        {
            _store.Put("b/1", $"{i}");
        }

        AssertHistory();
        _store.Remove();
        AssertHistory();
        _store.Reopen();
        AssertHistory();

        void AssertHistory()
        {
            Assert.Equal(("Compacted", "Compacted"), (_store.Read(Prefix(""), 3), _store.Watch(4)));
            Assert.Equal("b/1=old@3.2", _store.Read(Prefix(""), Floor));
            Assert.Equal($"b/1=7@{Floor + 7}.9", _store.Read(Prefix(""), Floor + 7));
            Assert.Equal($"b/1=300@{Floor + 300}.302", _store.Watch(Floor + 300));
        }
    }

    [Fact]
    public void Only_the_first_command_counts_also_if_a_key_has_changed_before_it()
    {
        _store.Put("expired");
        _store.Apply(new RaiseRevisionCommand(3, Floor));

        var second = _store.Apply(new RaiseRevisionCommand(3, Floor + 100));

        Assert.Equal((ApplyError.None, Floor), (second.Error, second.Revision));
    }

    [Fact]
    public void Partition_that_still_receives_its_keys_serves_from_the_new_revision()
    {
        var child = new PartitionFixture(PartitionPhase.Receiving);
        var given = _store.Delegate("b/", 1);
        _store.Apply(new RaiseRevisionCommand(4, Floor));
        _store.Remove();
        child.Apply(new RaiseRevisionCommand(4, Floor));
        child.Reopen();

        child.Receive(_store, "b/");
        Assert.Equal(ApplyError.None, child.Apply(new ServeCommand(given.Revision + 1, [])).Error);

        child.Put("b/2");
        Assert.Equal($"b/1=old@3.2 b/2=v@{Floor + 1}.1", child.Read(Prefix("")));
    }
}
