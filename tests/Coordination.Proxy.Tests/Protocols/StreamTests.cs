using System.IO.Pipelines;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Security.Cryptography;
using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy.Tests.Protocols;

/// <summary>Tests long and large transfers: events, WebSockets, bodies and trailers.</summary>
public sealed class StreamTests(TestStore store) : IClassFixture<TestStore>
{
    private const int Megabyte = 1024 * 1024;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ServiceRegistry Registry => new(store.Client.Root);

    [Fact]
    public async Task Server_sent_events_are_forwarded_immediately()
    {
        using var next = new SemaphoreSlim(0);
        await using var backend = await Backend.StartAsync("events-1", async context =>
        {
            context.Response.ContentType = "text/event-stream";
            for (var i = 0; i < 3; i++)
            {
                await next.WaitAsync(context.RequestAborted);
                await context.Response.WriteAsync($"data: {i}\n\n");
                await context.Response.Body.FlushAsync();
            }
        });
        await using var registration = await Registry.RegisterAsync(backend.Of("events"), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        next.Release();
        await using var stream = await proxy.Client.GetStreamAsync(new Uri("/events/", UriKind.Relative), Token);
        using var reader = new StreamReader(stream);
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal($"data: {i}", await reader.ReadLineAsync(Token));
            Assert.Empty((await reader.ReadLineAsync(Token))!);
            next.Release();
        }

        Assert.Null(await reader.ReadLineAsync(Token));
    }

    [Fact]
    public async Task A_WebSocket_continues_while_its_instance_drains_and_the_proxy_stops()
    {
        await using var backend = await EchoSocket.StartBackendAsync("sockets-1");
        await using var registration = await Registry.RegisterAsync(backend.Of("sockets"), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri($"ws://{proxy.Client.BaseAddress!.Authority}/sockets/"), Token);
        Assert.Equal("one", await EchoSocket.Ask(socket, "one"));

        await registration.UpdateAsync(instance => instance with { IsDraining = true }, Token);
        await proxy.UntilDestinations("sockets", 0);
        Assert.Equal("two", await EchoSocket.Ask(socket, "two"));

        var stopping = proxy.Stop();
        Assert.Equal("three", await EchoSocket.Ask(socket, "three"));
        Assert.False(stopping.IsCompleted);
        await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, "done", Token);

        await stopping;
        Assert.Equal(WebSocketCloseStatus.NormalClosure, socket.CloseStatus);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Large_bodies_are_forwarded_unchanged_in_both_directions()
    {
        var content = RandomNumberGenerator.GetBytes(64 * Megabyte);
        await using var backend = await Backend.StartAsync("bodies-1", async context =>
        {
            var hash = await SHA256.HashDataAsync(context.Request.Body, context.RequestAborted);
            context.Response.Headers["x-hash"] = Convert.ToHexString(hash);
            await context.Response.Body.WriteAsync(content, context.RequestAborted);
        });
        await using var registration = await Registry.RegisterAsync(backend.Of("bodies"), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);
        using var request = new HttpRequestMessage(HttpMethod.Post, "/bodies/") { Content = new ByteArrayContent(content) };

        using var response = await proxy.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Token);
        await using var stream = await response.Content.ReadAsStreamAsync(Token);

        Assert.Equal([Convert.ToHexString(SHA256.HashData(content))], response.Headers.GetValues("x-hash"));
        Assert.Equal(SHA256.HashData(content), await SHA256.HashDataAsync(stream, Token));
    }

    [Fact]
    public async Task The_beginning_of_a_body_is_forwarded_before_the_rest_is_sent()
    {
        TaskCompletionSource arrived = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var backend = await Backend.StartAsync("uploads-1", async context =>
        {
            await context.Request.Body.ReadExactlyAsync(new byte[Megabyte / 2], context.RequestAborted);
            arrived.SetResult();
            await context.Request.Body.CopyToAsync(Stream.Null, context.RequestAborted);
        });
        await using var registration = await Registry.RegisterAsync(backend.Of("uploads"), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);
        var body = new Pipe();
        using var request = new HttpRequestMessage(HttpMethod.Post, "/uploads/") { Content = new StreamContent(body.Reader.AsStream()) };

        var sending = proxy.Client.SendAsync(request, Token);
        await body.Writer.WriteAsync(new byte[Megabyte], Token);
        await arrived.Task.WaitAsync(Token);
        Assert.False(sending.IsCompleted);
        await body.Writer.CompleteAsync();

        using var response = await sending;
        Assert.True(response.IsSuccessStatusCode);
    }

    [Fact]
    public async Task A_body_may_pause_within_the_idle_timeout_of_its_service()
    {
        await using var backend = await Backend.StartAsync("pauses-1", context => context.Request.Body.CopyToAsync(context.Response.Body));
        await using var registration = await Registry.RegisterAsync(backend.Of("pauses"), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);
        using var client = new TcpClient();
        await client.ConnectAsync(proxy.Client.BaseAddress!.Host, proxy.Client.BaseAddress.Port, Token);
        await using var stream = client.GetStream();
        await stream.WriteAsync(
            "POST /pauses/ HTTP/1.1\r\nHost: x\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n"u8.ToArray(), Token);

        // By default, a server aborts slow requests after 5 seconds. Without a minimum rate, only the idle timeout applies.
        Assert.Null(proxy.Services.GetRequiredService<IOptions<KestrelServerOptions>>().Value.Limits.MinRequestBodyDataRate);
        await Eventually.Holds(() => backend.Requests == 1);
        await stream.WriteAsync("1\r\nb\r\n0\r\n\r\n"u8.ToArray(), Token);
        using var reader = new StreamReader(stream);

        Assert.Equal("HTTP/1.1 200 OK", await reader.ReadLineAsync(Token));
    }

    [Fact]
    public async Task Trailers_are_forwarded()
    {
        await using var backend = await Backend.StartAsync(
            "trailers-1",
            async context =>
            {
                context.Response.DeclareTrailer("x-checksum");
                await context.Response.WriteAsync("body");
                context.Response.AppendTrailer("x-checksum", "42");
            },
            listen => listen.Protocols = HttpProtocols.Http2);
        await using var registration = await Registry.RegisterAsync(backend.Of("trailers", ("proxy.http", "2")), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(
            store.Url, settings => settings.ListenHttp2 = [new Uri("http://127.0.0.1:0")]);
        using var client = new HttpClient { BaseAddress = proxy.Http2Url };
        using var request = new HttpRequestMessage(HttpMethod.Get, "/trailers/")
        {
            Version = new Version(2, 0),
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

        using var response = await client.SendAsync(request, Token);

        Assert.Equal("body", await response.Content.ReadAsStringAsync(Token));
        Assert.Equal(["42"], response.TrailingHeaders.GetValues("x-checksum"));
    }
}
