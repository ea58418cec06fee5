namespace Coordination.Consul.Tests;

/// <summary>An agent is the node of its machine.</summary>
public sealed class NodeTests(SharedCluster shared)
{
    private readonly ConsulCluster _cluster = shared.Cluster;

    [Fact]
    public async Task A_node_exists_while_its_agent_runs_and_members_are_the_service_consul()
    {
        var other = _cluster.Agents[0];
        await using (var remote = await RemoteAgent.StartAsync(_cluster, machine: "passing-by"))
        {
            Assert.Equal("passing-by", (string?)(await remote.Agent.GetAsync("catalog/node/passing-by")).Json["Node"]!["Meta"]!["rack"]);
            await Eventually.Holds(async () => (await other.GetAsync("catalog/nodes?node-meta=rack:passing-by")).Json.AsArray().Count == 1);
            Assert.Null((await other.GetAsync("catalog/services")).Json["consul-nodes"]);
        }

        await Eventually.Equal("null", async () => (await other.GetAsync("catalog/node/passing-by")).Text);
        await Eventually.Equal("m0 m1 m2", async () => string.Join(
            ' ', (await other.GetAsync("catalog/service/consul")).Json.AsArray().Select(static entry => entry!["Node"])));
    }

    [Fact]
    public async Task Maintenance_takes_the_services_of_the_machine_out_until_it_ends()
    {
        await _cluster.Agents[0].PutAsync("agent/service/register", """{"Name":"resting","ID":"elsewhere"}""");
        await using (var before = await RemoteAgent.StartAsync(_cluster, machine: "resting"))
        {
            await before.Agent.PutAsync("agent/service/register", """{"Name":"resting","ID":"early"}""");
            await before.Agent.PutAsync("agent/maintenance?enable=true&reason=kernel");
        }

        await using var remote = await RemoteAgent.StartAsync(_cluster, machine: "resting");
        await remote.Agent.PutAsync("agent/service/register", """{"Name":"resting","ID":"late"}""");

        Assert.Equal("elsewhere", await ListUsableAsync("resting"));
        Assert.Equal("kernel", (string?)(await remote.Agent.GetAsync("agent/checks")).Json["_node_maintenance"]!["Notes"]);
        Assert.Single((await remote.Agent.GetAsync("health/node/resting")).Json.AsArray());

        await remote.Agent.PutAsync("agent/maintenance?enable=false");
        Assert.Equal("early elsewhere late", await ListUsableAsync("resting"));
    }

    [Fact]
    public async Task The_agent_checks_localhost_and_the_check_fails_without_it()
    {
        using var service = new LoopbackService();
        await using (var remote = await RemoteAgent.StartAsync(_cluster, machine: "checking"))
        {
            await remote.Agent.PutAsync("agent/service/register", $$$"""
                {"Name":"local","Address":"192.0.2.7","Check":{"HTTP":"http://localhost:{{{service.EndPoint.Port}}}/","Interval":"1s"}}
                """);
            await Eventually.Equal("local", () => ListUsableAsync("local"));
            Assert.Equal(404, (await remote.Agent.SendAsync("PUT", "agent/check/fail/service:local")).Status);

            service.Response = LoopbackService.RespondWith("503 Down", "");
            await Eventually.Equal("", () => ListUsableAsync("local"));
            service.Response = LoopbackService.RespondWith("200 OK", "");
            await Eventually.Equal("local", () => ListUsableAsync("local"));
        }

        await _cluster.ExpireAsync("services/local/local/ttl/service:local");
        await Eventually.Equal("", () => ListUsableAsync("local"));
    }

    [Fact]
    public async Task Weights_have_one_scale_and_keep_their_ratios()
    {
        var agent = _cluster.Agents[0];
        await agent.PutAsync("agent/service/register", """{"Name":"scaled","ID":"scaled-a"}""");
        await agent.PutAsync("agent/service/register", """{"Name":"scaled","ID":"scaled-b","Weights":{"Passing":1,"Warning":1}}""");
        await agent.PutAsync("agent/service/register", """{"Name":"scaled","ID":"scaled-c","Weights":{"Passing":9,"Warning":1}}""");
        await _cluster.Registry.RegisterForLeaseAsync(
            new ServiceInstance { Service = "scaled", Id = "scaled-d", Address = "10.0.0.1", Weight = 25 }, LeaseId.None, Cancelled);

        var instances = await _cluster.Registry.GetInstancesAsync("scaled", null, Cancelled);
        var entries = (await agent.GetAsync("catalog/service/scaled")).Json.AsArray();

        Assert.Equal([100, 100, 900, 25], instances.Select(static one => one.Weight));
        Assert.Equal([4, 4, 36, 1], entries.Select(static entry => (int)entry!["ServiceWeights"]!["Passing"]!));
    }

    [Fact]
    public async Task A_machine_that_moves_replaces_only_its_own_imported_instance()
    {
        await ImportAsync();
        await using var first = await RemoteAgent.StartAsync(_cluster, machine: "old-1");
        await using var stranger = await RemoteAgent.StartAsync(_cluster, machine: "new");

        Assert.DoesNotContain("moving", (await first.Agent.GetAsync("agent/services")).Text, StringComparison.Ordinal);
        Assert.Equal(404, (await stranger.Agent.SendAsync("PUT", "agent/service/deregister/moving")).Status);
        await first.Agent.PutAsync("agent/service/register", """{"Name":"moving","Address":"10.7.0.9","Check":{"TTL":"1h"}}""");
        await ImportAsync();

        Assert.Equal("critical", await first.Agent.GetStatusAsync("moving"));
        var usable = Assert.Single(await _cluster.Registry.GetInstancesAsync("moving", null, Cancelled));
        Assert.Equal(("10.7.0.2", 100), (usable.Address, usable.Weight));

        async Task ImportAsync()
        {
            const string Entries = """
                [{"Node":{"Node":"old-1","Address":"10.7.0.1"},"Service":{"ID":"moving","Service":"moving","Weights":{"Passing":9}}},
                 {"Node":{"Node":"old-2","Address":"10.7.0.2"},"Service":{"ID":"moving","Service":"moving","Weights":{"Passing":1}}}]
                """;
            using var http = new HttpClient(new OldConsul(Entries)) { BaseAddress = new Uri("http://consul") };
            await new ServiceImport(new ConsulSource(http), _cluster.Client, static _ => { }).RunAsync(["moving"], Cancelled);
        }
    }

    [Theory]
    [InlineData("passing")]
    [InlineData("critical")]
    public async Task A_check_that_is_registered_after_its_service_begins_once_with_its_imported_status(string status)
    {
        var name = $"task-{status}";
        var check = $$"""{"ID":"{{name}}","Name":"alive","ServiceID":"{{name}}","TTL":"1h"}""";
        var entries = $$"""
            [{"Node":{"Node":"{{name}}","Address":"10.7.1.1"},"Service":{"ID":"{{name}}","Service":"{{name}}"},
              "Checks":[{"CheckID":"{{name}}","Name":"alive","Status":"{{status}}"}]}]
            """;
        using var http = new HttpClient(new OldConsul(entries)) { BaseAddress = new Uri("http://consul") };
        await new ServiceImport(new ConsulSource(http), _cluster.Client, static _ => { }).RunAsync([name], Cancelled);
        await using var moved = await RemoteAgent.StartAsync(_cluster, machine: name);

        await moved.Agent.PutAsync("agent/service/register", $$"""{"Name":"{{name}}"}""");
        await moved.Agent.PutAsync("agent/check/register", check);
        Assert.Equal(status, await moved.Agent.GetStatusAsync(name));

        await moved.Agent.PutAsync($"agent/check/deregister/{name}", "");
        await moved.Agent.PutAsync("agent/check/register", check);
        Assert.Equal("critical", await moved.Agent.GetStatusAsync(name));
    }

    private async Task<string> ListUsableAsync(string service) =>
        string.Join(' ', (await _cluster.Registry.GetInstancesAsync(service, null, Cancelled)).Select(static one => one.Id));

    private sealed class OldConsul(string entries) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var text = request.RequestUri!.AbsolutePath == "/v1/catalog/datacenters" ? """["dc1"]""" : entries;
            return Task.FromResult(new HttpResponseMessage { Content = new StringContent(text) });
        }
    }
}
