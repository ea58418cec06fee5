using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using Microsoft.AspNetCore.Http;

namespace Coordination.Proxy.Tests.EndToEnd;

public sealed class LimitTests(TestStore store) : IClassFixture<TestStore>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ServiceRegistry Registry => new(store.Client.Root);

    [Fact]
    public async Task A_rate_by_client_only_limits_the_client_that_exceeds_it()
    {
        await using var backend = await Backend.StartAsync("rated-1");
        await using var registration = await Registry.RegisterAsync(
            backend.Of("rated", ("proxy.rate", "2/m"), ("proxy.rate.by", "header:x-user")), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        var clock = Stopwatch.StartNew();
        var statuses = new List<int>();
        for (var i = 0; i < 3; i++)
        {
            statuses.Add(await proxy.GetStatus("/rated/", null, ("x-user", "ann")));
        }

        // 2/m allows a burst of one.
        Assert.Equal([200, 429, 429], statuses);
        Assert.Equal(200, await proxy.GetStatus("/rated/", null, ("x-user", "bob")));
        using var response = await proxy.Client.SendAsync(Request("/rated/", "ann"), Token);
        Assert.InRange(response.Headers.RetryAfter!.Delta!.Value.TotalSeconds, 29 - clock.Elapsed.TotalSeconds, 31);
    }

    [Fact]
    public async Task A_route_can_have_its_own_rate()
    {
        await using var backend = await Backend.StartAsync("routed-1");
        await using var registration = await Registry.RegisterAsync(backend.Of("routed"), cancellationToken: Token);
        var document = new ConfigurationDocument(store.Client.Root, "limits");
        await document.PublishAsync(
            """
            { "routes": [ { "name": "few", "service": "routed", "path": "/few", "rate": { "limit": "1/h", "burst": 2 } },
                          { "name": "many", "service": "routed", "path": "/many" } ] }
            """,
            Token);
        await using var proxy = await TestProxy.StartAsync(store.Url, settings => settings.Proxy.ConfigurationName = "limits");
        await proxy.Until(config => config.Routes.Any(route => route.RouteId == "document/few"));

        Assert.Equal(200, await proxy.GetStatus("/few"));
        Assert.Equal(200, await proxy.GetStatus("/few"));
        Assert.Equal(429, await proxy.GetStatus("/few"));
        Assert.Equal(200, await proxy.GetStatus("/many"));

        using var admin = new HttpClient { BaseAddress = proxy.Admin };
        var report = await admin.GetFromJsonAsync(new Uri("/admin", UriKind.Relative), AdminJson.Default.AdminReport, Token);
        Assert.Equal(new RateRule(1.0 / 3600, 2, null), report!.Routes.Single(route => route.Id == "document/few").Rules.Rate);
        Assert.Contains(
            "coordination_proxy_refusals_total{cause=\"rate\",service=\"routed\"} 1\n",
            await admin.GetStringAsync(new Uri("/metrics", UriKind.Relative), Token), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Requests_above_the_concurrency_limit_wait_in_the_queue_or_are_rejected()
    {
        SemaphoreSlim arrived = new(0);
        SemaphoreSlim go = new(0);
        await using var backend = await Backend.StartAsync("narrow-1", async context =>
        {
            arrived.Release();
            await go.WaitAsync(Token);
            await context.Response.WriteAsync("done");
        });
        await using var registration = await Registry.RegisterAsync(
            backend.Of("narrow", ("proxy.concurrency", "1"), ("proxy.queue", "1"), ("proxy.queue.time", "20s")), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        var first = proxy.Get("/narrow/");
        await arrived.WaitAsync(Token);

        // One of these two waits; it does not matter which one.
        Task<HttpResponseMessage>[] rest = [Send(proxy), Send(proxy)];
        var refused = await await Task.WhenAny(rest);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, refused.StatusCode);
        Assert.NotNull(refused.Headers.RetryAfter);
        go.Release(2);

        Assert.Equal("done", await first);
        Assert.Equal(
            [HttpStatusCode.OK, HttpStatusCode.ServiceUnavailable],
            (await Task.WhenAll(rest)).Select(response => response.StatusCode).Order());
        Assert.Equal(2, backend.Requests);
    }

    [Fact]
    public async Task Instances_at_their_limit_get_no_more_requests()
    {
        SemaphoreSlim arrived = new(0);
        TaskCompletionSource end = new();
        Task Answer(HttpContext context)
        {
            arrived.Release();
            return end.Task;
        }

        await using var one = await Backend.StartAsync("slots-1", Answer);
        await using var two = await Backend.StartAsync("slots-2", Answer);
        (string, string)[] metadata = [("proxy.concurrency.instance", "2"), ("proxy.balancing", "random")];
        await using var first = await Registry.RegisterAsync(one.Of("slots", metadata), cancellationToken: Token);
        await using var second = await Registry.RegisterAsync(two.Of("slots", metadata), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        var requests = Enumerable.Range(0, 4).Select(_ => proxy.GetStatus("/slots/")).ToArray();
        for (var i = 0; i < 4; i++)
        {
            await arrived.WaitAsync(Token);
        }

        Assert.Equal([2, 2], [one.Requests, two.Requests]);
        Assert.Equal(503, await proxy.GetStatus("/slots/"));
        end.SetResult();
        Assert.All(await Task.WhenAll(requests), status => Assert.Equal(200, status));
        Assert.Equal(200, await proxy.GetStatus("/slots/"));
    }

    private static Task<HttpResponseMessage> Send(TestProxy proxy) => proxy.Client.SendAsync(Request("/narrow/", "any"), Token);

    private static HttpRequestMessage Request(string path, string user)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, new Uri(path, UriKind.Relative));
        request.Headers.Add("x-user", user);
        return request;
    }
}
