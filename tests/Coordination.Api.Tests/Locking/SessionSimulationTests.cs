using Coordination.Api.Tests.Locking.Sessions;
using Coordination.Processes;

namespace Coordination.Api.Tests.Locking;

public sealed class SessionSimulationTests
{
    private static readonly string[] Situations =
    [
        "Granted", "Lost", "Released", "Frozen", "Crashed", "Lagging", "Mute", "isolations", "replacements", "sign-ins", "resumed sessions",
        "expired tokens", "expired leases", "CutOff", "failed leaders", "snapshots",
    ];

    /// <summary>The variable SESSION_SEEDS sets another number of seeds.</summary>
    [Fact]
    public void A_session_holds_only_what_is_confirmed_and_loses_nothing_while_it_reaches_a_majority()
    {
        Dictionary<string, int> counts = [];
        for (var seed = 0; seed < (TestSetting.Number("SESSION_SEEDS") ?? 100); seed++)
        {
            var failure = new SessionWorld(seed, counts).Run();
            Assert.True(failure is null, $"Seed {seed}: {failure}");
        }

        TestContext.Current.TestOutputHelper!.WriteLine(string.Join(' ', counts));
        Assert.All(Situations, situation => Assert.InRange(counts.GetValueOrDefault(situation), 10, int.MaxValue));
    }
}
