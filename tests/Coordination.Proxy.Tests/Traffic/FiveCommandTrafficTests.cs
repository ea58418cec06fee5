using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy.Tests.Traffic;

/// <summary>Ordinary applications have bad instances, and are called through the proxy and by <c>HttpClient</c>.</summary>
[Trait("Tier", "Long")]
public sealed class FiveCommandTrafficTests(FiveCommandSite site) : IClassFixture<FiveCommandSite>, IAsyncDisposable
{
    private readonly Stack<IAsyncDisposable> _owned = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(InstanceFault.Hang, "hanging", "it does not respond")]
    [InlineData(InstanceFault.Errors, "failing", "it returns errors")]
    [InlineData(InstanceFault.Silence, "silent", "it ")]
    public async Task One_bad_instance_of_three_costs_few_requests_and_is_reported(InstanceFault fault, string service, string reason)
    {
        var client = await Connect(service);
        await Start(client, service, "a");
        await Start(client, service, "b");
        var bad = await Start(client, service, "bad");
        var callers = await UntilReached(client, service, 3);

        bad.Fail(fault);

        Assert.All(await Load(callers, seconds: 30), static bodies => Assert.InRange(bodies.Count(static body => body is null), 0, 30));
        await site.UntilStatus($"{service}/bad is ejected");
        Assert.Matches($" 0 %  bad .*ejected it, because {reason}", await site.Run("route", "explain", $"http://shop.test/{service}/"));
    }

    [Theory]
    [InlineData("web", "admin", 11)]
    [InlineData("shop", "billing", 0)]
    public async Task No_request_reaches_the_service_that_takes_the_address_of_a_crashed_instance(string name, string other, int gap)
    {
        var (web, admin) = (await Connect(name), await Connect(other));
        await Start(web, name, "alive");
        var crashing = await FaultyInstance.StartAsync("crashing");
        var lease = await web.Leases.GrantAsync(TimeSpan.FromSeconds(60), cancellationToken: Token);
        await new ServiceRegistry(web.Root).RegisterForLeaseAsync(crashing.Of(name), lease.Id, Token);
        var callers = await UntilReached(web, name, 2);

        // With a gap, HttpClient learns of the crash from a refused connection. Idle callers learn of it from the claim.
        await crashing.DisposeAsync();
        await Load(callers[1..], seconds: gap);
        await Start(admin, other, "secret", crashing.EndPoint.Port);
        await Eventually.Equal(200, () => site.GetStatus($"/{other}/"));
        await UntilReached(web, other, 1);

        Assert.All(await Load(callers, seconds: 12), static bodies => Assert.Equal(["alive"], bodies.Distinct()));
    }

    [Fact]
    public async Task A_false_claim_fails_no_request_of_a_single_instance()
    {
        var (owner, rival) = (await Connect("owner"), await Connect("rival"));
        var instance = await Start(owner, "owner", "only");
        var (application, url) = (await UntilReached(owner, "owner", 1))[1];

        await new ServiceRegistry(rival.Root).RegisterForLeaseAsync(instance.Of("rival"), LeaseId.None, Token);
        await Eventually.Equal(200, () => site.GetStatus("/rival/"));

        var direct = application.GetStringAsync(url, Token);
        Assert.Equal(200, await site.GetStatus("/owner/"));
        Assert.Equal("only", await direct);
    }

    [Fact]
    public async Task An_application_follows_a_split_also_after_a_restart_while_the_cluster_is_down()
    {
        var (client, setting) = (await Connect("split"), await site.AddApplication("caller"));
        await Start(client, "split", "old");
        await Start(client, "split", "new");
        var document = Path.Combine(site.Folder, "proxy.json");
        await File.WriteAllTextAsync(
            document, """{"services":{"split":{"split":[{"version":"old","weight":1},{"version":"new","weight":0}]}}}""", Token);
        await site.Run("config", "proxy", "--publish", document);
        await Eventually.Holds(async () => (await site.Run("get", "services-splits/proxy")).Length > 0);
        await CallAndStop();
        Assert.Matches(@"(?s)split_weight\W+0.*split_weight\W+[1-9]", await site.ReadApi(setting, "/v1/services/split?split=true"));

        await site.StopMembers();
        try
        {
            await CallAndStop();
        }
        finally
        {
            await site.StartMembers();
        }

        async Task CallAndStop()
        {
            await using var own = new CoordinationClient(setting);
            await using var caller = FiveCommandSite.BuildCaller(own, Path.Combine(site.Folder, "caller.state"));
            for (var call = 0; call < 30; call++)
            {
                Assert.Equal("old", await caller.GetRequiredService<HttpClient>().GetStringAsync(new Uri("http://split/"), Token));
            }
        }
    }

    [Fact]
    public async Task A_lost_service_is_down_until_it_is_retired_and_a_silent_proxy_is_reported()
    {
        var client = await Connect("lost");
        await Start(client, "lost", "a");
        await Eventually.Equal(200, () => site.GetStatus("/lost/"));

        await new ServiceRegistry(client.Root).DeregisterAsync("lost", "a", Token);
        await site.UntilStatus("Service lost is down");
        Signal.Send(site.Proxy.FindId()!.Value, Signal.Stop);
        await site.UntilStatus("has stopped reporting");
        site.Proxy.Kill();
        await site.RestartProxy();
        await site.UntilStatus("has stopped reporting", isShown: false);
        Assert.Equal(503, await site.GetStatus("/lost/"));
        Assert.Contains("503, because", await site.Run("route", "explain", "http://shop.test/lost/"), StringComparison.Ordinal);
        Assert.Contains("lost", await site.Run("services"), StringComparison.Ordinal);

        await site.Run("services", "--retire", "lost");
        await Eventually.Equal(404, () => site.GetStatus("/lost/"));
        await site.UntilStatus("Service lost is down", isShown: false);
    }

    [Fact]
    public async Task A_drain_survives_a_restart_of_the_instance()
    {
        var client = await Connect("drained");
        await Start(client, "drained", "a");
        await Start(client, "drained", "b");
        await site.Run("services", "drained", "--drain", "b");

        await _owned.Pop().DisposeAsync();
        await Start(client, "drained", "b");

        var callers = await UntilReached(client, "drained", 1);
        Assert.All(await Load(callers, seconds: 1), static bodies => Assert.Equal(["a"], bodies.Distinct()));
        await site.Run("services", "drained", "--undrain", "b");
        await UntilReached(client, "drained", 2);
    }

    public async ValueTask DisposeAsync()
    {
        while (_owned.TryPop(out var next))
        {
            await next.DisposeAsync();
        }
    }

    private static Task<string?[][]> Load((HttpClient Client, Uri Url)[] callers, int seconds) => Task.WhenAll(callers.Select(
        async one => Array.ConvertAll(
            await FixedRateLoad.RunAsync(one.Client, one.Url, 50, TimeSpan.FromSeconds(seconds), Token), static result => result.Body)));

    private T Own<T>(T resource)
        where T : IAsyncDisposable
    {
        _owned.Push(resource);
        return resource;
    }

    private async Task<CoordinationClient> Connect(string name) => Own(new CoordinationClient(await site.AddApplication(name)));

    private async Task<FaultyInstance> Start(CoordinationClient client, string service, string name, int? port = null)
    {
        var instance = Own(await FaultyInstance.StartAsync(name, port));
        Own(await client.Services.RegisterAsync(instance.Of(service) with { Version = name }, cancellationToken: Token));
        return instance;
    }

    /// <summary>Returns the proxy and an application as callers, when both use a number of instances.</summary>
    private async Task<(HttpClient Client, Uri Url)[]> UntilReached(CoordinationClient client, string service, int count)
    {
        (HttpClient, Uri)[] callers =
        [
            (site.Http, new Uri($"/{service}/", UriKind.Relative)),
            (Own(FiveCommandSite.BuildCaller(client)).GetRequiredService<HttpClient>(), new Uri($"http://{service}/")),
        ];
        await Eventually.Holds(async () => (await Load(callers, 1)).All(got => !got.Contains(null) && got.Distinct().Count() == count));
        return callers;
    }
}
