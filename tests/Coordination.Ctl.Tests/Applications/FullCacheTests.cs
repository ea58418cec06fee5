using Coordination.Caching;
using Coordination.Client;
using Coordination.Ctl.Tests.Joining;
using Coordination.Recipes;
using Microsoft.Extensions.Caching.Distributed;

namespace Coordination.Ctl.Tests.Applications;

public sealed class FullCacheTests(SharedCluster cluster) : IClassFixture<SharedCluster>
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("bytes", "16KiB")]
    [InlineData("history", "16KiB")]
    [InlineData("leases", "41")]
    public async Task A_cache_that_fills_a_budget_drops_entries_and_stops_no_lock_or_registration(string name, string limit)
    {
        await using var client = SharedCluster.Connect(await cluster.Run($"app add {name}"));
        await cluster.Run($"app budget {name} {name}={limit}");
        var cache = new CoordinationCache(client.Root, $"{name}/cache/");
        var expiring = new DistributedCacheEntryOptions { SlidingExpiration = Hour, AbsoluteExpirationRelativeToNow = 2 * Hour };
        var spare = new PutOptions { Lease = (await client.Leases.GrantAsync(Hour, cancellationToken: Token)).Id };
        await client.Leases.GrantAsync(Hour, cancellationToken: Token);

        var stored = 0;
        for (var i = 0; i < 80; i++)
        {
            await cache.SetAsync($"{i}.delay", [1], expiring, Token);
            stored += await cache.GetAsync($"{i}.delay", Token) is null ? 0 : 1;
        }

        Assert.InRange(stored, 10, 79);
        Assert.StartsWith($"leases\t{2 + (2 * stored)}\t", await cluster.Run($"app budget {name}"), StringComparison.Ordinal);

        // The cache can stop earlier, when it cannot record its size. Another instance would take the rest.
        for (var i = 0; i < 20; i++)
        {
            await Record.ExceptionAsync(() => client.KeyValues.PutAsync($"{name}/{i}", "", spare, Token));
        }

        await using var held = await client.Locks.AcquireAsync(name, new() { LockDelay = TimeSpan.FromSeconds(1) }, Token);
        await using var elsewhere = await new DistributedMutex(client.Root, $"{name}/lock").AcquireAsync(Token);
        await using var led = await client.Elections.CampaignAsync(name, "a", cancellationToken: Token);
        await using var registration = await client.Services.RegisterAsync(
            new ServiceInstance { Service = name, Address = "a.test", Port = 80 }, cancellationToken: Token);
        Assert.Single(await client.Services.GetInstancesAsync(name, cancellationToken: Token));

        await cache.SetAsync("0.delay", new byte[100], expiring, Token);
        Assert.Null(await cache.GetAsync("0.delay", Token));
    }

    [Fact]
    public async Task Consul_clients_register_and_open_sessions_when_the_leases_are_used_up()
    {
        await using var site = new Site();
        var consul = $"127.0.0.1:{ReservedPorts.Next()}";
        await site.First.StartAsync("--init", $"--consul-listen={consul}");
        var setting = await site.RunAsync("app", "add", "web", "write consul/sessions/*", "--force");
        await site.RunAsync("app", "budget", "web", "leases=8");
        await using var client = SharedCluster.Connect(setting);
        await Assert.ThrowsAsync<RequestRefusedException>(
            () => Task.WhenAll(Enumerable.Range(0, 9).Select(_ => client.Leases.GrantAsync(Hour, cancellationToken: Token))));
        using var http = new HttpClient { DefaultRequestHeaders = { { "X-Consul-Token", new Uri(setting).UserInfo } } };

        await PutAsync("agent/service/register", """{"Name":"web","Port":80,"Check":{"TTL":"10m","Status":"passing"}}""");
        await PutAsync("session/create", """{"TTL":"10m"}""");

        Assert.StartsWith("leases\t10\t", await site.RunAsync("app", "budget", "web"), StringComparison.Ordinal);

        async Task PutAsync(string path, string json)
        {
            using var content = new StringContent(json);
            using var response = await http.PutAsync($"http://{consul}/v1/{path}", content, Token);
            Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync(Token));
        }
    }
}
