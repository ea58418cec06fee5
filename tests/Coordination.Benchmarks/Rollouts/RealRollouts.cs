using System.Diagnostics;
using System.Text.Json.Nodes;
using Coordination.Benchmarks.Proxies;
using Coordination.Client;
using Coordination.Fixtures;
using Coordination.Formats;
using Coordination.ProxyScenarios;
using Microsoft.AspNetCore.Http;

namespace Coordination.Benchmarks.Rollouts;

/// <summary>Runs rollouts through running proxies. The instances are in this process, and count their requests themselves.</summary>
internal sealed class RealRollouts(Uri store, ProxyPort[] proxies, RolloutSettings settings, CancellationToken cancellation)
    : IAsyncDisposable
{
    /// <summary>The limit of pending requests of one service. On a busy machine, the rate drops and no backlog grows.</summary>
    private const int PendingMax = 20;

    private readonly CoordinationClient _client = new(store.ToString());
    private readonly HttpClient _http = new();
    private readonly WaitOptions _wait = new() { Limit = TimeSpan.FromMinutes(5), Cancellation = cancellation };

    /// <summary>Waits until the proxies forward requests.</summary>
    public async Task UntilServedAsync(IEnumerable<Contender> programs)
    {
        await using var instance = await Backend.StartAsync("ready");
        await new TestRollout(_client, "ready").RegisterAsync("1", instance.Port);
        await Task.WhenAll(programs.Select(program => program.UntilAnsweredAsync("/ready", cancellation)));
    }

    /// <summary>Starts a rollout, and sends requests at a fixed rate until all proxies know its end.</summary>
    public async Task<RolloutOutcome> RunAsync(Scenario scenario, int seed)
    {
        var (random, errors) = (new Random(seed), 0);
        await using var old = await Backend.StartAsync("old", context => RespondAsync(context, isNew: false));
        await using var next = await Backend.StartAsync("new", context => RespondAsync(context, isNew: true));
        var rollout = new TestRollout(_client, $"service-{seed}");
        await rollout.RegisterAsync("1", old.Port);
        await rollout.RegisterAsync("2", next.Port);
        await rollout.StartAsync(settings);
        await UntilPercentAsync(rollout.Service, settings.Steps[0]);

        var clock = Stopwatch.StartNew();
        var ending = UntilEndedAsync(rollout);
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        List<Task> requests = [];
        for (var due = 0; !ending.IsCompleted; await pace.WaitForNextTickAsync(cancellation))
        {
            requests.RemoveAll(static request => request.IsCompletedSuccessfully);
            for (; due < clock.Elapsed.TotalSeconds * scenario.RequestsPerSecond; due++)
            {
                if (requests.Count < PendingMax)
                {
                    requests.Add(SendAsync(new Uri(proxies[due % proxies.Length].Url, rollout.Service)));
                }
            }
        }

        await Task.WhenAll(requests);
        return new RolloutOutcome(await ending == RolloutState.RolledBack, next.Requests, errors, clock.Elapsed.TotalSeconds);

        async Task RespondAsync(HttpContext context, bool isNew)
        {
            (bool HasFailed, double Milliseconds) drawn;
            lock (random)
            {
                drawn = scenario.Draw(random, isNew, second: 0);
                errors += isNew && drawn.HasFailed ? 1 : 0;
            }

            // The latency that the scenario gives this response.
            await Task.Delay(TimeSpan.FromMilliseconds(drawn.Milliseconds), cancellation);
            context.Response.StatusCode = drawn.HasFailed ? StatusCodes.Status500InternalServerError : StatusCodes.Status200OK;
        }
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _client.DisposeAsync();
    }

    private async Task SendAsync(Uri url) => (await _http.GetAsync(url, cancellation)).Dispose();

    private async Task<string> UntilEndedAsync(TestRollout rollout)
    {
        var ended = await Eventually.Returns(rollout.ReadAsync, static stored => !stored.IsRunning, options: _wait);
        await UntilPercentAsync(rollout.Service, ended.Percent);
        return ended.State;
    }

    /// <summary>Waits until each proxy has both instances, and gives this share to the new version.</summary>
    private Task UntilPercentAsync(string service, int? percent) => Task.WhenAll(proxies.Select(proxy => Eventually.Equal(
        percent,
        async () => JsonNode.Parse(await _http.GetStringAsync(new Uri($"{proxy.AdminUrl}/admin"), cancellation))!["services"]!.AsArray()
            .Where(each => (string?)each!["name"] == service && each["instances"]!.AsArray().Count == 2)
            .SelectMany(static each => each!["policy"]!["split"]?.AsArray() ?? []).Where(static share => (string?)share!["version"] == "2")
            .Select(static share => (int?)share!["weight"]).FirstOrDefault(),
        options: _wait)));
}
