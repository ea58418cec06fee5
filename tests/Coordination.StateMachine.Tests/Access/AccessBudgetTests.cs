using System.Diagnostics;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Leases;
using static Coordination.StateMachine.Tests.Partitions.PartitionFixture;

namespace Coordination.StateMachine.Tests.Access;

/// <summary>Tests the cost of the permission check of each write.</summary>
public sealed class AccessBudgetTests
{
    private const int Rounds = 20;
    private const int ChecksOfRound = 100_000;

    /// <summary>The aim is a microsecond. The limit is higher, since the tests also run on busy machines.</summary>
    private static readonly TimeSpan CheckMax = TimeSpan.FromMicroseconds(10);

    [Fact]
    [Trait("Tier", "System")]
    public void A_check_is_fast_and_allocates_nothing()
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
        Measure(store.Rules, put, leases);

        var allocated = GC.GetAllocatedBytesForCurrentThread();
        var fastest = Enumerable.Range(0, Rounds).Min(_ => Measure(store.Rules, put, leases));
        allocated = GC.GetAllocatedBytesForCurrentThread() - allocated;

        TestContext.Current.TestOutputHelper?.WriteLine($"{fastest.TotalNanoseconds / ChecksOfRound:0} ns for a check");
        Assert.InRange(fastest, TimeSpan.Zero, CheckMax * ChecksOfRound);

        // The loop over the rounds allocates a little.
        Assert.InRange(allocated, 0, 10_000);
    }

    private static TimeSpan Measure(AccessRules rules, PutCommand put, LeaseTable leases)
    {
        var began = Stopwatch.GetTimestamp();
        for (var i = 0; i < ChecksOfRound; i++)
        {
            if (CommandAccess.Check(rules, put, leases) != ApplyError.None)
            {
                Assert.Fail("The user may write the key.");
            }
        }

        return Stopwatch.GetElapsedTime(began);
    }
}
