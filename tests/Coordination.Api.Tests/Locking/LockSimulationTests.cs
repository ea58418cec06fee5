using Coordination.Api.Tests.Locking.Simulation;
using Coordination.Processes;

namespace Coordination.Api.Tests.Locking;

public sealed class LockSimulationTests
{
    private static readonly string[] Situations =
    [
        "Queued", "Granted", "Busy", "Lost", "Released", "Refused", "merged writes", "late writes", "repeated requests", "silent streams",
        "snapshots", "waiting entries", "Registered", "outdated registrations", "Changed", "Renewed", "failed renewals", "confirmations",
    ];

    /// <summary>The variable LOCK_SEEDS sets another number of seeds.</summary>
    [Fact]
    public void Locks_exclude_each_other_and_every_caller_learns_its_state_under_faults()
    {
        Dictionary<string, int> counts = [];
        for (var seed = 0; seed < (TestSetting.Number("LOCK_SEEDS") ?? 500); seed++)
        {
            var failure = Record.Exception(new LockWorld(seed, counts).Run);
            Assert.True(failure is null, $"Seed {seed}: {failure}");
        }

        TestContext.Current.TestOutputHelper!.WriteLine(string.Join(' ', counts));
        Assert.All(Situations, situation => Assert.InRange(counts.GetValueOrDefault(situation), 10, int.MaxValue));
    }
}
