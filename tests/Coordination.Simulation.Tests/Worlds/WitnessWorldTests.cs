using Coordination.Simulation.StateMachines;
using Coordination.Simulation.Worlds;

namespace Coordination.Simulation.Tests.Worlds;

/// <summary>Worlds in which each partition begins with two or four full voters and a witness.</summary>
[Trait("Tier", "System")]
public sealed class WitnessWorldTests
{
    public static TheoryData<string> Profiles => [.. Enum.GetNames<FaultProfile>().Where(static name => name != "Failover")];

    [Theory]
    [MemberData(nameof(Profiles))]
    public void No_rule_is_violated(string profile) => Run(profile, ReplicaKind.Core, seeds: 12);

    [Theory]
    [MemberData(nameof(Profiles))]
    public void No_rule_is_violated_with_production_replicas(string profile) => Run(profile, ReplicaKind.Production, seeds: 6);

    [Theory]
    [InlineData(false, 24)]
    [InlineData(true, 4)]
    public void Two_sites_and_a_witness_survive_the_loss_of_either_site(bool isProduction, ulong seeds)
    {
        var replicas = isProduction ? ReplicaKind.Production : ReplicaKind.Core;
        var overrides = new WorldOverrides(null, 1, null, 6_000, StateMachineKind.Registers, replicas, HasSites: true);
        for (ulong seed = 1; seed <= seeds; seed++)
        {
            var result = new World(WorldOptionsDraw.Draw(seed, overrides), null).Run();
            Assert.True(result.Violation is null, $"{result.Options}: {result.Violation}");
        }
    }

    private static void Run(string profile, ReplicaKind replicas, ulong seeds)
    {
        for (ulong seed = 1; seed <= seeds; seed++)
        {
            var nodes = seed % 4 == 0 ? 4 : 3;
            var overrides = new WorldOverrides(
                nodes, 2, Enum.Parse<FaultProfile>(profile), 15_000, StateMachineKind.Registers, replicas, HasWitness: true);
            var result = new World(WorldOptionsDraw.Draw(seed, overrides), null).Run();
            Assert.True(result.Violation is null, $"{result.Options}: {result.Violation}");
        }
    }
}
