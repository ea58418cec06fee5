using Coordination.Replication.Tests.Hosting;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Leases;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Partitions;

namespace Coordination.Replication.Tests.Space;

/// <summary>Compares the estimates that protect the disk with what commands store.</summary>
public sealed class DeletionBytesTests
{
    private const long Lease = 7;

    private static readonly DeleteRangeOperation Range = new(KeyRange.OfPrefix("a/"u8));

    private static readonly Dictionary<string, Command> Deletions = new()
    {
        ["range"] = new DeleteRangeCommand(Range),
        ["overlapping ranges"] = new TxnCommand(new TxnOperation([], [Range, new TxnOperation([], [Range], [])], [])),
        ["revocation"] = new LeaseRevokeCommand(Lease),
        ["end of a shadow"] = new LeaseEndCommand(Lease, Incarnation: 1, Token: 2),
        ["later shadow"] = new LeaseShadowCommand(Lease, Incarnation: 2, Token: 3),
        ["move"] = new DelegatePrefixCommand(HostFixture.Bytes("a/"), Target: 1),
    };

    public static TheoryData<string> Names => [.. Deletions.Keys];

    [Theory, MemberData(nameof(Names))]
    public async Task The_reserve_and_the_estimate_are_what_a_deletion_stores(string name)
    {
        await using var fixture = new HostFixture();
        await fixture.OpenAsync();
        var deletion = Deletions[name];
        await fixture.ApplyAsync(deletion is SharedLeaseCommand ? new LeaseShadowCommand(Lease, 1, 1) : new LeaseGrantCommand(Lease, 600));
        foreach (var key in new[] { "a/one", "a/again", "a/again", "a/deleted", "a/back" })
        {
            await fixture.ApplyAsync(HostFixture.Put(key, "value", Lease));
        }

        await fixture.ApplyAsync(new DeleteRangeCommand(new(KeyRange.Between(HostFixture.Bytes("a/b"), HostFixture.Bytes("a/e")))));
        await fixture.ApplyAsync(HostFixture.Put("a/back", "value", Lease));
        await fixture.ApplyAsync(new CompactCommand(fixture.Replica.View.Revision));
        await fixture.Replica.CompactionFinishedAsync();
        const long Expected = 5 + 7 + 6 + (3 * 64);

        Assert.Equal(Expected, fixture.Replica.View.DeletionBytes);
        Assert.Equal(Expected, await fixture.Replica.QueryAsync(state => state.EstimateAddedBytes(deletion)));
        await fixture.ApplyAsync(deletion);
        Assert.Equal(0, fixture.Replica.View.DeletionBytes);
    }
}
