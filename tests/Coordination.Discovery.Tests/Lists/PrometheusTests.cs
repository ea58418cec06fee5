using System.Net;
using System.Text.Json;
using Coordination.Discovery.Tests.Dns.Serving;
using Coordination.Discovery.Tests.Dns.Zones;
using Coordination.Processes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Discovery.Tests.Lists;

/// <summary>Debian's Prometheus follows the registry, with the settings in <c>docs/reference/discovery.md</c>.</summary>
[Trait("Tier", "System")]
public sealed class PrometheusTests
{
    private static readonly WaitOptions WhileStarting = WaitOptions.Despite<HttpRequestException>();

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Targets_follow_the_registry()
    {
        var prometheus = await DebianPackage.Require("prometheus", "prometheus", Cancelled);
        var registry = new TestRegistry();
        using var a = new LoopbackService();
        using var b = new LoopbackService();
        using var c = new LoopbackService();
        var first = InstanceOf(a, "orders", "a") with { Tags = ["blue"] };
        var second = InstanceOf(b, "cart", "b") with { Tags = ["blue"] };
        registry.Add(first, second, InstanceOf(b, "other", "b"));
        await using var server = await ListServer.StartAsync(
            [new IPEndPoint(IPAddress.Loopback, 0)], () => registry.Content, NullLoggerFactory.Instance, Cancelled);
        using var program = new ResolverProgram();
        var configuration = program.Write("prometheus.yml", $"""
            scrape_configs:
              - job_name: services
                scrape_interval: 1s
                http_sd_configs:
                  - url: http://{server.EndPoints[0]}/prometheus?tag=blue
                    refresh_interval: 1s
                relabel_configs:
                  - source_labels: [__meta_coordination_draining]
                    target_label: draining
            """);
        var address = $"127.0.0.1:{ReservedPorts.Next()}";
        program.Start(
            prometheus, $"--config.file={configuration}", $"--storage.tsdb.path={program.PathOf("data")}",
            $"--web.listen-address={address}");
        using var client = new HttpClient { BaseAddress = new Uri($"http://{address}") };

        await ExpectAsync(client, $"cart {b.EndPoint} false up", $"orders {a.EndPoint} false up");

        // One instance drains, one is new, and one is gone. Prometheus applies changes every five seconds.
        registry.Add(first with { IsDraining = true }, InstanceOf(c, "orders", "c") with { Tags = ["blue"] });
        registry.Remove(second);
        await ExpectAsync(client, $"orders {a.EndPoint} true up", $"orders {c.EndPoint} false up");

        // While the registry is not known, Prometheus fails to read the list, and keeps its targets.
        registry.Content = RegistryContent.Unknown;
        var failures = await CountFailuresAsync(client);
        await Eventually.Holds(async () => await CountFailuresAsync(client) >= failures + 2, options: WhileStarting);
        Assert.Equal(2, (await FindTargetsAsync(client)).Length);
    }

    /// <summary>It reads the system's list of DNS servers, which is replaced only for this process.</summary>
    [Fact]
    public async Task Targets_follow_the_registry_by_DNS()
    {
        var prometheus = await DebianPackage.Require("prometheus", "prometheus", Cancelled);

        // An address for this run, since other servers can have the port at other addresses.
        var nameServer = new IPEndPoint(
            IPAddress.Parse($"127.{Random.Shared.Next(1, 255)}.{Random.Shared.Next(1, 255)}.53"), 53);
        using var server = new TestServer(
            new DnsOptions { Listen = [nameServer] }, TestZone.Instance("orders", "127.0.0.1", 8081));
        using var program = new ResolverProgram();
        var resolvers = program.Write("resolv.conf", $"nameserver {nameServer.Address}\n");
        var configuration = program.Write("prometheus.yml", """
            scrape_configs:
              - job_name: services
                dns_sd_configs:
                  - names: [_orders._tcp.service.coordination]
                    refresh_interval: 1s
            """);
        var address = $"127.0.0.1:{ReservedPorts.Next()}";
        program.Start(
            "unshare", "--mount", "sh", "-c", "mount --bind \"$0\" /etc/resolv.conf && exec \"$@\"", resolvers, prometheus,
            $"--config.file={configuration}", $"--storage.tsdb.path={program.PathOf("data")}", $"--web.listen-address={address}");
        using var client = new HttpClient { BaseAddress = new Uri($"http://{address}") };

        await Eventually.Holds(() => HasTargetAsync(client, "7f000001.addr.coordination:8081"), options: WhileStarting);
        server.Registry.Add(TestZone.Instance("orders", "127.0.0.2", 8082));
        await Eventually.Holds(() => HasTargetAsync(client, "7f000002.addr.coordination:8082"), options: WhileStarting);
    }

    private static ServiceInstance InstanceOf(LoopbackService server, string service, string id) =>
        new() { Service = service, Id = id, Address = server.EndPoint.Address.ToString(), Port = server.EndPoint.Port };

    private static async Task<bool> HasTargetAsync(HttpClient client, string address) =>
        (await client.GetStringAsync("/api/v1/targets?state=active", Cancelled)).Contains($"\"{address}\"", StringComparison.Ordinal);

    private static Task<string[]> ExpectAsync(HttpClient client, params string[] targets) => Eventually.Returns(
        () => FindTargetsAsync(client), found => found.SequenceEqual(targets.Order(StringComparer.Ordinal)), options: WhileStarting);

    /// <summary>Returns the service, the address, the draining label and the health of each target.</summary>
    private static async Task<string[]> FindTargetsAsync(HttpClient client)
    {
        using var reply = JsonDocument.Parse(await client.GetStringAsync("/api/v1/targets?state=active", Cancelled));
        return
        [
            .. reply.RootElement.GetProperty("data").GetProperty("activeTargets").EnumerateArray()
                .Select(target => (Labels: target.GetProperty("labels"), Health: target.GetProperty("health")))
                .Select(target => $"{target.Labels.GetProperty("service")} {target.Labels.GetProperty("instance")} "
                    + $"{target.Labels.GetProperty("draining")} {target.Health}")
                .Order(StringComparer.Ordinal),
        ];
    }

    private static async Task<double> CountFailuresAsync(HttpClient client)
    {
        var metrics = await client.GetStringAsync("/metrics", Cancelled);
        return metrics.Split('\n').Where(line => line.StartsWith("prometheus_sd_http_failures_total", StringComparison.Ordinal))
            .Sum(line => double.Parse(line.Split(' ')[^1], System.Globalization.CultureInfo.InvariantCulture));
    }
}
