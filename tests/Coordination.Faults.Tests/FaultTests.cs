using Coordination.Faults.Tests.Rounds;

namespace Coordination.Faults.Tests;

/// <summary>
/// Applies every fault once. FAULT_SEED repeats the random choices of an earlier run, but not the exact timing of the processes.
/// </summary>
public sealed class FaultTests(SharedCluster cluster) : IClassFixture<SharedCluster>
{
    public static TheoryData<string> Names => new(FaultCatalog.All.Select(fault => fault.Name));

    [Theory, MemberData(nameof(Names))]
    public Task A_fault_breaks_no_promise(string name) => cluster.Play(name, PartitionChange.None);
}
