using System.Globalization;
using Coordination.Benchmarks.Load;
using Coordination.Benchmarks.Proxies;
using Coordination.Formats;
using Coordination.ProxyScenarios;

namespace Coordination.Benchmarks.Rollouts;

/// <summary>The "rollouts" command: measures the figures of docs/operations/rollouts.md, by simulation or with real proxies.</summary>
internal static class RolloutsCommand
{
    private const int SeedsDefault = 1_000;
    private const int RolloutsDefault = 20;

    private static readonly Scenario Broken = new("all requests fail", NewErrors: 1);
    private static readonly Scenario Failing = new("10 % errors", NewErrors: 0.1);
    private static readonly Scenario Slow = new("3 times as slow") { Slowdown = 3 };

    private static readonly Scenario[] Simulated =
    [
        .. Scenario.WithinMargins, new("pauses") { Pauses = 1.0 / 60 }, new("bursts") { Bursts = 1.0 / 600 }, Broken,
        Broken with { Name = "all requests fail, 1,000 a second", RequestsPerSecond = 1_000 }, Failing,
        Failing with { Name = "10 % errors, 5 requests a second", RequestsPerSecond = 5 }, new("2 % errors", NewErrors: 0.02),
        new("1 % errors", NewErrors: 0.01), new("0.5 % errors", NewErrors: 0.005), Slow, new("2.5 times as slow") { Slowdown = 2.5 },
        new("twice as slow") { Slowdown = 2 }, new("10 % are 20 times as slow") { Slowdown = 20, SlowShare = 0.1 },
        new("2 % are 20 times as slow") { Slowdown = 20, SlowShare = 0.02 },
    ];

    public static async Task<int> RunAsync(string[] arguments)
    {
        if (arguments is ["simulated", .. { Length: <= 1 } rest] && FindCount(rest, SeedsDefault) is { } seeds)
        {
            foreach (var scenario in Simulated)
            {
                var outcomes = RolloutSimulation.Run(scenario, RolloutSettings.Default, seeds);
                Console.WriteLine($"| {scenario.Name} | {RolloutOutcome.Summarize(outcomes)} |");
            }

            return 0;
        }

        if (arguments is [not "simulated" and var proxy, var coordinator, .. { Length: <= 2 } options]
            && FindCount(options, RolloutsDefault) is { } count && FindScenarios(options.ElementAtOrDefault(1) ?? "") is [_, ..] scenarios)
        {
            return await Interruption.RunAsync(cancellation => CompareAsync(
                ProxyPrograms.Existing(proxy), ProxyPrograms.Existing(coordinator), scenarios, count, cancellation));
        }

        await Console.Error.WriteLineAsync(
            "usage: rollouts simulated [SEEDS] | rollouts PROXY COORDINATOR [ROLLOUTS [SCENARIO]]\n"
            + "1000 seeds and 20 rollouts unless given. SCENARIO is the beginning of a name: all, 10, 3 or equal.");
        return 2;
    }

    private static int? FindCount(string[] arguments, int fallback) => arguments.Length == 0 ? fallback
        : int.TryParse(arguments[0], CultureInfo.InvariantCulture, out var count) && count > 0 ? count : null;

    private static Scenario[] FindScenarios(string begin) =>
    [
        .. new[] { Broken, Failing, Slow, Scenario.Equal }.Where(each => each.Name.StartsWith(begin, StringComparison.Ordinal))
            .Select(static each => each with { RequestsPerSecond = 50 }),
    ];

    /// <summary>Runs five rollouts at a time through three proxies, with shorter steps, and simulates the same settings.</summary>
    private static async Task CompareAsync(
        string proxy, string coordinator, Scenario[] scenarios, int count, CancellationToken cancellation)
    {
        var settings = RolloutSettings.Default with { StepSeconds = 10, Requests = 25 };
        await using var store = DiscoveryProxy.StartCoordinator(coordinator);
        await store.UntilAnsweredAsync("/readyz", cancellation);
        ProxyPort[] ports = [.. Enumerable.Range(0, 3).Select(static _ => new ProxyPort(Certificate: null, IsGrpc: false))];
        await using var first = DiscoveryProxy.StartProxy(proxy, store, ports[0]);
        await using var second = DiscoveryProxy.StartProxy(proxy, store, ports[1]);
        await using var third = DiscoveryProxy.StartProxy(proxy, store, ports[2]);
        await using var rollouts = new RealRollouts(store.Url, ports, settings, cancellation);
        await rollouts.UntilServedAsync([first, second, third]);
        var seed = 0;
        foreach (var scenario in scenarios)
        {
            List<RolloutOutcome> outcomes = [];
            foreach (var batch in Enumerable.Range(0, count).Chunk(5))
            {
                outcomes.AddRange(await Task.WhenAll(batch.Select(_ => rollouts.RunAsync(scenario, ++seed))));
            }

            Console.WriteLine($"| {scenario.Name} | real | {RolloutOutcome.Summarize(outcomes)} |");
            Console.WriteLine($"| | simulated | {RolloutOutcome.Summarize(RolloutSimulation.Run(scenario, settings, SeedsDefault))} |");
            var rolledBack = outcomes.Count(static outcome => outcome.IsRolledBack);
            if (scenario.Name == Scenario.Equal.Name ? rolledBack > 1 : rolledBack <= count / 2)
            {
                throw new LoadException($"the proxies rolled back {rolledBack} of {count} rollouts of '{scenario.Name}'.");
            }
        }
    }
}
