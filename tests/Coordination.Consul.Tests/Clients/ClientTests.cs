using Consul;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Steeltoe.Common.Discovery;
using Steeltoe.Discovery.Consul;

namespace Coordination.Consul.Tests.Clients;

/// <summary>Consul's clients do their usual work, and continue it after the leader of the cluster was killed.</summary>
public sealed class ClientTests(SharedCluster shared)
{
    [Fact]
    public Task Nodes_of_Patroni_agree_on_a_leader() => Scripts.RunPatroniAsync(shared.Cluster.Agents[0]);

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Scripts_continue_at_another_member_after_a_kill()
    {
        await using var cluster = await ConsulCluster.StartSteadyAsync();
        await Scripts.RunPythonAsync(cluster.Agents[0], "before");
        await Scripts.RunNodeAsync(cluster.Agents[1], "before");

        var killed = await cluster.KillLeaderAsync();

        await Scripts.RunPythonAsync(cluster.Agents[killed == 1 ? 2 : 1], "after");
        await Scripts.RunNodeAsync(cluster.Agents[killed == 0 ? 2 : 0], "after");
    }

    [Fact]
    public async Task Programs_continue_at_their_agent_after_a_kill()
    {
        await using var cluster = await ConsulCluster.StartSteadyAsync();
        await using var remote = await RemoteAgent.StartAsync(cluster);
        await using var ofClient = await CallRecorder.StartAsync(remote.Agent, "nuget-lock");
        await using var ofSteeltoe = await CallRecorder.StartAsync(remote.Agent, "steeltoe");
        using var client = new ConsulClient(options => options.Address = ofClient.Agent.Url);
        await using var application = CreateSteeltoe(ofSteeltoe.Agent);
        var steeltoe = application.GetRequiredService<IDiscoveryClient>();
        await Eventually.Equal(1, async () => (await steeltoe.GetInstancesAsync("steeltoe", Cancelled)).Count, options: WhileStarting);
        var holder = await client.AcquireLock(
            new global::Consul.LockOptions("dotnet/lock") { SessionTTL = TimeSpan.FromMinutes(10) }, Cancelled);
        var before = await client.Health.Service("dotnet", Cancelled);
        var waiting = client.Health.Service("dotnet", "", passingOnly: true, new QueryOptions { WaitIndex = before.LastIndex }, Cancelled);

        await cluster.KillLeaderAsync();

        // The first write of a connection can still go to the killed member, and then has an unknown outcome.
        await Eventually.Equal(200, async () => (await remote.Agent.SendAsync("PUT", "kv/dotnet/probe")).Status, options: WhileStarting);
        await client.Agent.ServiceRegister(
            new AgentServiceRegistration
            {
                Name = "dotnet",
                Port = 1,
                Check = new AgentServiceCheck { TTL = TimeSpan.FromMinutes(10), Status = global::Consul.HealthStatus.Passing },
            },
            Cancelled);
        Assert.Equal(1, Assert.Single((await waiting).Response).Service.Port);
        Assert.NotNull((await client.KV.Get("dotnet/lock", Cancelled)).Response.Session);
        await holder.Release(Cancelled);
        Assert.Contains("dotnet", await steeltoe.GetServiceIdsAsync(Cancelled));
        await steeltoe.ShutdownAsync(Cancelled);
        Assert.Empty((await client.Catalog.Service("steeltoe", Cancelled)).Response);
    }

    [Fact]
    public async Task The_NuGet_client_reads_all_kinds_of_responses()
    {
        await using var recorder = await CallRecorder.StartAsync(shared.Cluster.Agents[0], "nuget");
        using var client = new ConsulClient(options => options.Address = recorder.Agent.Url);
        await client.Agent.ServiceRegister(
            new() { Name = "nuget", Address = "10.4.0.1", Check = new() { TTL = TimeSpan.FromHours(1) } }, Cancelled);
        await client.Agent.UpdateTTL("service:nuget", "fine", TTLStatus.Pass, Cancelled);

        Assert.Equal("10.4.0.1", (await client.Agent.Services(Cancelled)).Response["nuget"].Address);
        Assert.Equal("fine", (await client.Agent.Checks(Cancelled)).Response["service:nuget"].Output);
        Assert.Equal(3, (await client.Agent.Members(wan: false, Cancelled)).Response.Length);
        Assert.Contains((await client.Catalog.Nodes(Cancelled)).Response, static node => node.Name == "m0");
        Assert.Contains("nuget", (await client.Catalog.Node("m0", Cancelled)).Response.Services.Keys);
        Assert.Equal("nuget", Assert.Single((await client.Catalog.Service("nuget", Cancelled)).Response).ServiceID);

        var semaphore = await client.AcquireSemaphore(
            new SemaphoreOptions("nuget/semaphore", limit: 2) { SessionTTL = TimeSpan.FromMinutes(10) }, Cancelled);
        Assert.Equal(16210313421097356768, (await client.KV.Get("nuget/semaphore/.lock", Cancelled)).Response.Flags);
        Assert.NotEmpty((await client.Session.List(Cancelled)).Response);
        await semaphore.Release(Cancelled);

        var done = await client.KV.Txn([new KVTxnOp("nuget/a", KVTxnVerb.Set) { Value = [1] }, new("nuget/a", KVTxnVerb.Get)], Cancelled);
        Assert.Equal([1], done.Response.Results[1].Value);
        Assert.False((await client.KV.Txn([new KVTxnOp("nuget/b", KVTxnVerb.Get)], Cancelled)).Response.Success);
    }

    private static ServiceProvider CreateSteeltoe(Agent agent)
    {
        var settings = new Dictionary<string, string?>
        {
            ["Consul:Host"] = "127.0.0.1",
            ["Consul:Port"] = $"{agent.Port}",
            ["Consul:Discovery:ServiceName"] = "steeltoe",
            ["Consul:Discovery:HostName"] = "127.0.0.1",
            ["Consul:Discovery:Port"] = "1",
            ["Consul:Discovery:Heartbeat:TtlValue"] = "2",
        };
        return new ServiceCollection().AddSingleton<IConfiguration>(new ConfigurationBuilder().AddInMemoryCollection(settings).Build())
            .AddLogging().AddConsulDiscoveryClient().BuildServiceProvider();
    }
}
