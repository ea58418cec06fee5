using System.Diagnostics;
using Coordination.Formats;
using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.AspNetCore.Http;

namespace Coordination.Proxy.Tests.Rollouts;

/// <summary>Measures the figures of docs/operations/rollouts.md.</summary>
[Trait("Tier", "System")]
public sealed class RolloutFigures(TestStore store, ITestOutputHelper output) : IClassFixture<TestStore>
{
    private const int Seeds = 1_000;

    /// <summary>The limit of pending requests of one service. On a busy machine, the rate drops and no backlog grows.</summary>
    private const int PendingMax = 20;

    private static readonly Scenario Equal = new("equal, 0.1 % errors");
    private static readonly Scenario Broken = new("all requests fail", NewErrors: 1);
    private static readonly Scenario Failing = new("10 % errors", NewErrors: 0.1);
    private static readonly Scenario Slow = new("3 times as slow") { Slowdown = 3 };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public void Simulated()
    {
        Scenario[] withinMargins =
        [
            Equal, new("equal, 5 % errors", 0.05, 0.05), Equal with { Name = "equal, 5 requests a second", RequestsPerSecond = 5 },
            new("at the error margin, 1.1 % against 1 %", 0.01, 0.011), new("at the latency margin") { Slowdown = 1.5 },
            new("common outages") { HasOutages = true }, new("cold start") { ColdSeconds = 15 },
        ];
        Scenario[] others =
        [
            new("pauses") { Pauses = 1.0 / 60 }, new("bursts") { Bursts = 1.0 / 600 }, Broken,
            Broken with { Name = "all requests fail, 1,000 a second", RequestsPerSecond = 1_000 }, Failing,
            Failing with { Name = "10 % errors, 5 requests a second", RequestsPerSecond = 5 }, new("2 % errors", NewErrors: 0.02),
            new("1 % errors", NewErrors: 0.01), new("0.5 % errors", NewErrors: 0.005), Slow, new("2.5 times as slow") { Slowdown = 2.5 },
            new("twice as slow") { Slowdown = 2 }, new("10 % are 20 times as slow") { Slowdown = 20, SlowShare = 0.1 },
            new("2 % are 20 times as slow") { Slowdown = 20, SlowShare = 0.02 },
        ];
        foreach (var scenario in withinMargins.Concat(others))
        {
            var outcomes = RolloutSimulation.Run(scenario, RolloutSettings.Default, Seeds);
            output.WriteLine($"| {scenario.Name} | {RolloutOutcome.Summarize(outcomes)} |");
            var rolledBack = outcomes.Count(static outcome => outcome.IsRolledBack);
            Assert.True(!withinMargins.Contains(scenario) || rolledBack <= Seeds * RolloutJudge.FalseAlarmsMax, scenario.Name);
        }
    }

    /// <summary>Runs five rollouts at a time through three proxies, with shorter steps, and simulates the same settings.</summary>
    [Fact(Explicit = true)]
    public async Task With_real_proxies()
    {
        var settings = RolloutSettings.Default with { StepSeconds = 10, Requests = 25 };
        await using var first = await TestProxy.StartAsync(store.Url);
        await using var second = await TestProxy.StartAsync(store.Url);
        await using var third = await TestProxy.StartAsync(store.Url);
        var number = 0;
        foreach (var scenario in new[] { Broken, Failing, Slow, Equal }.Select(static one => one with { RequestsPerSecond = 50 }))
        {
            List<RolloutOutcome> outcomes = [];
            for (var round = 0; round < 4; round++)
            {
                outcomes.AddRange(await Task.WhenAll(
                    Enumerable.Range(0, 5).Select(_ => RunAsync([first, second, third], scenario, settings, ++number))));
            }

            output.WriteLine($"| {scenario.Name} | real | {RolloutOutcome.Summarize(outcomes)} |");
            output.WriteLine($"| | simulated | {RolloutOutcome.Summarize(RolloutSimulation.Run(scenario, settings, Seeds))} |");
            var rolledBack = outcomes.Count(static outcome => outcome.IsRolledBack);
            Assert.True(scenario.Name == Equal.Name ? rolledBack <= 1 : rolledBack > outcomes.Count / 2, scenario.Name);
        }
    }

    private async Task<RolloutOutcome> RunAsync(TestProxy[] proxies, Scenario scenario, RolloutSettings settings, int seed)
    {
        var (random, errors) = (new Random(seed), 0);
        await using var old = await Backend.StartAsync("old", context => RespondAsync(context, isNew: false));
        await using var next = await Backend.StartAsync("new", context => RespondAsync(context, isNew: true));
        var rollout = new TestRollout(store.Client, $"service-{seed}");
        await rollout.RegisterAsync("1", old.Port);
        await rollout.RegisterAsync("2", next.Port);
        await rollout.StartAsync(settings);
        await Task.WhenAll(proxies.Select(proxy => rollout.UntilPercent(proxy, settings.Steps[0])));

        // Requests are sent at a fixed rate until all proxies know the end.
        bool HasEnded(TestProxy proxy) => proxy.Plan.Snapshot.Rollouts[rollout.Service].Percent is 0 or 100;
        var clock = Stopwatch.StartNew();
        List<Task> requests = [];
        for (var due = 0; !proxies.All(HasEnded);)
        {
            Assert.True(clock.Elapsed < TimeSpan.FromMinutes(5), "The rollout did not end.");
            requests.RemoveAll(static request => request.IsCompletedSuccessfully);
            for (; due < clock.Elapsed.TotalSeconds * scenario.RequestsPerSecond; due++)
            {
                if (requests.Count < PendingMax)
                {
                    requests.Add(proxies[due % proxies.Length].GetStatus($"/{rollout.Service}"));
                }
            }

            // Paces the load at the scenario's rate.
            await Task.Delay(20, Token);
        }

        await Task.WhenAll(requests);
        var state = (await rollout.ReadAsync()).State;
        return new RolloutOutcome(state == RolloutState.RolledBack, next.Requests, errors, clock.Elapsed.TotalSeconds);

        async Task RespondAsync(HttpContext context, bool isNew)
        {
            (bool HasFailed, double Milliseconds) drawn;
            lock (random)
            {
                drawn = scenario.Draw(random, isNew, second: 0);
                errors += isNew && drawn.HasFailed ? 1 : 0;
            }

            // The latency that the scenario gives this response.
            await Task.Delay(TimeSpan.FromMilliseconds(drawn.Milliseconds), Token);
            context.Response.StatusCode = drawn.HasFailed ? StatusCodes.Status500InternalServerError : StatusCodes.Status200OK;
        }
    }
}
