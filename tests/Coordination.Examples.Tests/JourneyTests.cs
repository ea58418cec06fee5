namespace Coordination.Examples.Tests;

/// <summary>
/// Takes an application from the template through dev mode to the five-command cluster, and through routine events under traffic and a
/// held lock. <c>JOURNEY_SEED</c> repeats an order.
/// </summary>
public sealed class JourneyTests
{
    private readonly int _seed = TestSetting.Number("JOURNEY_SEED") ?? Random.Shared.Next();

    [Fact(Explicit = true)]
    public Task One_setting_outlasts_the_routine_events() => Run(
        previous: "",
        Shuffle(
            "rotate_password", "rotate_ca_six_times", "move_one_member", "move_all_members", "replace_all_machines", "lose_all_machines"));

    /// <summary>Only an upgraded cluster can be rolled back. Its settings have no DNS name, so some of its addresses must stay.</summary>
    [Fact(Explicit = true)]
    public async Task A_setting_of_the_previous_release_outlasts_an_upgrade_and_a_rollback()
    {
        var built = await ProgramRun.Expect(
            RepositoryFile.Find("tests/previous-release.sh"), [], TimeSpan.FromMinutes(15), TestContext.Current.CancellationToken);

        await Run(
            built.Output.Trim(),
            $"upgrade {Shuffle("roll_one_member_back", "rotate_password", "rotate_ca_six_times", "move_one_member")} finalize");
    }

    private string Shuffle(params string[] events)
    {
        new Random(_seed).Shuffle(events);
        return string.Join(' ', events);
    }

    private Task Run(string previous, string events)
    {
        TestContext.Current.TestOutputHelper?.WriteLine($"JOURNEY_SEED={_seed}: {events}");
        return FiveCommandScript.Run(
            $"seed={_seed} previous='{previous}'; before_cluster", $"on_cluster {events}", "development", "journey", "events");
    }
}
