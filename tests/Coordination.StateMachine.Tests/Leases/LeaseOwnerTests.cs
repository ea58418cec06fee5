using System.Buffers;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Tests.Partitions;

namespace Coordination.StateMachine.Tests.Leases;

public sealed class LeaseOwnerTests
{
    [Theory]
    [InlineData(null, "0105" + "0700000000000000" + "3C")]
    [InlineData("ab", "011A" + "0700000000000000" + "3C" + "026162" + "02")]
    public void Only_a_grant_with_an_owner_has_the_new_kind_of_entry(string? owner, string entry)
    {
        var grant = new LeaseGrantCommand(7, 60) { Owner = owner is null ? null : new LeaseOwner(owner, 2) };
        var output = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(grant, output);

        Assert.Equal(entry, Convert.ToHexString(output.WrittenSpan));
        Assert.Equal(grant, CommandCodec.Decode(Convert.FromHexString(entry)));
    }

    [Fact]
    public void An_owner_gets_no_lease_beyond_its_budget_also_after_a_checkpoint_and_a_restart()
    {
        var partition = new PartitionFixture();
        Assert.Equal([ApplyError.None, ApplyError.None, ApplyError.None], new[] { Grant(1, "a"), Grant(2, "a"), Grant(3, "b") });
        partition.Apply(new LeaseCheckpointCommand([new LeaseRemaining(1, 5)]));
        partition.Reopen();

        Assert.Equal(ApplyError.TooManyLeases, Grant(4, "a"));
        Assert.Equal(ApplyError.None, Grant(4, "b"));
        partition.Apply(new LeaseRevokeCommand(1));
        Assert.Equal(ApplyError.None, Grant(5, "a"));
        Assert.Equal(["a", "b", "b", "a"], partition.State.Leases.Select(static lease => lease.Owner));

        ApplyError Grant(long id, string owner) => partition.Apply(new LeaseGrantCommand(id, 60) { Owner = new(owner, 2) }).Error;
    }
}
