using Microsoft.Extensions.Time.Testing;

namespace Coordination.Consul.Tests;

/// <summary>Consul's clients and the platform's own share one registry.</summary>
public sealed class RegistryTests(SharedCluster shared)
{
    private readonly ConsulCluster _cluster = shared.Cluster;

    /// <summary>The callers are on another machine, so the members run all checks.</summary>
    private readonly Agent _agent = shared.Cluster.Agents[2] with { Header = ("X-Forwarded-For", "192.0.2.9") };

    [Fact]
    public async Task Instances_of_the_client_are_services_of_Consul()
    {
        var instance = new ServiceInstance { Service = "native", Id = "same", Address = "10.3.0.1", Zone = "eu", Note = "fine" };
        await _cluster.Registry.RegisterForLeaseAsync(instance, LeaseId.None, Cancelled);
        await _cluster.Registry.RegisterForLeaseAsync(instance with { Service = "native2", IsDraining = true }, LeaseId.None, Cancelled);
        await _cluster.Client.KeyValues.PutAsync("services/native/unreadable", "{", null, Cancelled);

        var first = Assert.Single((await _agent.GetAsync("health/service/native?passing")).Json.AsArray())!;
        var second = Assert.Single((await _agent.GetAsync("health/service/native2")).Json.AsArray())!;
        var services = (await _agent.GetAsync("agent/services")).Json;

        Assert.Equal(("eu", "fine"), ((string?)first["Service"]!["Meta"]!["zone"], (string?)first["Checks"]![0]!["Output"]));
        Assert.NotEqual((string?)first["Node"]!["ID"], (string?)second["Node"]!["ID"]);
        Assert.Equal("passing critical", await _agent.GetStatusAsync("native2"));
        Assert.Equal(("native", "native2"), ((string?)services["same"]!["Service"], (string?)services["native2/same"]!["Service"]));

        await _agent.PutAsync("agent/service/maintenance/same?enable=true");
        Assert.Empty(await _cluster.Registry.GetInstancesAsync("native", null, Cancelled));
    }

    [Fact]
    public async Task A_standby_without_weight_is_passing_when_the_weighted_instance_has_a_warning()
    {
        var primary = new ServiceInstance { Service = "standby", Id = "standby-a", Address = "10.3.0.1", Health = InstanceHealth.Warning };
        await _cluster.Registry.RegisterForLeaseAsync(primary, LeaseId.None, Cancelled);
        await _cluster.Registry.RegisterForLeaseAsync(
            primary with { Id = "standby-b", Health = InstanceHealth.Passing, Weight = 0 }, LeaseId.None, Cancelled);

        var entry = Assert.Single((await _agent.GetAsync("health/service/standby?passing")).Json.AsArray())!;

        Assert.Equal("standby-b", (string?)entry["Service"]!["ID"]);
    }

    [Fact]
    public async Task An_expired_TTL_makes_an_instance_critical_for_all_clients()
    {
        await using var cluster = await ConsulCluster.StartAsync(size: 1);
        var (agent, registry) = (cluster.Agents[0], cluster.Registry);
        await agent.PutAsync("agent/service/register", """{"Name":"expiring","Check":{"TTL":"2s","Status":"passing"}}""");
        await Eventually.Holds(async () => await registry.FindInstanceAsync("expiring", "expiring", Cancelled)
            is { Health: InstanceHealth.Critical, Note: "TTL expired" });

        Assert.Equal("critical", await agent.GetStatusAsync("expiring"));

        await agent.PutAsync("agent/service/register", """{"Name":"expiring","Check":{"TTL":"1h"}}""");
        await agent.PutAsync("agent/check/pass/service:expiring");
        Assert.Single(await registry.GetInstancesAsync("expiring", null, Cancelled));
    }

    [Fact]
    public async Task Heartbeats_write_nothing_and_a_critical_instance_is_deregistered_in_time()
    {
        await using var cluster = await ConsulCluster.StartAsync(size: 1);
        var time = new FakeTimeProvider();
        await using var remote = await RemoteAgent.StartAsync(cluster, time);
        const string Check = """{"TTL":"1h","Status":"passing","DeregisterCriticalServiceAfter":"24h"}""";
        await remote.Agent.PutAsync("agent/service/register", $$"""{"Name":"alive","Check":{{Check}}}""");
        await remote.Agent.PutAsync("agent/service/register", $$"""{"Name":"dead","Check":{{Check}}}""");

        // After these reads, both agents have the registrations.
        await cluster.Agents[0].GetAsync("catalog/services");
        await remote.Agent.GetAsync("catalog/services");
        var before = await GetLogIndexAsync(cluster);
        for (var beat = 0; beat < 100; beat++)
        {
            await (beat % 2 == 0 ? remote.Agent : cluster.Agents[0]).PutAsync($"agent/check/pass/service:alive?note={beat}");
        }

        // A member can write its own entries, such as its version.
        Assert.InRange(await GetLogIndexAsync(cluster) - before, 0, 10);

        await cluster.ExpireAsync("services/dead/dead/ttl/service:dead");
        var expired = time.GetUtcNow();
        await Eventually.Holds(async () =>
        {
            time.Advance(TimeSpan.FromHours(2));
            return await remote.Agent.GetStatusAsync("dead") == "";
        });
        Assert.True(time.GetUtcNow() - expired >= TimeSpan.FromHours(24));
        Assert.Equal("passing", await remote.Agent.GetStatusAsync("alive"));
    }

    [Fact]
    public async Task Members_run_an_HTTP_check_at_another_port_except_during_maintenance()
    {
        using var service = new LoopbackService();
        await _agent.PutAsync("agent/service/register", $$$"""
            {"Name":"probed","Address":"127.0.0.1","Port":1,
             "Check":{"HTTP":"http://localhost:{{{service.EndPoint.Port}}}/ready?a=b","Interval":"1s"}}
            """);
        await Eventually.Equal("passing", () => _agent.GetStatusAsync("probed"));
        Assert.Contains(service.Requests, static request => request.Contains("/ready?a=b", StringComparison.Ordinal));

        await _agent.PutAsync("agent/service/maintenance/probed?enable=true&reason=upgrade");
        var paused = (await FindAsync("probed"))!;
        Assert.Equal((InstanceHealth.Critical, "maintenance: upgrade", 0), (paused.Health, paused.Note, paused.Metadata.Count));

        service.Response = LoopbackService.RespondWith("429 Too Many Requests", "");
        await _agent.PutAsync("agent/service/maintenance/probed?enable=false");
        await Eventually.Equal("warning", () => _agent.GetStatusAsync("probed"));
        await _agent.PutAsync("agent/service/deregister/probed");
    }

    [Fact]
    public async Task Members_run_TCP_and_gRPC_checks()
    {
        using var service = new LoopbackService();
        await _agent.PutAsync("agent/service/register", $$$"""
            {"Name":"tcp","Address":"127.0.0.2","Check":{"TCP":":{{{service.EndPoint.Port}}}","Interval":"1s","Status":"passing"}}
            """);
        await _agent.PutAsync("agent/service/register", $$$"""
            {"Name":"grpc","Check":{"GRPC":"{{{service.EndPoint}}}/orders","Interval":"1s","Status":"passing"}}
            """);

        // The service listens at another address, and does not speak gRPC.
        await Eventually.Holds(
            async () => await _agent.GetStatusAsync("tcp") == "critical" && await _agent.GetStatusAsync("grpc") == "critical");
        Assert.Equal("grpc:orders", (await FindAsync("grpc"))!.Metadata["check"]);

        using var other = new LoopbackService("127.0.0.2");
        await _agent.PutAsync("agent/service/register", $$$"""
            {"Name":"tcp","Address":"127.0.0.2","Check":{"TCP":":{{{other.EndPoint.Port}}}","Interval":"1s"}}
            """);
        await Eventually.Equal("passing", () => _agent.GetStatusAsync("tcp"));

        // Another test can get the ports, and must not be probed.
        await _agent.PutAsync("agent/service/deregister/tcp");
        await _agent.PutAsync("agent/service/deregister/grpc");
    }

    [Fact]
    public async Task All_checks_of_a_service_count_and_each_has_its_own_status()
    {
        using var service = new LoopbackService();
        await _agent.PutAsync("agent/service/register", $$$"""
            {"Name":"several","Address":"127.0.0.1","Check":{"CheckID":"several-b","TCP":":{{{ReservedPorts.Next()}}}","Interval":"1s"}}
            """);
        await _agent.PutAsync("agent/check/register", $$$"""
            {"Name":"several-a","ServiceID":"several","HTTP":"http://{{{service.EndPoint}}}/","Header":{"X-Key":["k"]},"Interval":"1s"}
            """);

        await Eventually.Equal("passing: HTTP 200; critical: Connection refused", async () => (await FindAsync("several"))?.Note);
        Assert.Equal(InstanceHealth.Critical, (await FindAsync("several"))!.Health);
        var checks = (await _agent.GetAsync("health/checks/several")).Json.AsArray();
        Assert.Equal(
            ["several-a passing HTTP 200", "several-b critical Connection refused"],
            checks.Select(static check => $"{check!["CheckID"]} {check["Status"]} {check["Output"]}"));

        await _agent.PutAsync("agent/check/deregister/several-b");
        Assert.True(await FindAsync("several") is { Health: InstanceHealth.Passing, Note: "HTTP 200" });
        await _agent.PutAsync("agent/service/deregister/several");
    }

    [Fact]
    public async Task A_gRPC_check_passes_while_the_server_knows_the_service()
    {
        // A member offers gRPC's health protocol, only for the server as a whole.
        var server = new Uri(_cluster.Servers.Url).Authority;
        await RegisterAsync(server);
        await Eventually.Equal("passing", () => _agent.GetStatusAsync("serving"));
        Assert.Equal("gRPC SERVING", (await FindAsync("serving"))!.Note);

        await RegisterAsync($"{server}/unknown");
        await Eventually.Holds(async () => (await FindAsync("serving")) is { Health: InstanceHealth.Critical, Note: "gRPC NotFound" });
        await _agent.PutAsync("agent/service/deregister/serving");

        Task RegisterAsync(string target) => _agent.PutAsync(
            "agent/service/register", $$$"""{"Name":"serving","Check":{"GRPC":"{{{target}}}","Interval":"1s","Timeout":"1m"}}""");
    }

    [Theory]
    [InlineData("7")]
    [InlineData("""{"id":"a"}""")]
    [InlineData("""{"id":"a","checks":[null]}""")]
    [InlineData("""{"id":"a","checks":[{"id":"c","name":"c","probe":{"zone":"a"}}]}""")]
    public void A_damaged_field_of_Consul_is_ignored(string field) =>
        Assert.Null(ConsulSection.Find($$"""{"address":"a","consul":{{field}}}"""));

    [Theory]
    [InlineData(""" "HTTP":"http://localhost/a" """, "check=http:/a check.method=GET check.redirects=true")]
    [InlineData(""" "HTTP":"https://localhost/a" """, "check=https:/a check.port=443 check.host=localhost check.verify=true")]
    [InlineData(""" "HTTP":"http://localhost","Method":"head","DisableRedirects":true """, "check.method=HEAD check.redirects=false")]
    [InlineData(""" "HTTP":"http://localhost","Header":{"X-Key":["k"],"host":["a.test"]} """, "check.header.X-Key=k check.host=a.test")]
    [InlineData(""" "GRPC":":1","GRPCUseTLS":true,"TLSSkipVerify":true,"TLSServerName":"a" """, "check.verify=false check.host=a")]
    [InlineData(""" "GRPC":":1/orders","GRPCUseTLS":true """, "check=grpcs:orders")]
    public void The_request_of_a_check_is_translated(string fields, string expected)
    {
        var probe = ProbeReader.Find(Fields.Parse(System.Text.Encoding.UTF8.GetBytes($$"""{"Interval":"1s",{{fields}}}""")))!;

        Assert.Superset(expected.Split(' ').ToHashSet(), probe.Select(static pair => $"{pair.Key}={pair.Value}").ToHashSet());
    }

    [Fact]
    public void A_check_of_another_host_names_it() => Assert.Equal(
        "db.example", ProbeReader.Find(Fields.Parse("""{"TCP":"db.example:5432","Interval":"1s"}"""u8.ToArray()))!["check.address"]);

    private static async Task<long> GetLogIndexAsync(ConsulCluster cluster) =>
        long.Parse((string)(await cluster.PostAsync("maintenance/status", "{}"))["raftIndex"]!, provider: null);

    private Task<ServiceInstance?> FindAsync(string name) => _cluster.Registry.FindInstanceAsync(name, name, Cancelled);
}
