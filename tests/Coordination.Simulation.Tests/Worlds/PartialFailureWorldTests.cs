using Coordination.Simulation.CommandLine;
using Coordination.Simulation.Worlds;

namespace Coordination.Simulation.Tests.Worlds;

[Trait("Tier", "System")]
public sealed class PartialFailureWorldTests
{
    [Theory]
    [InlineData("--nodes 3")]
    [InlineData("--nodes 5")]
    [InlineData("--witness")]
    [InlineData("--sites")]
    public void A_healthy_majority_serves_during_each_partial_failure(string cluster)
    {
        var overrides = ArgumentParser.Parse($"--partial-failures --partitions 3 --steps 2000 {cluster}".Split(' ')).Overrides;
        for (ulong seed = 1; seed <= 2; seed++)
        {
            var result = new World(WorldOptionsDraw.Draw(seed, overrides), null).Run();

            Assert.True(result.Violation is null, $"{result.Options}: {result.Violation}");
        }
    }
}
