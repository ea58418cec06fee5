using Coordination.Raft.Identity;
using Coordination.Replication.Network;
using Coordination.Replication.Proposals;
using Coordination.Replication.Tests.Hosting;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.Replication.Tests.Proposals;

/// <summary>Forwards commands as a member does whose view lacks the keys, so that it has not limited their work.</summary>
public sealed class UnappliedWorkTests
{
    private const int Keys = 5_000;

    private static readonly PartitionId Partition = new(0);

    private static readonly TxnCommand Puts = new(new TxnOperation(
        [], [.. Enumerable.Range(0, Keys).Select(static key => new PutOperation(HostFixture.Bytes($"k/{key}"), new byte[1]))], []));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_leader_refuses_a_write_that_earlier_ones_make_too_expensive(bool areApplied)
    {
        await using var fixture = new HostFixture();
        await fixture.OpenAsync();
        await fixture.ApplyAsync(areApplied ? Puts : HostFixture.Put("key", "value"));

        var position = await fixture.Host.AcceptAsync(Partition, [Encode(Puts), Encode(Scans(1)), Encode(Scans(2_000))]);

        Assert.Equal((ForwardEnd.TooManyRequests, 2), (position.End, position.Count));
    }

    [Fact]
    public async Task The_leader_limits_the_work_of_many_writes_until_they_are_applied()
    {
        await using var fixture = new HostFixture();
        await fixture.OpenAsync();
        await fixture.ApplyAsync(Puts);

        var position = await fixture.Host.AcceptAsync(Partition, [.. Enumerable.Repeat(Encode(Scans(8)), 1_000)]);

        Assert.Equal(ForwardEnd.TooManyRequests, position.End);
        Assert.InRange(position.Count, 100, 250);
        await fixture.ApplyAsync(HostFixture.Put("key", "value"));
        Assert.Equal(ProposalEnd.Applied, (await fixture.Replica.ProposeAsync(Scans(100))).End);
    }

    [Fact]
    public async Task The_leader_limits_the_large_results_of_all_members_together()
    {
        await using var fixture = new HostFixture();
        await fixture.OpenAsync();
        await fixture.ApplyAsync(HostFixture.Put("k/large", new string('v', 1_000_000)));

        var position = await fixture.Host.AcceptAsync(
            Partition, [Encode(Scans(128)), Encode(Scans(128)), Encode(Scans(15)), Encode(Scans(128))]);

        Assert.Equal((ForwardEnd.TooManyRequests, 3), (position.End, position.Count));
        await fixture.ApplyAsync(HostFixture.Put("key", "value"));
        Assert.Equal(ProposalEnd.Applied, (await fixture.Replica.ProposeAsync(Scans(128))).End);
    }

    /// <summary>The scans are in the branch that is not taken, so the test does not spend their time.</summary>
    private static TxnCommand Scans(int count) =>
        new(new TxnOperation([], [], [.. Enumerable.Repeat(new RangeOperation(KeyRange.OfPrefix("k/"u8)), count)]));

    private static ReadOnlyMemory<byte> Encode(Command command) => EncodedCommand.From(Partition, command).Bytes;
}
