using Coordination.Faults.Tests.Rounds;

namespace Coordination.Faults.Tests;

/// <summary>
/// Judges the histories and watches of an Orleans client, whose gateways and grains fail with their members. FAULT_GRAINS=1 applies every
/// fault.
/// </summary>
public sealed class GrainFaultTests(GrainFaultTests.GrainCluster cluster) : IClassFixture<GrainFaultTests.GrainCluster>
{
    public static TheoryData<string> Names => TestSetting.Number("FAULT_GRAINS") is null
        ? ["kill-leader", new TheoryDataRow<string>("resets").WithTrait("Tier", "Long")]
        : new(FaultCatalog.All.Select(static fault => fault.Name));

    [Theory, MemberData(nameof(Names))]
    public Task A_fault_breaks_no_promise_of_grains(string name) => cluster.Shared.Play(name, PartitionChange.None);

    public sealed class GrainCluster : IAsyncDisposable
    {
        public SharedCluster Shared { get; } = new(members: 3, usesGrains: true);

        public ValueTask DisposeAsync() => Shared.DisposeAsync();
    }
}
