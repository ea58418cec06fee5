using System.Text;

namespace Coordination.Consul.Tests;

public sealed class AccessTests
{
    public const string Password = "a:secret";

    [Theory, InlineData(false), InlineData(true)]
    public async Task The_roles_of_the_user_apply(bool isRemote)
    {
        await using var cluster = await ConsulCluster.StartAsync(size: 1, "--registry-user=root");
        await cluster.Agents[0].PutAsync("agent/service/register", """{"Name":"bank","Check":{"TTL":"1h","Status":"passing"}}""");
        await AddUserAsync(cluster, "root");
        await AddUserAsync(cluster, "ada", "consul/kv/shop/", "consul/sessions/", "services/shop/");
        await cluster.PostAsync("auth/enable", "{}");
        var token = (string)(await cluster.PostAsync("auth/authenticate", $$"""{"name":"ada","password":"{{Password}}"}"""))["token"]!;
        await using var remote = await RemoteAgent.StartAsync(cluster, user: "root");
        var agent = isRemote ? remote.Agent : cluster.Agents[0];
        await agent.WithToken($"root:{Password}").FollowsAsync();
        var ada = agent.WithToken($"ada:{Password}");

        await ada.PutAsync("agent/service/register", """{"Name":"shop","Check":{"TTL":"1h","Status":"passing"}}""");
        await ada.PutAsync("agent/check/pass/service:shop");
        var session = await ada.CreateSessionAsync("");
        await ada.PutAsync($"kv/shop/lock?acquire={session}&flags=1");
        await ada.PutAsync($"session/destroy/{session}");
        Agent[] allowed =
        [
            ada, agent.WithToken(token), agent with { Header = ("Authorization", $"Bearer {token}") },
            agent with { Header = ("Authorization", $"Bearer ada:{Password}") },
        ];
        foreach (var caller in allowed)
        {
            await ExpectAsync(200, caller, "GET kv/shop/lock", "GET health/service/shop", "GET agent/self", "GET status/leader");
        }

        await ExpectAsync(200, agent, $"GET kv/shop/lock?token=ada:{Password}");
        await ExpectAsync(
            403, ada, "GET kv/bank", "PUT kv/bank", "GET kv/?recurse", "DELETE kv/?recurse", "GET health/service/bank",
            "GET health/service/bank?stale", "GET catalog/services", "GET agent/service/bank", "PUT agent/check/pass/service:bank",
            "PUT agent/check/fail/service:bank", "PUT agent/service/deregister/bank", "PUT agent/service/maintenance/bank?enable=true");
        foreach (var stranger in (Agent[])[agent, agent.WithToken("ada:wrong"), agent.WithToken("unknown"), agent.WithToken("a b")])
        {
            await ExpectAsync(
                403, stranger, "GET kv/shop/lock", "GET health/service/shop?stale", "GET agent/self", "GET status/leader",
                "PUT agent/check/pass/service:shop", "PUT agent/check/pass/unknown", "PUT session/create", "GET session/list");
        }
    }

    [Fact]
    public async Task Without_authentication_the_token_of_Consul_is_ignored()
    {
        await using var cluster = await ConsulCluster.StartAsync(size: 1, "--consul-datacenter=west");
        await using var remote = await RemoteAgent.StartAsync(cluster);

        await ExpectAsync(200, cluster.Agents[0].WithToken(Guid.NewGuid().ToString()), "PUT kv/a?dc=west");
        await ExpectAsync(200, remote.Agent.WithToken(Guid.NewGuid().ToString()), "GET kv/a");
        await ExpectAsync(200, remote.Agent.WithToken("ada:secret"), "GET kv/a");
    }

    [Fact]
    public async Task A_member_refuses_host_names_that_are_not_allowed()
    {
        await using var cluster = await ConsulCluster.StartAsync(size: 1, "--host-whitelist=127.0.0.1");

        await ExpectAsync(421, cluster.Agents[0] with { Header = ("Host", "other.example") }, "GET kv/?keys", "PUT kv/a");
    }

    private static async Task ExpectAsync(int status, Agent agent, params string[] calls)
    {
        foreach (var call in calls)
        {
            var answer = await agent.SendAsync(call.Split(' ')[0], call.Split(' ')[1]);
            Assert.True(answer.Status == status, $"{call} with {agent.Header}: {answer}");
        }
    }

    private static async Task AddUserAsync(ConsulCluster cluster, string name, params string[] prefixes)
    {
        await cluster.PostAsync("auth/role/add", $$"""{"name":"{{name}}"}""");
        await cluster.PostAsync("auth/user/add", $$"""{"name":"{{name}}","password":"{{Password}}"}""");
        await cluster.PostAsync("auth/user/grant", $$"""{"user":"{{name}}","role":"{{name}}"}""");
        foreach (var prefix in prefixes)
        {
            var (key, end) = (Encode(prefix), Encode(prefix[..^1] + "0"));
            await cluster.PostAsync(
                "auth/role/grant",
                $$$"""{"name":"{{{name}}}","perm":{"permType":"READWRITE","key":"{{{key}}}","range_end":"{{{end}}}"}}""");
        }

        static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
    }
}
