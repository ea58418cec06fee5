using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Coordination.Proxy.Tests.EndToEnd;

/// <summary>Tests instances whose machine is gone: connections are neither refused nor accepted.</summary>
[Trait("Tier", "System")]
public sealed class SilentInstanceTests(TestStore store) : IClassFixture<TestStore>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ServiceRegistry Registry => new(store.Client.Root);

    [Fact]
    public async Task Requests_of_every_method_are_retried_after_a_connect_timeout()
    {
        // The backlog of the listener is full, so the system silently drops further connections.
        using var listener = new Socket(SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen(0);
        using var queued = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await queued.ConnectAsync(listener.LocalEndPoint!, Token);
        await using var backend = await Backend.StartAsync("present");
        (string, string)[] metadata = [("proxy.retries", "0"), ("proxy.eject-after", "0")];

        // With weight 0, it is never the first choice.
        await using var first = await Registry.RegisterAsync(
            backend.Of("half-gone", metadata) with { Weight = 0 }, cancellationToken: Token);
        await using var second = await Registry.RegisterAsync(
            backend.Of("half-gone", metadata) with { Id = "gone", Port = ((IPEndPoint)listener.LocalEndPoint!).Port },
            cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(
            store.Url, settings => settings.Proxy.ConnectTimeout = TimeSpan.FromSeconds(1));
        await proxy.UntilDestinations("half-gone", 2);

        using var posted = await proxy.Client.PostAsync(new Uri("/half-gone/", UriKind.Relative), new StringContent("x"), Token);

        Assert.Equal(HttpStatusCode.OK, posted.StatusCode);
        Assert.Equal("present /", await proxy.Get("/half-gone/"));
    }

    [Fact]
    public async Task Pings_detect_a_silent_HTTP_2_connection()
    {
        await using var lost = await Backend.StartAsync("lost", configure: listen => listen.Protocols = HttpProtocols.Http2);
        await using var kept = await Backend.StartAsync("kept", configure: listen => listen.Protocols = HttpProtocols.Http2);
        await using var line = new InterruptibleRelay(lost.Port);
        (string, string)[] metadata = [("proxy.http", "2"), ("proxy.balancing", "round-robin")];
        await using var first = await Registry.RegisterAsync(
            lost.Of("pinged", metadata) with { Port = line.Port }, cancellationToken: Token);
        await using var second = await Registry.RegisterAsync(kept.Of("pinged", metadata), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(
            store.Url, settings => settings.Proxy.UpstreamPingInterval = TimeSpan.FromSeconds(1));
        await proxy.UntilDestinations("pinged", 2);
        while (lost.Requests == 0)
        {
            await proxy.Get("/pinged/");
        }

        line.Cut();

        Assert.Equal("kept /", await proxy.Get("/pinged/"));
        Assert.Equal("kept /", await proxy.Get("/pinged/"));
    }
}
