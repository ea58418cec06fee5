using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy.Tests.EndToEnd;

public sealed class OutageTests
{
    [Fact]
    public async Task A_proxy_without_a_coordinator_starts_from_its_state_file_and_follows_a_new_coordinator()
    {
        var folder = Directory.CreateTempSubdirectory("proxy-outage-");
        var ports = LoopbackPorts.Find();
        await using var backend = await Backend.StartAsync("kept-1");
        void Configure(ProxySettings settings) => settings.Proxy.StateFile = Path.Combine(folder.FullName, "state");
        await using (var store = new TestStore(ports.ClientUrl))
        {
            await store.InitializeAsync();
            await store.Put("kept", "kept-1", $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""");
            await using var first = await TestProxy.StartAsync(ports.ClientUrl, Configure);
            Assert.Equal("kept-1 /", await first.Get("/kept/"));

            // Only a stop waits until the state file is written.
            await first.Stop();
        }

        await using (var proxy = await TestProxy.StartAsync(ports.ClientUrl, settings =>
        {
            Configure(settings);
            settings.Proxy.ForgottenKeep = TimeSpan.Zero;
            settings.Proxy.RouteKeep = TimeSpan.Zero;
        }))
        {
            Assert.Equal("kept-1 /", await proxy.Get("/kept/"));

            // The new coordinator has no data. This proxy is configured not to keep lost instances.
            await using var other = new TestStore(ports.ClientUrl);
            await other.InitializeAsync();
            await proxy.UntilDestinations("kept", 0);
            Assert.Equal(404, await proxy.GetStatus("/kept/"));
        }

        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task A_proxy_that_starts_before_the_coordinator_returns_503_and_later_404()
    {
        var ports = LoopbackPorts.Find();
        await using var proxy = await TestProxy.StartAsync(
            ports.ClientUrl, settings => settings.Proxy.StartupWait = TimeSpan.FromMilliseconds(100));

        using (var response = await proxy.Client.GetAsync(new Uri("/anything/", UriKind.Relative), TestContext.Current.CancellationToken))
        {
            Assert.Equal(503, (int)response.StatusCode);
            Assert.NotNull(response.Headers.RetryAfter);
        }

        await using var store = new TestStore(ports.ClientUrl);
        await store.InitializeAsync();
        await proxy.Services.GetRequiredService<AppliedConfig>().Complete.WaitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(404, await proxy.GetStatus("/anything/"));
    }
}
