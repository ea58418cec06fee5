namespace Coordination.Consul.Tests.Clients;

/// <summary>
/// Debian's Prometheus is built without <c>consul_sd_configs</c>, so this test needs another one; see docs/internals/testing.md.
/// </summary>
public sealed class PrometheusTests
{
    [Fact(Explicit = true)]
    public async Task Targets_follow_the_registry_after_a_kill()
    {
        await using var cluster = await ConsulCluster.StartAsync(size: 3);
        await using var remote = await RemoteAgent.StartAsync(cluster);
        await using var recorder = await CallRecorder.StartAsync(remote.Agent, "prometheus");
        using var target = new LoopbackService();
        var port = target.EndPoint.Port;
        await remote.Agent.PutAsync("agent/service/register", $$"""{"Name":"first","Port":{{port}},"Tags":["scraped"]}""");
        await remote.Agent.PutAsync("agent/service/register", $$"""{"Name":"other","Port":{{port}}}""");
        using var program = new ResolverProgram();
        var configuration = program.Write("prometheus.yml", $"""
            scrape_configs:
              - job_name: services
                consul_sd_configs:
                  - server: 127.0.0.1:{recorder.Agent.Port}
                    tags: [scraped]
                    refresh_interval: 1s
            """);
        var address = $"127.0.0.1:{ReservedPorts.Next()}";
        program.Start(
            Environment.GetEnvironmentVariable("PROMETHEUS_EXECUTABLE") ?? "prometheus", $"--config.file={configuration}",
            $"--storage.tsdb.path={program.PathOf("data")}", $"--web.listen-address={address}");
        using var client = new HttpClient { BaseAddress = new Uri($"http://{address}") };
        await ExpectAsync(client, "first");

        var agent = cluster.Agents[await cluster.KillLeaderAsync() == 0 ? 1 : 0];
        await agent.PutAsync("agent/service/register", $$"""{"Name":"second","Port":{{port}},"Tags":["scraped"]}""");
        await agent.PutAsync("agent/service/deregister/first");

        await ExpectAsync(client, "second");
    }

    private static Task ExpectAsync(HttpClient client, string service) => Eventually.Holds(
        async () => JsonNode.Parse(await client.GetStringAsync("/api/v1/targets?state=active", Cancelled))!["data"]!["activeTargets"]!
            .AsArray().Select(static target => (string?)target!["discoveredLabels"]!["__meta_consul_service"]).SequenceEqual([service]),
        options: WhileStarting);
}
