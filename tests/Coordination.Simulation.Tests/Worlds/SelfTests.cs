using Coordination.Raft.Reads;
using Coordination.Simulation.Checkers;
using Coordination.Simulation.Worlds;

namespace Coordination.Simulation.Tests.Worlds;

/// <summary>Worlds that violate basic assumptions on purpose. Checkers that do not notice this would not notice a bug either.</summary>
public sealed class SelfTests
{
    [Fact]
    public void Disks_with_ineffective_syncs_are_detected()
    {
        var overrides = new WorldOverrides(3, 2, FaultProfile.Crashes, 20_000);
        Assert.Contains(Rules.Recovery, BrokenRules(overrides, options => options with { DisksLie = true }));
    }

    [Fact]
    [Trait("Tier", "System")]
    public void Lease_reads_with_unreliable_clocks_are_detected()
    {
        var overrides = new WorldOverrides(3, 1, FaultProfile.Partitions, 20_000);
        var broken = BrokenRules(
            overrides,
            options => options with
            {
                DriftPercent = 80,
                ClientInterval = 1_000,
                FaultInterval = 50_000,
                FaultDuration = 400_000,
                Core = options.Core with
                {
                    ElectionTimeoutTicks = 10,
                    HeartbeatTicks = 1,
                    ReadConfirmation = ReadConfirmation.Lease,
                    LeaseDriftTicks = 1,
                    QuiesceAfterTicks = 0,
                },
            });
        Assert.Contains(Rules.LinearizableRead, broken);
    }

    /// <summary>
    /// Returns the rules that are violated in some worlds of this kind. Liveness rules do not count, since a group may be unable to work
    /// with such clocks.
    /// </summary>
    private static HashSet<string> BrokenRules(WorldOverrides overrides, Func<WorldOptions, WorldOptions> change)
    {
        var rules = new HashSet<string>();
        for (ulong seed = 1; seed <= 60; seed++)
        {
            if (new World(change(WorldOptionsDraw.Draw(seed, overrides)), null).Run().Violation is { } violation)
            {
                rules.Add(violation.Rule);
            }
        }

        return rules;
    }
}
