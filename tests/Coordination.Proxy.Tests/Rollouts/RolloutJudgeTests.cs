using System.Text;
using Coordination.Formats;
using Coordination.Rollouts;

namespace Coordination.Proxy.Tests.Rollouts;

public sealed class RolloutJudgeTests
{
    private const string Stored = """
        {"id":"a","from":"1","to":"2","settings":{"steps":[5,25],"stepSeconds":60,"requests":200,"errorMargin":0.1,"latencyMargin":50},
         "state":"running","step":1}
        """;

    private static readonly Rollout Running = Rollout.Start("1", "2", RolloutSettings.Default, DateTimeOffset.UnixEpoch);

    [Theory]
    [InlineData(600, 199, 0, "Wait", "Too few requests: version 2 has had 199 of the 200")]
    [InlineData(59, 200, 0, "Wait", "1 s of this step are left")]
    [InlineData(60, 200, 0, "Advance", "has passed")]
    [InlineData(60, 200, 3, "Wait", "may be worse, so this step waits for up to 2000 requests")]
    [InlineData(60, 2_000, 12, "Advance", "has passed")]
    [InlineData(1, 1, 1, "Wait", "Too few requests")]
    [InlineData(1, 5, 5, "RollBack", "Version 2 failed 5 of 5 requests (100 %), and version 1 failed 4 of 4000 requests (0.1 %)")]
    public void A_step_ends_by_its_time_its_requests_and_its_errors(int seconds, int requests, int errors, string action, string text)
    {
        var verdict = RolloutJudge.Decide(Running, new StepCounts(seconds, new(4_000, 4, []), new(requests, errors, [])));

        Assert.Equal(action, $"{verdict.Action}");
        Assert.Contains(text, verdict.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, 200, "RollBack")]
    [InlineData(0, 30, "Wait")]
    [InlineData(0, 20, "Advance")]
    [InlineData(4_000, 200, "Advance")]
    public void Client_errors_count_beyond_a_wide_margin_over_those_of_the_old_version(int old, int next, string action) => Assert.Equal(
        action, $"{RolloutJudge.Decide(Running, new StepCounts(60, new(4_000, 0, [], old), new(200, 0, [], next))).Action}");

    [Fact]
    public void Only_a_step_that_waits_ends_at_the_deadline()
    {
        var (waiting, passed) = (new RolloutVerdict(RolloutAction.Wait, ""), new RolloutVerdict(RolloutAction.Advance, ""));
        var deadline = DateTimeOffset.UnixEpoch + TimeSpan.FromHours(24, 3);

        Assert.Null(Running.After(waiting, deadline.AddSeconds(-1)));
        Assert.Equal(RolloutState.RolledBack, Running.After(waiting, deadline)?.State);
        Assert.Equal(RolloutState.Running, Running.After(passed, deadline)?.State);
        Assert.Null(Rollout.Start("1", "2", RolloutSettings.Default, default, TimeSpan.Zero).After(waiting, deadline));
    }

    [Fact]
    public void The_statistic_has_its_exact_value_for_small_counts()
    {
        // The averaged likelihoods are 3/8 for each version, and the best common rate of 1/2 gives 1/16.
        var (evidence, suspicion) = SequentialTest.Compare(new Proportion(0, 2), new Proportion(2, 2), margin: 0);

        Assert.Equal(Math.Log(9.0 / 4), evidence, 6);
        Assert.Equal(Math.Log(16), suspicion, 6);
    }

    [Fact]
    public void A_test_after_every_request_keeps_its_level_which_the_ordinary_likelihood_ratio_does_not()
    {
        const int Runs = 100;
        const double Level = 0.05;

        // Half of the 90 % quantile of χ² with one degree of freedom: a one-sided test with the same level.
        const double OrdinaryLimit = 1.353;
        var (sequential, ordinary) = (0, 0);
        for (var seed = 0; seed < Runs; seed++)
        {
            var random = new Random(seed);
            var (old, @new, evidence, suspicion) = (default(Proportion), default(Proportion), 0.0, 0.0);
            for (var request = 1; request <= 300; request++)
            {
                old = new Proportion(old.Count + (random.NextDouble() < 0.2 ? 1 : 0), request);
                @new = new Proportion(@new.Count + (random.NextDouble() < 0.2 ? 1 : 0), request);
                var result = SequentialTest.Compare(old, @new, margin: 0);
                (evidence, suspicion) = (Math.Max(evidence, result.Evidence), Math.Max(suspicion, result.Suspicion));
            }

            sequential += evidence >= -Math.Log(Level) ? 1 : 0;
            ordinary += suspicion >= OrdinaryLimit ? 1 : 0;
        }

        Assert.InRange(sequential, 0, Runs * Level);
        Assert.InRange(ordinary, 3 * Runs * Level, Runs);
    }

    [Fact]
    [Trait("Tier", "System")]
    public void Good_versions_complete_despite_common_outages_and_a_cold_start()
    {
        Scenario[] scenarios = [new("equal", 0.05, 0.05), new("outages") { HasOutages = true }, new("cold") { ColdSeconds = 15 }];

        Assert.All(scenarios, static scenario => Assert.DoesNotContain(Simulate(scenario), static outcome => outcome.IsRolledBack));
    }

    [Fact(Explicit = true)]
    [Trait("Tier", "System")]
    public void Versions_within_the_margins_are_rolled_back_no_more_often_than_promised()
    {
        const int Seeds = 1_000;

        Assert.All(Scenario.WithinMargins, static scenario => Assert.InRange(
            RolloutSimulation.Run(scenario, RolloutSettings.Default, Seeds).Count(static outcome => outcome.IsRolledBack),
            0, Seeds * RolloutJudge.FalseAlarmsMax));
    }

    [Fact]
    public void Bad_versions_are_rolled_back_after_few_requests()
    {
        Assert.All(Simulate(new("failing", NewErrors: 1)), static outcome => Assert.True(outcome is { IsRolledBack: true, Errors: < 20 }));
        Assert.All(Simulate(new("some", NewErrors: 0.05)), static outcome => Assert.True(outcome is { IsRolledBack: true, Errors: < 40 }));
        Assert.All(Simulate(new("slow") { Slowdown = 4 }), static outcome => Assert.True(outcome is { IsRolledBack: true, Seconds: < 40 }));
    }

    [Fact]
    public void The_time_of_a_step_begins_with_the_new_version_and_continues_at_a_proxy_that_starts_later()
    {
        var time = new FakeTimeProvider();
        var counter = new RunningStep(Running, time);
        counter.Count("1", CallOutcome.Success, TimeSpan.Zero);
        counter.Count("3", CallOutcome.ServerError, TimeSpan.Zero);
        time.Advance(TimeSpan.FromHours(1));
        Assert.Equal((0, 1, 0), (counter.Read().Seconds, counter.Read().Old.Requests, counter.Read().New.Requests));

        counter.CatchUp(40);
        counter.Count("2", CallOutcome.Success, TimeSpan.FromMilliseconds(2));
        time.Advance(TimeSpan.FromSeconds(2));
        counter.CatchUp(41);

        Assert.Equal(
            """{"seconds":42,"old":{"requests":1,"errors":0,"durations":[]},"new":{"requests":1,"errors":0,"durations":[0,0,0,0,1]}}""",
            Encoding.UTF8.GetString(counter.Read().Write()));
    }

    [Theory]
    [InlineData("\"step\":1", "\"step\":2")]
    [InlineData("[5,25]", "[25,5]")]
    [InlineData("[5,25]", "null")]
    [InlineData("running", "paused")]
    [InlineData("\"from\":\"1\",", "")]
    public void A_stored_rollout_with_an_invalid_field_is_not_read(string valid, string invalid)
    {
        Assert.Equal(25, Rollout.Find(Encoding.UTF8.GetBytes(Stored))?.Percent);
        Assert.Null(Rollout.Find(Encoding.UTF8.GetBytes(Stored.Replace(valid, invalid, StringComparison.Ordinal))));
    }

    private static RolloutOutcome[] Simulate(Scenario scenario) => RolloutSimulation.Run(scenario, RolloutSettings.Default, count: 10);
}
