using Microsoft.AspNetCore.Http;

namespace Coordination.Proxy.Tests.EndToEnd;

public sealed class ProbeTests(TestStore store) : IClassFixture<TestStore>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ServiceRegistry Registry => new(store.Client.Root);

    [Fact]
    public async Task An_instance_gets_no_requests_while_its_gRPC_health_is_not_serving()
    {
        await using var backend = await GrpcHealthBackend.StartAsync();
        await store.Put(
            "asked", "1",
            $$$"""
            { "address": "127.0.0.1", "port": {{{backend.Port}}},
              "metadata": { "proxy.http": "2", "proxy.health.grpc": "shop.v1.Orders", "proxy.health.interval": "50ms" } }
            """);
        await using var proxy = await TestProxy.StartAsync(store.Url);
        var events = new DestinationEvents(proxy, "asked");

        await events.Until(destination => destination.Health.Active == Yarp.ReverseProxy.Model.DestinationHealth.Healthy, Token);
        backend.IsServing = false;
        await events.Until(destination => !UsableDestinations.IsHealthy(destination), Token);
        backend.IsServing = true;
        await events.Until(UsableDestinations.IsHealthy, Token);
    }

    [Fact]
    public async Task A_new_instance_gets_no_requests_until_its_probe_has_passed()
    {
        (string, string)[] check = [("proxy.health.path", "/ready"), ("proxy.health.timeout", "1m")];
        var ready = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var old = await Backend.StartAsync("old", static context => context.Response.WriteAsync("old"));
        await using var starting = await Backend.StartAsync("starting", context => context.Request.Path == "/ready"
            ? ready.Task.WaitAsync(context.RequestAborted)
            : context.Response.WriteAsync("starting"));
        await using var first = await Registry.RegisterAsync(old.Of("joined", check), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);
        await new DestinationEvents(proxy, "joined")
            .Until(destination => destination.Health.Active == Yarp.ReverseProxy.Model.DestinationHealth.Healthy, Token);

        await using var second = await Registry.RegisterAsync(starting.Of("joined", check), cancellationToken: Token);
        await Eventually.Holds(() => starting.Requests > 0);
        for (var i = 0; i < 50; i++)
        {
            Assert.Equal("old", await proxy.Get("/joined/"));
        }

        ready.SetResult();
        await Eventually.Holds(async () => await proxy.Get("/joined/") == "starting");
    }

    [Fact]
    public async Task A_TCP_probe_removes_an_unreachable_instance_before_its_first_request()
    {
        var backend = await Backend.StartAsync("connected-1");
        await using var registration = await Registry.RegisterAsync(
            backend.Of("connected", ("proxy.health.tcp", "true"), ("proxy.health.interval", "50ms")), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);
        var events = new DestinationEvents(proxy, "connected");

        await events.Until(destination => destination.Health.Active == Yarp.ReverseProxy.Model.DestinationHealth.Healthy, Token);
        await backend.DisposeAsync();
        await events.Until(destination => !UsableDestinations.IsHealthy(destination), Token);
    }
}
