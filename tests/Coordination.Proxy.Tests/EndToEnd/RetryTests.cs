using System.Diagnostics;
using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Yarp.ReverseProxy;

namespace Coordination.Proxy.Tests.EndToEnd;

public sealed class RetryTests(TestStore store) : IClassFixture<TestStore>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ServiceRegistry Registry => new(store.Client.Root);

    [Fact]
    public async Task An_unreachable_instance_causes_no_failed_request_and_is_ejected()
    {
        await using var backend = await Backend.StartAsync("listens");
        await store.Put("halved", "absent", $$"""{"address":"127.0.0.1","port":{{ReservedPorts.Next()}}}""");
        await store.Put("halved", "listens", $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""");
        await using var proxy = await TestProxy.StartAsync(store.Url);

        for (var i = 0; i < 30; i++)
        {
            Assert.Equal("listens /", await proxy.Get("/halved/"));
            using var posted = await proxy.Client.PostAsync(new Uri("/halved/", UriKind.Relative), new StringContent("x"), Token);
            Assert.Equal(HttpStatusCode.OK, posted.StatusCode);
        }
    }

    [Fact]
    public async Task One_reachable_instance_is_enough()
    {
        await using var backend = await Backend.StartAsync("alive");
        await store.Put("survived", "alive", $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""");
        for (var i = 0; i < 8; i++)
        {
            await store.Put("survived", $"dead-{i}", $$"""{"address":"127.0.0.1","port":{{ReservedPorts.Next()}}}""");
        }

        await using var proxy = await TestProxy.StartAsync(store.Url);

        for (var i = 0; i < 30; i++)
        {
            Assert.Equal("alive /", await proxy.Get("/survived/"));
        }
    }

    [Fact]
    public async Task A_request_that_may_have_been_processed_is_not_repeated()
    {
        await using var backend = await Backend.StartAsync("breaks", context =>
        {
            context.Abort();
            return Task.CompletedTask;
        });
        await using var registration = await Registry.RegisterAsync(
            backend.Of("once", ("proxy.eject-after", "0")), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        using var posted = await proxy.Client.PostAsync(new Uri("/once/", UriKind.Relative), new StringContent("x"), Token);
        Assert.Equal(HttpStatusCode.BadGateway, posted.StatusCode);
        Assert.Equal(1, backend.Requests);

        Assert.Equal(502, await proxy.GetStatus("/once/"));
        Assert.Equal(1 + 1 + RetryMiddleware.RetriesDefault, backend.Requests);
    }

    [Fact]
    public async Task A_request_to_a_silent_instance_is_retried_elsewhere()
    {
        TaskCompletionSource end = new();
        var timers = new HeldTimers();
        await using var silent = await Backend.StartAsync("mute-1", _ =>
        {
            timers.Fire();
            return end.Task;
        });
        await using var quick = await Backend.StartAsync("mute-2");
        (string, string)[] metadata =
            [("proxy.try-timeout", HeldTimers.Duration), ("proxy.balancing", "round-robin"), ("proxy.eject-after", "1")];
        await using var first = await Registry.RegisterAsync(silent.Of("mute", metadata), cancellationToken: Token);
        await using var second = await Registry.RegisterAsync(quick.Of("mute", metadata), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url, time: timers);
        var clock = Stopwatch.StartNew();

        for (var i = 0; i < 10; i++)
        {
            Assert.Equal("mute-2 /", await proxy.Get("/mute/"));
        }

        // The first timeout ejected the instance. On a busy machine the ejection can end before the last request.
        Assert.InRange(silent.Requests, 1, 1 + (int)(clock.Elapsed / InstanceState.EjectionMin));
        end.SetResult();
    }

    [Fact]
    public async Task All_attempts_together_have_a_time_limit()
    {
        TaskCompletionSource end = new();
        await using var silent = await Backend.StartAsync("late-1", _ => end.Task);
        await using var registration = await Registry.RegisterAsync(
            silent.Of("late", ("proxy.timeout", "200ms")), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        Assert.Equal(504, await proxy.GetStatus("/late/"));
        end.SetResult();
    }

    [Fact]
    public async Task A_response_that_has_started_has_no_time_limit()
    {
        TaskCompletionSource begun = new();
        TaskCompletionSource end = new();
        await using var backend = await Backend.StartAsync("stream-1", async context =>
        {
            await context.Response.WriteAsync("first ");
            await context.Response.Body.FlushAsync();
            begun.SetResult();
            await end.Task;
            await context.Response.WriteAsync("last");
        });
        await using var registration = await Registry.RegisterAsync(
            backend.Of("stream", ("proxy.timeout", HeldTimers.Duration), ("proxy.try-timeout", HeldTimers.Duration)),
            cancellationToken: Token);
        var timers = new HeldTimers();
        await using var proxy = await TestProxy.StartAsync(store.Url, time: timers);

        using var response = await proxy.Client.GetAsync(
            new Uri("/stream/", UriKind.Relative), HttpCompletionOption.ResponseHeadersRead, Token);
        await begun.Task;
        timers.Fire();
        end.SetResult();

        Assert.Equal("first last", await response.Content.ReadAsStringAsync(Token));
    }

    [Fact]
    public async Task An_instance_gets_no_requests_while_its_probe_fails()
    {
        var isHealthy = false;
        await using var ill = await Backend.StartAsync("probed-1", context =>
        {
            context.Response.StatusCode = Volatile.Read(ref isHealthy) ? 200 : 500;
            return Task.CompletedTask;
        });
        await using var registration = await Registry.RegisterAsync(
            ill.Of("probed", ("proxy.health.path", "/healthz"), ("proxy.health.interval", "50ms")), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);
        var events = new DestinationEvents(proxy, "probed");

        await events.Until(destination => !UsableDestinations.IsHealthy(destination), Token);
        Volatile.Write(ref isHealthy, true);
        await events.Until(UsableDestinations.IsHealthy, Token);

        Assert.Equal(200, await proxy.GetStatus("/probed/"));
    }

    [Fact]
    public async Task An_instance_with_a_new_address_starts_healthy()
    {
        await using var steady = await Backend.StartAsync("moves-1");
        await using var moved = await Backend.StartAsync("moves-2");
        await store.Put("moves", "1", $$"""{"address":"127.0.0.1","port":{{steady.Port}}}""");
        await store.Put("moves", "2", $$"""{"address":"127.0.0.1","port":{{ReservedPorts.Next()}}}""");
        await using var proxy = await TestProxy.StartAsync(store.Url);
        await proxy.UntilDestinations("moves", 2);
        while ((await proxy.Report()).Services.Single(service => service.Name == "moves").Instances.All(instance => instance.IsUsed))
        {
            Assert.Equal("moves-1 /", await proxy.Get("/moves/"));
        }

        await store.Put("moves", "2", $$"""{"address":"127.0.0.1","port":{{moved.Port}}}""");
        await proxy.Until(config => config.Clusters.Any(cluster =>
            cluster.ClusterId == "moves" && cluster.Destinations!["2"].Address.Contains($":{moved.Port}/", StringComparison.Ordinal)));

        await Eventually.Holds(() => proxy.Services.GetRequiredService<IProxyStateLookup>().TryGetCluster("moves", out var cluster)
            && cluster.DestinationsState.AvailableDestinations.Count == 2);
        var answers = await Task.WhenAll(Enumerable.Range(0, 40).Select(_ => proxy.Get("/moves/")));
        Assert.Equal(["moves-1 /", "moves-2 /"], answers.Distinct().Order());
    }
}
