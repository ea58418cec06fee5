using System.Net.Http.Json;

namespace Coordination.Proxy.Tests.EndToEnd;

[Trait("Tier", "System")]
public sealed class FailureReportTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_failure_that_one_proxy_detects_is_known_to_another_before_its_first_request()
    {
        await using var store = await StartStore();
        await Steady(store, 4);
        var dead = ReservedPorts.Next();
        await store.Put("felt", "1", $$"""{"address":"127.0.0.1","port":{{dead}}}""");
        await using var first = await TestProxy.StartAsync(store.Url);
        await using var second = await TestProxy.StartAsync(store.Url);
        await second.UntilDestinations("felt", 1);

        Assert.Equal(502, await first.GetStatus("/felt/"));
        await new DestinationEvents(second, "felt").Until(destination => !UsableDestinations.IsHealthy(destination), Token);

        // A proxy that stops removes its reports.
        Assert.NotEmpty(await Findings(store, "felt"));
        await second.Stop();
        await first.Stop();
        Assert.Empty(await Findings(store, "felt"));
    }

    [Fact]
    public async Task Health_reports_are_written_to_the_registry_of_the_instance()
    {
        await using var here = await StartStore();
        await using var far = await StartStore();
        await Steady(here, 4);
        await far.Put("apart", "1", $$"""{"address":"127.0.0.1","port":{{ReservedPorts.Next()}}}""");
        void Configure(ProxySettings settings)
        {
            Assert.Null(RegistryList.Parse($"far={far.Url}", out var registries));
            ProxySetting.Replace(settings.Proxy.Registries, registries);
        }

        await using var first = await TestProxy.StartAsync(here.Url, Configure);
        await using var second = await TestProxy.StartAsync(here.Url, Configure);
        await first.UntilDestinations("apart@far", 1);
        await second.UntilDestinations("apart@far", 1);

        Assert.Equal(502, await first.GetStatus("/apart/"));
        await new DestinationEvents(second, "apart@far").Until(destination => !UsableDestinations.IsHealthy(destination), Token);

        Assert.NotEmpty(await Findings(far, "apart"));
        Assert.Empty(await Findings(here, "apart"));
    }

    [Fact]
    public async Task A_wrong_report_does_not_remove_a_healthy_instance()
    {
        await using var store = await StartStore();
        await using var backend = await Backend.StartAsync("slandered-1");
        await store.Put("slandered", "1", $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""");
        await store.Client.KeyValues.PutAsync(
            "services-observed/slandered/1/somebody", """{"status":"critical","reason":"probe"}""", cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        var instance = await Until(proxy, report => report.Services.Single().Instances.Single(), told => told.Reasons.Count > 0);

        Assert.Contains("somebody", Assert.Single(instance.Reasons), StringComparison.Ordinal);
        Assert.True(instance.IsUsed);
        Assert.Equal("slandered-1 /", await proxy.Get("/slandered/"));
    }

    [Fact]
    public async Task Healthy_instances_survive_a_data_loss_of_the_coordinator()
    {
        var ports = LoopbackPorts.Find();
        await using var well = await Backend.StartAsync("lost-1");
        var ill = await Backend.StartAsync("lost-2");
        var store = new TestStore(ports.ClientUrl);
        await store.InitializeAsync();
        await store.Put("lost", "lost-1", $$"""{"address":"127.0.0.1","port":{{well.Port}}}""");
        await store.Put("lost", "lost-2", $$"""{"address":"127.0.0.1","port":{{ill.Port}}}""");
        await using var proxy = await TestProxy.StartAsync(ports.ClientUrl);
        await proxy.UntilDestinations("lost", 2);
        await store.DisposeAsync();

        await using var empty = new TestStore(ports.ClientUrl);
        await empty.InitializeAsync();
        var registry = await Until(proxy, report => report.Registries.Single(), told => told.Kept == 2);

        Assert.NotNull(registry.KeepsUntil);
        Assert.StartsWith("lost-", await proxy.Get("/lost/"), StringComparison.Ordinal);
        using var client = new HttpClient { BaseAddress = proxy.Admin };
        Assert.Contains(
            "coordination_proxy_kept_instances{registry=\"\"} 2\n",
            await client.GetStringAsync(new Uri("/metrics", UriKind.Relative), Token),
            StringComparison.Ordinal);

        // Stopped instances are removed, and those that register again stay.
        await ill.DisposeAsync();
        await proxy.UntilDestinations("lost", 1);
        await empty.Put("lost", "lost-1", $$"""{"address":"127.0.0.1","port":{{well.Port}}}""");
        await Until(proxy, report => report.Registries.Single(), told => told.Kept == 0);
        Assert.Equal("lost-1 /", await proxy.Get("/lost/"));
    }

    private static async Task<TestStore> StartStore()
    {
        var store = new TestStore();
        await store.InitializeAsync();
        return store;
    }

    /// <summary>Registers instances without traffic. With too few instances, a proxy reported itself when one is unhealthy.</summary>
    private static async Task Steady(TestStore store, int count)
    {
        for (var i = 0; i < count; i++)
        {
            await store.Put("steady", $"{i}", """{"address":"127.0.0.1","port":1}""");
        }
    }

    private static async Task<IReadOnlyList<KeyValue>> Findings(TestStore store, string service) =>
        (await store.Client.KeyValues.GetRangeAsync(KeyRange.Prefix($"services-observed/{service}/"), cancellationToken: Token)).KeyValues;

    /// <summary>Polls the report until a part of it has the expected value.</summary>
    private static async Task<T> Until<T>(TestProxy proxy, Func<AdminReport, T> part, Func<T, bool> isWanted)
    {
        using var client = new HttpClient { BaseAddress = proxy.Admin };
        return await Eventually.Returns(
            async () => part((await client.GetFromJsonAsync(new Uri("/admin", UriKind.Relative), AdminJson.Default.AdminReport, Token))!),
            isWanted);
    }
}
