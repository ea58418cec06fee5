using System.Buffers;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Model;

namespace Coordination.StateMachine.Tests.Commands;

public sealed class QuotaExemptionTests
{
    [Theory]
    [InlineData(false, "01030001010161016200000000000000000000", ApplyError.NoSpace)]
    [InlineData(true, "01180001010161016200000000000000000000", ApplyError.None)]
    public void A_full_store_applies_only_a_transaction_whose_log_entry_ignores_the_quota(bool ignoresQuota, string entry, ApplyError error)
    {
        var put = new PutOperation("a"u8.ToArray(), "b"u8.ToArray(), 0, false, false, false);
        var output = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(new TxnCommand(new TxnOperation([], [put], [])) { IgnoresQuota = ignoresQuota }, output);
        var state = new PartitionState(new MemoryStore());
        state.Apply(1, 1, new AlarmCommand(AlarmAction.Activate, 1, AlarmKind.NoSpace));

        Assert.Equal(entry, Convert.ToHexString(output.WrittenSpan));
        Assert.Equal(error, state.Apply(2, 1, CommandCodec.Decode(output.WrittenMemory)).Error);
    }

    [Theory]
    [InlineData(false, null, "010507000000000000000A", ApplyError.NoSpace)]
    [InlineData(false, "a", "011A07000000000000000A016101", ApplyError.NoSpace)]
    [InlineData(true, null, "011B07000000000000000A", ApplyError.None)]
    [InlineData(true, "a", "011C07000000000000000A016101", ApplyError.None)]
    public void A_full_store_applies_only_a_grant_whose_log_entry_ignores_the_quota(
        bool ignoresQuota, string? owner, string entry, ApplyError error)
    {
        var grant = new LeaseGrantCommand(7, 10) { IgnoresQuota = ignoresQuota, Owner = owner is null ? null : new(owner, 1) };
        var output = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(grant, output);
        var state = new PartitionState(new MemoryStore());
        state.Apply(1, 1, new AlarmCommand(AlarmAction.Activate, 1, AlarmKind.NoSpace));

        Assert.Equal(entry, Convert.ToHexString(output.WrittenSpan));
        Assert.Equal(grant, CommandCodec.Decode(output.WrittenMemory));
        Assert.Equal(error, state.Apply(2, 1, grant).Error);
    }
}
