using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy.Tests.EndToEnd;

public sealed class RoutingTests(TestStore store) : IClassFixture<TestStore>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ServiceRegistry Registry => new(store.Client.Root);

    [Fact]
    public async Task The_default_route_is_the_service_name_which_is_removed_from_the_path()
    {
        await using var backend = await Backend.StartAsync("plain-1");
        await using var registration = await Registry.RegisterAsync(backend.Of("plain"), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        Assert.Equal("plain-1 /a/b", await proxy.Get("/plain/a/b"));
        Assert.Equal("plain-1 /", await proxy.Get("/plain"));
        Assert.Equal(404, await proxy.GetStatus("/plainer"));
        Assert.Equal(404, await proxy.GetStatus("/"));
    }

    [Fact]
    public async Task An_instance_registered_with_a_single_put_gets_requests()
    {
        await using var backend = await Backend.StartAsync("raw-1");
        await using var proxy = await TestProxy.StartAsync(store.Url);

        await store.Put("raw", "raw-1", $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""");
        await proxy.UntilDestinations("raw", 1);

        Assert.Equal("raw-1 /x", await proxy.Get("/raw/x"));
    }

    [Fact]
    public async Task Critical_instances_get_no_requests_and_draining_ones_only_without_alternative()
    {
        await using var backend = await Backend.StartAsync("leaving-1");
        await using var registration = await Registry.RegisterAsync(backend.Of("leaving"), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);
        Assert.Equal("leaving-1 /", await proxy.Get("/leaving/"));

        await registration.ReportAsync(InstanceHealth.Critical, "broken", Token);
        await proxy.UntilDestinations("leaving", 0);
        Assert.Equal(503, await proxy.GetStatus("/leaving/"));

        await registration.ReportAsync(InstanceHealth.Passing, null, Token);
        await proxy.UntilDestinations("leaving", 1);
        Assert.Equal("leaving-1 /", await proxy.Get("/leaving/"));

        await registration.UpdateAsync(instance => instance with { IsDraining = true }, Token);
        await proxy.UntilDestinations("leaving", 0);
        Assert.Equal("leaving-1 /", await proxy.Get("/leaving/"));

        await using var next = await Backend.StartAsync("leaving-2");
        await using var other = await Registry.RegisterAsync(next.Of("leaving"), cancellationToken: Token);
        await proxy.UntilDestinations("leaving", 1);
        for (var i = 0; i < 20; i++)
        {
            Assert.Equal("leaving-2 /", await proxy.Get("/leaving/"));
        }
    }

    [Fact]
    public async Task No_request_fails_while_only_a_draining_instance_is_left()
    {
        await using var killed = await Backend.StartAsync("gap-1");
        await using var draining = await Backend.StartAsync("gap-2");
        await store.Put("gap", "gap-1", $$"""{"address":"127.0.0.1","port":{{killed.Port}}}""");
        await store.Put("gap", "gap-2", $$"""{"address":"127.0.0.1","port":{{draining.Port}},"draining":true}""");
        await using var proxy = await TestProxy.StartAsync(store.Url);
        Assert.Equal("gap-1 /", await proxy.Get("/gap/"));

        await killed.KillAsync();
        for (var i = 0; i < 20; i++)
        {
            Assert.Equal("gap-2 /", await proxy.Get("/gap/"));
            using var posted = await proxy.Client.PostAsync(new Uri("/gap/", UriKind.Relative), new StringContent("text"), Token);
            Assert.Equal(200, (int)posted.StatusCode);
        }
    }

    [Fact]
    public async Task A_service_without_instances_returns_503_and_later_404()
    {
        await using var backend = await Backend.StartAsync("last-1");
        await using var proxy = await TestProxy.StartAsync(store.Url);

        // On a busy machine, a short time can end before the test has seen the 503. So another proxy shows the end.
        await using var brief = await TestProxy.StartAsync(store.Url, settings => settings.Proxy.RouteKeep = TimeSpan.FromSeconds(1));
        await using (await Registry.RegisterAsync(backend.Of("last"), cancellationToken: Token))
        {
            await proxy.UntilDestinations("last", 1);
            await brief.UntilDestinations("last", 1);
            Assert.Equal("last-1 /", await proxy.Get("/last/"));
        }

        await proxy.UntilDestinations("last", 0);
        Assert.Equal(503, await proxy.GetStatus("/last/"));
        var instance = Assert.Single((await proxy.Report()).Services, service => service.Name == "last").Instances.Single();
        Assert.Contains("no longer registered", Assert.Single(instance.Reasons), StringComparison.Ordinal);

        await brief.Until(config => config.Routes.All(route => route.ClusterId != "last"));
        Assert.Equal(404, await brief.GetStatus("/last/"));
    }

    [Fact]
    public async Task A_draining_instance_finishes_its_pending_requests()
    {
        TaskCompletionSource arrived = new();
        TaskCompletionSource drained = new();
        await using var backend = await Backend.StartAsync("slow-1", async context =>
        {
            arrived.SetResult();
            await drained.Task;
            await context.Response.Body.WriteAsync("done"u8.ToArray());
        });
        await using var registration = await Registry.RegisterAsync(backend.Of("slow"), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        var request = proxy.Get("/slow/");
        await arrived.Task.WaitAsync(Token);
        await registration.UpdateAsync(instance => instance with { IsDraining = true }, Token);
        await proxy.UntilDestinations("slow", 0);
        drained.SetResult();

        Assert.Equal("done", await request);
    }

    [Fact]
    public async Task Routes_by_path_host_and_header_are_declared_by_metadata()
    {
        await using var path = await Backend.StartAsync("path-1");
        await using var host = await Backend.StartAsync("host-1");
        await using var header = await Backend.StartAsync("header-1");
        await using var first = await Registry.RegisterAsync(
            path.Of("by-path", ("proxy.path", "/api/things"), ("proxy.strip", "false")), cancellationToken: Token);
        await using var second = await Registry.RegisterAsync(
            host.Of("by-host", ("proxy.host", "things.test, *.things.test")), cancellationToken: Token);
        await using var third = await Registry.RegisterAsync(
            header.Of("by-header", ("proxy.path", "/api/things"), ("proxy.header", "x-env=blue")), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        Assert.Equal("path-1 /api/things/7", await proxy.Get("/api/things/7"));
        Assert.Equal("header-1 /7", await proxy.GetAs("/api/things/7", null, ("x-env", "blue")));
        Assert.Equal("host-1 /api/things/7", await proxy.GetAs("/api/things/7", "things.test"));
        Assert.Equal("host-1 /", await proxy.GetAs("/", "www.things.test"));

        // A service with a declared route has no default route.
        Assert.Equal(404, await proxy.GetStatus("/by-path/"));
    }

    [Fact]
    public async Task Routes_and_settings_come_from_the_configuration_document_and_change_with_it()
    {
        await using var backend = await Backend.StartAsync("stated-1");
        await using var registration = await Registry.RegisterAsync(backend.Of("stated"), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url, settings => settings.Proxy.ConfigurationName = "proxy-stated");
        var document = new ConfigurationDocument(store.Client.Root, "proxy-stated");
        Assert.Equal("stated-1 /", await proxy.Get("/stated/"));

        await document.PublishAsync(
            """{ "routes": [ { "name": "shop", "service": "stated", "path": "/shop" }, { "name": "bad", "service": "stated" } ] }""",
            Token);
        await proxy.Until(config => config.Routes.Any(route => route.RouteId == "document/shop"));
        Assert.Equal("stated-1 /1", await proxy.Get("/shop/1"));
        Assert.Equal(404, await proxy.GetStatus("/stated/"));
        Assert.Contains(proxy.Plan.Refusals, refusal => refusal.Subject == "route bad");

        // An invalid document changes nothing.
        await document.PublishAsync("not json", Token);
        await document.PublishAsync("""{ "services": { "stated": { "expose": false } } }""", Token);
        await proxy.Until(config => config.Routes.All(route => route.ClusterId != "stated"));
        Assert.Equal(404, await proxy.GetStatus("/shop/1"));
    }

    [Fact]
    public async Task Invalid_metadata_only_affect_their_own_route()
    {
        await using var proxy = await TestProxy.StartAsync(store.Url);
        await using var good = await Backend.StartAsync("good-1");
        await using var bad = await Backend.StartAsync("bad-1");

        await using var refused = await Registry.RegisterAsync(
            bad.Of("bad", ("proxy.path", "/{*everything"), ("proxy.host", "good.test")), cancellationToken: Token);
        await using var routed = await Registry.RegisterAsync(good.Of("good"), cancellationToken: Token);
        await proxy.UntilDestinations("good", 1);

        Assert.Equal("good-1 /", await proxy.Get("/good/"));
        Assert.Contains(proxy.Plan.Refusals, refusal => refusal.Subject == "route bad" && refusal.Source == "instance bad/bad-1");
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_thousand_registrations_are_a_few_plans_and_applied_within_a_second()
    {
        var time = new DebounceClock();
        var starting = TestProxy.StartAsync(store.Url, time: time);
        await Eventually.Holds(() =>
        {
            time.Advance(PlanApplier.DebounceQuiet);
            return starting.IsCompleted;
        });
        await using var proxy = await starting;
        var view = proxy.Services.GetRequiredService<RegistryView>();
        var before = proxy.Plans;

        await Parallel.ForEachAsync(
            Enumerable.Range(0, 1_000),
            Token,
            async (number, _) => await store.Put("many", $"many-{number}", """{"address":"127.0.0.1","port":1}"""));
        await Eventually.Holds(() => view.Known?.Snapshot.Services.GetValueOrDefault("many")?.Count == 1_000 && time.IsDebouncing);
        time.Advance(TimeSpan.FromSeconds(1));

        await proxy.UntilDestinations("many", 1_000);

        // Plans of the start can be counted late.
        Assert.InRange(proxy.Plans - before, 0, 3);
    }

    /// <summary>A clock that shows whether the proxy waits for further changes.</summary>
    private sealed class DebounceClock : FakeTimeProvider
    {
        private long _dueTicks;

        public bool IsDebouncing => Interlocked.Read(ref _dueTicks) > GetUtcNow().UtcTicks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            if (dueTime == PlanApplier.DebounceQuiet)
            {
                Interlocked.Exchange(ref _dueTicks, (GetUtcNow() + dueTime).UtcTicks);
            }

            return timer;
        }
    }
}
