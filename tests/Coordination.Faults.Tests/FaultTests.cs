using Coordination.Faults.Tests.Rounds;

namespace Coordination.Faults.Tests;

/// <summary>
/// Applies every fault once. FAULT_SEED repeats the random choices of an earlier run, but not the exact timing of the processes.
/// </summary>
public sealed class FaultTests(SharedCluster cluster) : IClassFixture<SharedCluster>
{
    /// <summary>One fault of each kind, for the landing gate.</summary>
    private static readonly string[] Typical = ["kill-leader", "pause-leader", "cut-leader", "delays", "resets", "clock-leader"];

    public static TheoryData<string> TypicalNames => new(Typical);

    public static TheoryData<string> Names => new(FaultCatalog.All.Select(fault => fault.Name).Except(Typical));

    [Theory, MemberData(nameof(TypicalNames))]
    public Task A_typical_fault_breaks_no_promise(string name) => cluster.Play(name, PartitionChange.None);

    [Theory, MemberData(nameof(Names))]
    public Task A_fault_breaks_no_promise(string name) => cluster.Play(name, PartitionChange.None);
}
