using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Server;

namespace Coordination.Proxy.Tests.Monitoring;

/// <summary>Evaluates the dashboards and alerts of the repository in a real Prometheus, with the metrics of real servers.</summary>
[Trait("Tier", "System")]
public sealed partial class PrometheusTests
{
    private const string Job = "servers";

    private static readonly string[] Dashboards = ["cluster", "partitions", "recipes", "proxy"];

    /// <summary>Panels that are empty until something happens that does not happen here, such as a failure.</summary>
    private static readonly string[] EmptyPanels =
    [
        "cluster: Failed requests", "recipes: Failed calls", "recipes: Open watches and waits", "proxy: Refused requests",
        "proxy: TCP connections",
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Panels_have_data_and_alerts_can_be_evaluated()
    {
        var program = await DebianPackage.Require("prometheus", "prometheus", Token);
        var nodes = await StartClusterAsync();
        try
        {
            await using var proxy = await TestProxy.StartAsync(nodes[0].ClientUrl);
            await using var backend = await Backend.StartAsync("shop-1");
            await using var client = new CoordinationClient(nodes[0].ClientUrl.ToString());
            await using var registration = await new ServiceRegistry(client.Root)
                .RegisterAsync(backend.Of("shop"), cancellationToken: Token);
            await proxy.UntilDestinations("shop", 1);
            Assert.Equal(200, await proxy.GetStatus("/shop/"));
            await using var prometheus = new PrometheusServer(
                program, (Job, [.. nodes.Select(static node => node.ClientUrl), proxy.Admin]));

            foreach ((var panel, var query, var legend) in Dashboards.SelectMany(ReadQueries))
            {
                var isEmpty = EmptyPanels.Contains(panel);
                var data = await prometheus.UntilAsync(
                    $"query?query={Uri.EscapeDataString(query)}", data => isEmpty || data["result"]!.AsArray().Count > 0);
                Assert.All(data["result"]!.AsArray(), series => Assert.All(
                    Label().Matches(legend), label => Assert.True(
                        series!["metric"]![label.Groups[1].Value] is not null, $"{panel} has no label for {label}.")));
            }

            var rules = await prometheus.UntilAsync(
                "rules", static data => Rules(data).All(static rule => (string?)rule!["health"] != "unknown"));
            Assert.All(Rules(rules), static rule => Assert.Equal((string?)null, (string?)rule!["lastError"]));
        }
        finally
        {
            await Task.WhenAll(nodes.Select(static node => node.DisposeAsync().AsTask()));
        }
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Alerts_fire_when_they_should()
    {
        var program = await DebianPackage.Require("prometheus", "promtool", Token);
        await ProgramRun.Expect(
            program, ["test", "rules", RepositoryFile.Find("deploy/monitoring/prometheus/alerts.test.yml")],
            TimeSpan.FromMinutes(2), Token);
    }

    private static IEnumerable<JsonNode?> Rules(JsonNode data) =>
        data["groups"]!.AsArray().SelectMany(static group => group!["rules"]!.AsArray());

    /// <summary>Returns the queries of a dashboard as Grafana sends them.</summary>
    private static IEnumerable<(string Panel, string Query, string Legend)> ReadQueries(string dashboard) =>
        from panel in JsonNode.Parse(RepositoryFile.Read($"deploy/monitoring/grafana/{dashboard}.json"))!["panels"]!.AsArray()
        from target in panel["targets"]!.AsArray()
        let query = ((string)target["expr"]!).Replace("$__rate_interval", "5m", StringComparison.Ordinal)
            .Replace("$job", Job, StringComparison.Ordinal)
        select ($"{dashboard}: {panel["title"]}", query, (string)target["legendFormat"]!);

    private static async Task<CoordinatorNode[]> StartClusterAsync()
    {
        var members = Enumerable.Range(1, 2).ToDictionary(
            static number => $"n{number}", static _ => (IReadOnlyList<Uri>)[LoopbackPorts.Find().PeerUrl]);
        return await Task.WhenAll(members.Select(member => CoordinatorNode.StartEmbeddedAsync(
            options => options with
            {
                Name = member.Key,
                InitialCluster = members,
                InitialAdvertisePeerUrls = member.Value,
                ListenPeerUrls = member.Value,
            },
            null,
            Token)));
    }

    [GeneratedRegex(@"\{\{(\w+)\}\}")]
    private static partial Regex Label();
}
