using Coordination.StateMachine.Access;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Leases;
using static Coordination.StateMachine.Tests.Partitions.PartitionFixture;

namespace Coordination.StateMachine.Tests.Access;

/// <summary>Tests the cost of the permission check of each write.</summary>
public sealed class AccessBudgetTests
{
    private const int Checks = 100_000;

    [Fact]
    [Trait("Tier", "System")]
    public void A_check_allocates_nothing()
    {
        var store = new AccessFixture();
        string[] roles = [.. Enumerable.Range(0, 10).Select(static number => $"role{number}")];
        foreach (var role in roles)
        {
            store.SetRole(role, [.. Enumerable.Range(0, 10).Select(key => AccessFixture.Permission($"rw {role}/{key}a-{role}/{key}b"))]);
        }

        store.SetUser("alice", roles);
        store.Enable();
        var put = new PutCommand(new PutOperation(Bytes("role5/5ab"), Bytes("v"))) { Caller = store.As("alice") };
        var leases = new LeaseTable();
        Check(store.Rules, put, leases);

        var allocated = GC.GetAllocatedBytesForCurrentThread();
        Check(store.Rules, put, leases);

        // The runtime may allocate a little when it compiles a method again.
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 0, 10_000);
    }

    private static void Check(AccessRules rules, PutCommand put, LeaseTable leases)
    {
        for (var i = 0; i < Checks; i++)
        {
            if (CommandAccess.Check(rules, put, leases) != ApplyError.None)
            {
                Assert.Fail("The user may write the key.");
            }
        }
    }
}
