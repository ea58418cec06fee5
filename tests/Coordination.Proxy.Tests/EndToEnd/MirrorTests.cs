using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Coordination.Proxy.Tests.EndToEnd;

public sealed class MirrorTests(TestStore store) : IClassFixture<TestStore>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ServiceRegistry Registry => new(store.Client.Root);

    [Fact]
    public async Task Requests_are_copied_with_their_bodies_and_the_responses_are_discarded()
    {
        SemaphoreSlim copied = new(0);
        ConcurrentQueue<string> copies = new();
        await using var main = await Backend.StartAsync("seen-1", async context =>
        {
            using var reader = new StreamReader(context.Request.Body);
            await context.Response.WriteAsync($"main {await reader.ReadToEndAsync(Token)}");
        });
        await using var shadow = await Backend.StartAsync("shadow-1", async context =>
        {
            using var reader = new StreamReader(context.Request.Body);
            var body = await reader.ReadToEndAsync(Token);
            copies.Enqueue(
                $"{context.Request.Method} {context.Request.Path}{context.Request.QueryString} {body} {context.Request.ContentType} "
                + $"{context.Request.Headers["x-one"]} {context.Request.Headers[Mirroring.MarkHeader]}");
            context.Response.StatusCode = 500;
            copied.Release();
        });
        await using var first = await Registry.RegisterAsync(
            main.Of("seen", ("proxy.mirror", "shadow"), ("proxy.mirror.body", "1000")), cancellationToken: Token);
        await using var second = await Registry.RegisterAsync(shadow.Of("shadow"), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        Assert.Equal("main ", await proxy.GetAs("/seen/a?b=c", null, ("x-one", "1")));
        await copied.WaitAsync(Token);
        Assert.Equal("main text", await Post(proxy, "text"));
        await copied.WaitAsync(Token);

        // The body is too long to be copied, but the original request succeeds.
        var longer = new string('x', 1001);
        Assert.Equal($"main {longer}", await Post(proxy, longer));
        Assert.Equal("main ", await proxy.Get("/seen/last"));
        await copied.WaitAsync(Token);

        Assert.Equal(
            ["GET /a?b=c   1 true", "POST /p text text/plain; charset=utf-8  true", "GET /last    true"], copies);
        Assert.Equal(4, main.Requests);
    }

    [Fact]
    public async Task Requests_do_not_wait_for_their_copies()
    {
        await using var main = await Backend.StartAsync("free-1");
        await using var stuck = await Backend.StartAsync("stuck-1", Backend.NeverRespond);
        await using var first = await Registry.RegisterAsync(main.Of("free", ("proxy.mirror", "stuck")), cancellationToken: Token);
        await using var second = await Registry.RegisterAsync(stuck.Of("stuck"), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        var clock = Stopwatch.StartNew();
        for (var i = 0; i < MirrorSender.CopiesMax + 20; i++)
        {
            Assert.Equal("free-1 /", await proxy.Get("/free/"));
        }

        // On a busy machine, the first copies can time out and make room for others.
        Assert.InRange(stuck.Requests, 0, MirrorSender.CopiesMax * (1 + (int)(clock.Elapsed / MirrorSender.TimeMax)));
    }

    [Fact]
    public async Task Copies_use_the_HTTP_version_of_their_own_service()
    {
        using SemaphoreSlim copied = new(0);
        await using var main = await Backend.StartAsync("older-1");
        await using var shadow = await Backend.StartAsync(
            "newer-1",
            context =>
            {
                copied.Release();
                return Task.CompletedTask;
            },
            listen => listen.Protocols = HttpProtocols.Http2);
        await using var first = await Registry.RegisterAsync(main.Of("older", ("proxy.mirror", "newer")), cancellationToken: Token);
        await using var second = await Registry.RegisterAsync(shadow.Of("newer", ("proxy.http", "2")), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        Assert.Equal("older-1 /", await proxy.Get("/older/"));

        Assert.True(await copied.WaitAsync(TimeSpan.FromSeconds(20), Token));
    }

    private static async Task<string> Post(TestProxy proxy, string body)
    {
        using var response = await proxy.Client.PostAsync(new Uri("/seen/p", UriKind.Relative), new StringContent(body), Token);
        return await response.Content.ReadAsStringAsync(Token);
    }
}
