namespace Coordination.Proxy.Tests.EndToEnd;

[Trait("Tier", "System")]
public sealed class RegistriesTests(TestStore store) : IClassFixture<TestStore>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Services_of_several_clusters_and_namespaces_are_independent()
    {
        var folder = Directory.CreateTempSubdirectory("proxy-registries-");
        var ports = LoopbackPorts.Find();
        await using var here = await Backend.StartAsync("here");
        await using var there = await Backend.StartAsync("there");
        await using var team = await Backend.StartAsync("team");
        var far = new TestStore(ports.ClientUrl);
        await far.InitializeAsync();
        await store.Put("orders", "1", Json(here));
        await far.Put("orders", "1", Json(there));
        await far.Put("carts", "1", Json(there));
        await store.Client.KeyValues.PutAsync("team/services/tools/1", Json(team), cancellationToken: Token);
        await new ConfigurationDocument(store.Client.Root, "several").PublishAsync(
            """{ "routes": [ { "name": "far", "service": "orders@far", "path": "/far" } ] }""", Token);
        void Configure(ProxySettings settings)
        {
            settings.Proxy.ConfigurationName = "several";
            settings.Proxy.StateFile = Path.Combine(folder.FullName, "state");
            Assert.Null(RegistryList.Parse($"far={ports.ClientUrl},team.namespace=team/", out var registries));
            ProxySetting.Replace(settings.Proxy.Registries, registries);
        }

        await using (var proxy = await TestProxy.StartAsync(store.Url, Configure))
        {
            // The proxy starts when all registries have responded.
            Assert.Equal("there /a", await proxy.Get("/carts/a"));
            Assert.Equal("team /a", await proxy.Get("/tools/a"));
            await proxy.Until(config => config.Routes.Any(route => route.RouteId == "document/far"));
            Assert.Equal("here /a", await proxy.Get("/orders/a"));
            Assert.Equal("there /a", await proxy.Get("/far/a"));

            // The other registries are not affected when that cluster stops.
            await far.DisposeAsync();
            await store.Put("late", "1", Json(here));
            await proxy.UntilDestinations("late", 1);
            Assert.Equal("there /a", await proxy.Get("/carts/a"));
            await proxy.Stop();
        }

        // This is also true after a restart of the proxy.
        await using (var next = await TestProxy.StartAsync(store.Url, Configure))
        {
            Assert.Equal("there /b", await next.Get("/carts/b"));
            Assert.Equal("here /b", await next.Get("/late/b"));
        }

        folder.Delete(recursive: true);
    }

    private static string Json(Backend backend) => $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""";
}
