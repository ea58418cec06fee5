using Coordination.Proxy.Tests.Forwarding;

namespace Coordination.Proxy.Tests.EndToEnd;

/// <summary>The proxy drops metrics of removed services, and connections to old addresses.</summary>
public sealed class EndedNameTests(TestStore store) : IClassFixture<TestStore>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_series_of_a_service_end_with_its_routes()
    {
        await using var instance = new ScriptedInstance();
        await store.Put("leaving", "1", instance.Registration());
        await store.Put("staying", "1", instance.Registration());
        await using var proxy = await TestProxy.StartAsync(store.Url, static settings => settings.Proxy.RouteKeep = TimeSpan.Zero);
        await Task.WhenAll(proxy.Get("/leaving/"), proxy.Get("/staying/"));
        await Eventually.Holds(async () => await CountAsync("leaving") > 10);

        await store.Client.KeyValues.DeleteAsync("services/leaving/1", cancellationToken: Token);

        await Eventually.Equal(0, () => CountAsync("leaving"));
        Assert.InRange(await CountAsync("staying"), 10, 100);

        async Task<int> CountAsync(string service) =>
            (await proxy.Client.GetStringAsync(new Uri(proxy.Admin, "/metrics"), Token)).AsSpan().Count($"service=\"{service}\"");
    }

    [Fact]
    public async Task Steady_traffic_gets_new_connections_which_resolve_the_host_name_again()
    {
        await using var instance = new ScriptedInstance();
        await store.Put("steady", "1", instance.Registration());
        await using var proxy = await TestProxy.StartAsync(
            store.Url, static settings => settings.Proxy.ConnectionLifetime = TimeSpan.FromMilliseconds(200));

        await Eventually.Holds(async () => await proxy.Get("/steady/") == "ok" && instance.Requests.Last().Connection > 2);
    }
}
