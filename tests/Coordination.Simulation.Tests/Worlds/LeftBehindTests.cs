using Coordination.Simulation.FaultPairs;
using Coordination.Simulation.Nodes;
using Coordination.Simulation.Replication.Clients;
using Coordination.Simulation.Replication.Hosts;
using Coordination.Simulation.Worlds;

namespace Coordination.Simulation.Tests.Worlds;

public sealed class LeftBehindTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_full_member_that_has_missed_writes_sends_clients_away_also_when_the_others_are_full_or_gone(bool areFull)
    {
        var options = PairScenario.Describe(1, new(Nodes: 4, Partitions: 1)) with { Nodes = 3, HasWitness = false };
        var (world, pause) = (new World(options, null), TimeSpan.FromSeconds(8));

        var result = world.Run(() =>
        {
            world.Pass(pause);
            var (machines, leader) = (world.Population.Machines, (HostedMachine)world.Population.FindLeaderMachine(0)!);
            var full = (HostedMachine)machines.First(machine => machine != leader);
            full.Space = FreeSpace.Exhausted;
            world.Pass(pause);
            ReplicationClients.Put(leader.Find(0)!);
            world.Pass(pause);

            machines.Except([full]).ToList().ForEach(areFull ? static other => other.Space = FreeSpace.Exhausted : world.Power.Kill);
            world.Pass(pause);
            Assert.True(full.Find(0)!.IsBypassed);
            Assert.False(leader.Find(0) is { IsBypassed: true });

            world.Power.Heal(machines);
            world.Pass(pause);
            Assert.False(full.Find(0)!.IsBypassed);
        });

        Assert.Null(result.Violation);
    }
}
