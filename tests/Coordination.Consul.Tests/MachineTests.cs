namespace Coordination.Consul.Tests;

/// <summary>Machines register the same id, each at its own agent.</summary>
public sealed class MachineTests(SharedCluster shared)
{
    /// <summary>An agent whose callers are on other machines.</summary>
    private readonly Agent _central = shared.Cluster.Agents[0] with { Header = ("X-Forwarded-For", "192.0.2.9") };

    [Fact]
    public async Task Each_machine_changes_only_its_own_instance()
    {
        await using var first = await RemoteAgent.StartAsync(shared.Cluster, machine: "first");
        await using var second = await RemoteAgent.StartAsync(shared.Cluster, machine: "second");
        await RegisterAsync(first.Agent, "twin", "10.5.0.1", port: 1);

        // Many programs deregister their id before they register it.
        Assert.Equal(404, (await second.Agent.SendAsync("PUT", "agent/service/deregister/twin")).Status);
        Assert.Null((await second.Agent.GetAsync("agent/services")).Json["twin"]);
        await RegisterAsync(second.Agent, "twin", "10.5.0.2", port: 1);
        await second.Agent.PutAsync("agent/check/pass/service:twin");

        Assert.Equal("twin 10.5.0.1:1 critical, twin 10.5.0.2:1 passing", await ListAsync("twin"));
        Assert.Equal("twin@second", Assert.Single(await shared.Cluster.Registry.GetInstancesAsync("twin", null, Cancelled)).Id);
        Assert.Equal("10.5.0.2", (string?)(await second.Agent.GetAsync("agent/services")).Json["twin"]!["Address"]);
        Assert.NotNull((await _central.GetAsync("agent/services")).Json["twin/twin@second"]);
        Assert.Equal(404, (await _central.SendAsync("PUT", "agent/service/deregister/twin")).Status);

        await first.Agent.PutAsync("agent/service/deregister/twin");
        Assert.Equal(404, (await first.Agent.SendAsync("PUT", "agent/check/pass/service:twin")).Status);
        await RegisterAsync(second.Agent, "twin", "10.5.0.2", port: 2);
        Assert.Equal("twin 10.5.0.2:2 passing", await ListAsync("twin"));

        // Now the id is clear, also from another machine.
        await _central.PutAsync("agent/service/deregister/twin");
        Assert.Empty(await ListAsync("twin"));
    }

    [Fact]
    public async Task Callers_from_other_machines_share_their_ids()
    {
        await RegisterAsync(shared.Cluster.Agents[1], "roaming", "10.5.1.1", port: 1);
        await RegisterAsync(_central, "roaming", "10.5.1.2", port: 1);
        await RegisterAsync(_central, "roaming", "10.5.1.3", port: 1);
        await _central.PutAsync("agent/check/pass/service:roaming");

        Assert.Equal("roaming 10.5.1.1:1 critical, roaming 10.5.1.3:1 passing", await ListAsync("roaming"));
    }

    [Fact]
    public async Task A_renamed_machine_takes_its_instance_over()
    {
        await using var renamed = await RemoteAgent.StartAsync(shared.Cluster, machine: "renamed");
        await RegisterAsync(shared.Cluster.Agents[1], "kept", "10.5.2.1", port: 1);
        await RegisterAsync(renamed.Agent, "kept", "10.5.2.1", port: 1);
        await renamed.Agent.PutAsync("agent/check/pass/service:kept");

        Assert.Equal("kept 10.5.2.1:1 passing", await ListAsync("kept"));
    }

    [Fact]
    public async Task Simultaneous_registrations_lose_no_instance()
    {
        await using var other = await RemoteAgent.StartAsync(shared.Cluster, machine: "other");
        for (var round = 0; round < 5; round++)
        {
            var name = $"raced{round}";
            await Task.WhenAll(
                RegisterAsync(other.Agent, name, "10.5.3.1", port: 1), RegisterAsync(shared.Cluster.Agents[1], name, "10.5.3.2", port: 1));

            Assert.Equal("critical critical", await _central.GetStatusAsync(name));
        }
    }

    private static Task<Answer> RegisterAsync(Agent agent, string name, string address, int port) => agent.PutAsync(
        "agent/service/register", $$$"""{"Name":"{{{name}}}","Address":"{{{address}}}","Port":{{{port}}},"Check":{"TTL":"1h"}}""");

    private async Task<string> ListAsync(string name) => string.Join(
        ", ",
        from entry in (await _central.GetAsync($"health/service/{name}")).Json.AsArray()
        let service = entry["Service"]
        select $"{service["ID"]} {service["Address"]}:{service["Port"]} {entry["Checks"]![0]!["Status"]}");
}
