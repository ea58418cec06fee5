using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Proxy.Tests.EndToEnd;

/// <summary>Instances that drain wait for the proxies.</summary>
public sealed class DrainTests(TestStore store) : IClassFixture<TestStore>
{
    private const string Reports = "services-proxies-draining/";

    private static readonly RegistrationOptions Patient = new() { DrainTimeout = TimeSpan.FromMinutes(5) };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ServiceRegistry Registry => new(store.Client.Root);

    [Fact]
    public async Task A_host_stops_when_the_last_request_of_all_proxies_has_ended()
    {
        TaskCompletionSource arrived = new(), released = new();
        await using var backend = await Backend.StartAsync("1", async context =>
        {
            arrived.SetResult();
            await released.Task;
            await context.Response.WriteAsync("done");
        });
        await using var idle = await TestProxy.StartAsync(store.Url);
        await using var busy = await TestProxy.StartAsync(store.Url);
        using var host = new RegistrationService(
            Registry, backend.Of("slow"), NullLogger<RegistrationService>.Instance, Patient, TimeSpan.Zero);
        await host.StartedAsync(Token);
        await busy.UntilDestinations("slow", 1);
        await Task.WhenAll(Lists(idle), Lists(busy));
        var request = busy.Get("/slow");
        await arrived.Task.WaitAsync(Token);

        var stopping = host.StoppingAsync(Token);
        await Task.WhenAll(IsDeregistered(idle, "slow"), IsDeregistered(busy, "slow"));
        await Task.WhenAll(Lists(idle), Lists(busy, "slow/1"));

        Assert.False(stopping.IsCompleted);
        released.SetResult();
        Assert.Equal("done", await request);
        await stopping;
        await Task.WhenAll(idle.Stop(), busy.Stop());
        Assert.Empty((await store.Client.KeyValues.GetRangeAsync(KeyRange.Prefix(Reports), cancellationToken: Token)).KeyValues);
    }

    [Fact]
    public async Task A_tcp_connection_delays_the_end_until_the_timeout()
    {
        using var listener = new TcpListener(IPAddress.Loopback, ReservedPorts.Next());
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        var registration = await Registry.RegisterAsync(
            new ServiceInstance { Service = "tcp", Id = "1", Address = "127.0.0.1", Port = port },
            new RegistrationOptions { DrainTimeout = TimeSpan.FromSeconds(1) }, Token);
        await using var proxy = await TestProxy.StartAsync(
            store.Url, settings => settings.Proxy.TcpRoutes.Add(new TcpRoute(new IPEndPoint(IPAddress.Loopback, 0), "tcp")));
        using (var caller = new TcpClient())
        {
            await caller.ConnectAsync(proxy.Services.GetRequiredService<TcpRelays>().All[0].EndPoint, Token);
            using var accepted = await listener.AcceptSocketAsync(Token);
            await registration.UpdateAsync(instance => instance with { IsDraining = true }, Token);
            await Lists(proxy, "tcp/1");

            await registration.DrainAsync(TimeSpan.Zero, Token);

            await IsDeregistered(proxy, "tcp");
            await Lists(proxy, "tcp/1");
        }

        await Lists(proxy);
        await proxy.Stop();
    }

    [Fact]
    public async Task An_undrained_instance_leaves_the_report()
    {
        await using var proxy = await TestProxy.StartAsync(store.Url);
        await store.Put("undrained", "1", """{"address":"127.0.0.1","port":1,"draining":true}""");
        await Lists(proxy, "undrained/1");

        await store.Put("undrained", "1", """{"address":"127.0.0.1","port":1}""");

        await Lists(proxy);
        await proxy.Stop();
    }

    [Fact]
    public async Task A_dead_proxy_counts_until_its_lease_ends_and_other_values_never()
    {
        var registry = new ServiceRegistry(store.Client.Root, "other/");
        await using var dead = await store.Client.Leases.OpenSessionAsync(TimeSpan.FromMinutes(1), Token);
        await store.Client.KeyValues.PutAsync(
            "other-proxies-draining/dead", """{"instances":["a/1"]}""", new PutOptions { Lease = dead.Id }, Token);
        await store.Client.KeyValues.PutAsync("other-proxies-draining/note", "no report", cancellationToken: Token);
        var registration = await registry.RegisterAsync(new ServiceInstance { Service = "a", Id = "1", Address = "a" }, Patient, Token);

        var draining = registration.DrainAsync(TimeSpan.Zero, Token);
        await KeyWait.UntilAsync(store.Client.Root, "other/a/1", key => key is null, Token);

        Assert.False(draining.IsCompleted);
        await dead.DisposeAsync();
        await draining;
    }

    private static Task IsDeregistered(TestProxy proxy, string service) =>
        Eventually.Holds(() => !proxy.Services.GetRequiredService<AppliedConfig>().Plan.Snapshot.Services.ContainsKey(service));

    private async Task Lists(TestProxy proxy, params string[] instances) => await KeyWait.UntilAsync(
        store.Client.Root, Reports + proxy.Services.GetRequiredService<ProxyIdentity>().Id,
        key => key?.Value == new DrainReport(instances).Write(), Token);
}
