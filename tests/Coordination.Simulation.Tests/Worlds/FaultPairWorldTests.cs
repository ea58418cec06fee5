using Coordination.Simulation.FaultPairs;
using Coordination.Simulation.Worlds;

namespace Coordination.Simulation.Tests.Worlds;

[Trait("Tier", "System")]
public sealed class FaultPairWorldTests
{
    [Fact]
    public void A_healthy_majority_serves_and_settles_with_each_pair_of_faults_during_a_membership_change()
    {
        var results = Enumerable.Range(0, PairScenario.PairCount)
            .Select(static seed => new World(WorldOptionsDraw.Draw((ulong)seed, new(HasFaultPair: true)), null).Run()).ToList();

        Assert.All(results, static result => Assert.True(result.Violation is null, $"{result.Options}: {result.Violation}"));
        Assert.Contains(results, static result => result.Statistics.Discards > 0);
    }
}
