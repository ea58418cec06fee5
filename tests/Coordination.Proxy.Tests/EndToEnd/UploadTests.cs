using System.Net;
using System.Net.Sockets;
using Coordination.Proxy.Tests.Forwarding;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Yarp.ReverseProxy;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy.Tests.EndToEnd;

/// <summary>Tests uploads that instances reject or clients abort. They do not make the instance unhealthy.</summary>
public sealed class UploadTests(TestStore store) : IClassFixture<TestStore>
{
    private const int Requests = 2 * EjectionRule.OutagesDefault;
    private const int Large = 16 * 1024 * 1024;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ServiceRegistry Registry => new(store.Client.Root);

    [Theory]
    [InlineData(false, "1.1")]
    [InlineData(true, "1.1")]
    [InlineData(false, "2")]
    public async Task The_client_gets_the_response_to_a_rejected_upload(bool isChunked, string http)
    {
        var service = $"refuses-{isChunked}-{http[0]}";
        await using var backend = await Backend.StartAsync(
            $"{service}-1",
            async context =>
            {
                context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = 100_000;
                await context.Request.Body.CopyToAsync(Stream.Null);
            },
            listen => listen.Protocols = http == "2" ? HttpProtocols.Http2 : HttpProtocols.Http1);
        await using var registration = await Registry.RegisterAsync(backend.Of(service, ("proxy.http", http)), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        for (var i = 0; i < Requests; i++)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, $"/{service}/") { Content = new ByteArrayContent(new byte[Large]) };
            request.Headers.TransferEncodingChunked = isChunked;
            using var response = await proxy.Client.SendAsync(request, Token);
            Assert.Equal(HttpStatusCode.RequestEntityTooLarge, response.StatusCode);
        }

        Assert.Equal(Requests, backend.Requests);
        Assert.True(UsableDestinations.IsHealthy(Find(proxy, service)));
    }

    [Fact]
    public async Task A_response_is_forwarded_even_if_the_instance_closes_the_connection_during_the_upload()
    {
        // The listener counts its connections. Other tests still call the ephemeral ports of their stopped servers.
        using var listener = new TcpListener(IPAddress.Loopback, ReservedPorts.Next());
        listener.Start();
        var serving = Task.Run(() => RefuseAsync(listener), Token);
        await store.Put("curt", "1", $$"""{"address":"127.0.0.1","port":{{((IPEndPoint)listener.LocalEndpoint).Port}}}""");
        await using var proxy = await TestProxy.StartAsync(store.Url);

        for (var i = 0; i < Requests; i++)
        {
            using var response = await proxy.Client.PostAsync(
                new Uri("/curt/", UriKind.Relative), new ByteArrayContent(new byte[Large]), Token);
            Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode);
            Assert.Equal("who?", await response.Content.ReadAsStringAsync(Token));
        }

        await serving;
        Assert.True(UsableDestinations.IsHealthy(Find(proxy, "curt")));
    }

    [Fact]
    public async Task Aborted_uploads_do_not_eject_an_instance()
    {
        using SemaphoreSlim ended = new(0);
        await using var backend = await Backend.StartAsync("left-1", async context =>
        {
            await context.Request.Body.CopyToAsync(Stream.Null).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            ended.Release();
        });
        await using var registration = await Registry.RegisterAsync(backend.Of("left"), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        for (var i = 0; i < Requests; i++)
        {
            using (await Begin(proxy, "left"))
            {
                await Eventually.Holds(() => backend.Requests == i + 1);
            }

            await ended.WaitAsync(Token);
        }

        Assert.Equal(200, await proxy.GetStatus("/left/"));
        Assert.True(UsableDestinations.IsHealthy(Find(proxy, "left")));
    }

    [Fact]
    public async Task Slow_uploads_do_not_eject_an_instance()
    {
        await using var backend = await Backend.StartAsync("slowly-1", context => context.Request.Body.CopyToAsync(Stream.Null));
        await using var registration = await Registry.RegisterAsync(
            backend.Of("slowly", ("proxy.try-timeout", "2s")), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        var statuses = await Task.WhenAll(Enumerable.Range(0, Requests).Select(async _ =>
        {
            using var client = await Begin(proxy, "slowly");
            using var reader = new StreamReader(client.GetStream());
            return await reader.ReadLineAsync(Token);
        }));

        Assert.All(statuses, status => Assert.Equal("HTTP/1.1 504 Gateway Timeout", status));
        Assert.True(UsableDestinations.IsHealthy(Find(proxy, "slowly")));
    }

    /// <summary>Sends the beginning of an upload.</summary>
    private static Task<TcpClient> Begin(TestProxy proxy, string service) => RawHttp.Open(
        proxy.Client.BaseAddress!, $"POST /{service}/ HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\nabc");

    /// <summary>Responds when the request headers have arrived, and closes the connection immediately.</summary>
    private static async Task RefuseAsync(TcpListener listener)
    {
        for (var i = 0; i < Requests; i++)
        {
            using var socket = await listener.AcceptSocketAsync(Token);
            await socket.ReceiveAsync(new byte[1000], Token);
            await socket.SendAsync("HTTP/1.1 401 Unauthorized\r\nContent-Length: 4\r\nConnection: close\r\n\r\nwho?"u8.ToArray(), Token);
        }
    }

    private static DestinationState Find(TestProxy proxy, string service) =>
        proxy.Services.GetRequiredService<IProxyStateLookup>().TryGetCluster(service, out var cluster)
            ? cluster.DestinationsState.AllDestinations.Single()
            : throw new InvalidOperationException($"The proxy knows no service '{service}'.");
}
