using Coordination.Formats;
using Coordination.Proxy;
using Coordination.Rollouts;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.ProxyScenarios;

/// <summary>Runs rollouts with the proxy's counter and decision, simulated requests and simulated time. It decides once a second.</summary>
internal static class RolloutSimulation
{
    /// <summary>Runs one rollout for each seed from 1 on.</summary>
    public static RolloutOutcome[] Run(Scenario scenario, RolloutSettings settings, int count) =>
        [.. Enumerable.Range(1, count).Select(seed => Run(scenario, settings, new Random(seed)))];

    private static RolloutOutcome Run(Scenario scenario, RolloutSettings settings, Random random)
    {
        var time = new FakeTimeProvider();
        var rollout = Rollout.Start("1", "2", settings, time.GetUtcNow());
        var counter = new RunningStep(rollout, time);
        var (requests, errors, second) = (0L, 0L, 0);
        for (; rollout.IsRunning; second++)
        {
            var share = rollout.Percent!.Value;
            bool[] pauses = [random.NextDouble() < scenario.Pauses, random.NextDouble() < scenario.Pauses];
            bool[] bursts = [random.NextDouble() < scenario.Bursts, random.NextDouble() < scenario.Bursts];
            for (var request = 0; request < scenario.RequestsPerSecond; request++)
            {
                var version = random.Next(100) < share ? 1 : 0;
                var (hasFailed, milliseconds) = scenario.Draw(random, version == 1, second);
                hasFailed |= bursts[version];
                var elapsed = TimeSpan.FromMilliseconds(milliseconds + (pauses[version] ? 500 : 0));
                var result = hasFailed ? CallOutcome.ServerError : CallOutcome.Success;
                counter.Count(version == 1 ? rollout.To : rollout.From, result, elapsed);
                (requests, errors) = (requests + version, errors + (hasFailed ? version : 0));
            }

            time.Advance(TimeSpan.FromSeconds(1));
            if (rollout.After(RolloutJudge.Decide(rollout, counter.Read()), time.GetUtcNow()) is { } next)
            {
                (rollout, counter) = (next, new RunningStep(next, time));
            }
        }

        return new RolloutOutcome(rollout.State == RolloutState.RolledBack, requests, errors, second);
    }
}
