using System.Globalization;
using System.Security.Cryptography;
using System.Threading.Channels;
using Coordination.Client;
using Coordination.Client.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Coordination.Tool.Tests;

/// <summary>The four uses of the README, on a cluster of three server processes.</summary>
public sealed class FourUsesTests
{
    private readonly Channel<(string Id, long Token)> _leaders = Channel.CreateUnbounded<(string, long)>();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Registration_routing_locks_and_elections_continue_when_a_member_and_an_instance_are_lost()
    {
        await using var cluster = await ServerCluster.Start(ServerKind.Coordinator, size: 3, Token);
        var endpoints = string.Join(',', cluster.Urls);
        await using var proxy = await StartProxyAsync(endpoints);
        await using var first = await StartInstanceAsync("a", endpoints);
        var before = await _leaders.Reader.ReadAsync(Token);
        await using var second = await StartInstanceAsync("b", endpoints);
        using var http = new HttpClient { BaseAddress = new Uri($"{proxy.Urls.Single()}/tickets/") };
        foreach (var id in (string[])["a", "b"])
        {
            await Eventually.Equal(id, () => http.GetStringAsync("id", Token), options: WaitOptions.Despite<HttpRequestException>());
        }

        await SellAsync(http, firstNumber: 1);

        // All clients have connected to this member first.
        await cluster.Kill(0, Token);
        await cluster.Serves(1, Token);
        await cluster.Serves(2, Token);
        await first.StopAsync(Token);

        var after = await _leaders.Reader.ReadAsync(Token);
        Assert.Equal(("a", "b"), (before.Id, after.Id));
        Assert.True(after.Token > before.Token);
        await SellAsync(http, firstNumber: 11);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Registration_routing_locks_and_elections_begin_in_a_store_that_is_full_of_data()
    {
        await using var cluster = new ServerCluster(new ServerCommand(CoordinatorExecutable.Find()), size: 3)
        {
            FlagsOf = static _ => ["--quota-backend-bytes=4000000"],
        };
        await cluster.StartAllSteady(Token);
        await using var client = new CoordinationClient(cluster.Urls[0]);
        await Assert.ThrowsAnyAsync<RequestRefusedException>(async () =>
        {
            for (var key = 0; key < 200; key++)
            {
                await client.KeyValues.PutAsync($"data/{key}", RandomNumberGenerator.GetBytes(100_000), cancellationToken: Token);
            }
        });

        await using var handle = await client.Locks.AcquireAsync("tickets", cancellationToken: Token);
        await using var proxy = await StartProxyAsync(cluster.Urls[1]);
        await using var instance = await StartInstanceAsync("a", cluster.Urls[2]);

        using var http = new HttpClient { BaseAddress = new Uri($"{proxy.Urls.Single()}/tickets/") };
        await Eventually.Equal("a", () => http.GetStringAsync("id", Token), options: WaitOptions.Despite<HttpRequestException>());
        Assert.Equal("a", (await _leaders.Reader.ReadAsync(Token)).Id);
        await Assert.ThrowsAnyAsync<RequestRefusedException>(() => handle.PutAsync("data/more", "v", Token));
    }

    /// <summary>Without the lock, concurrent requests would get the same number.</summary>
    private static async Task SellAsync(HttpClient http, int firstNumber)
    {
        var tickets = await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => http.GetStringAsync("next", Token)));

        Assert.Equal(
            Enumerable.Range(firstNumber, 10), tickets.Select(static text => int.Parse(text, CultureInfo.InvariantCulture)).Order());
    }

    private static void UseNamespace(CoordinationSettings settings) => settings.Namespace = "shop/";

    private static WebApplicationBuilder CreateBuilder()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        return builder;
    }

    private static async Task<WebApplication> StartProxyAsync(string endpoints)
    {
        var builder = CreateBuilder();
        builder.Services.AddCoordination(endpoints).Configure(UseNamespace).AddProxy();
        var proxy = builder.Build();
        proxy.MapCoordinationProxy();
        await proxy.StartAsync(Token);
        return proxy;
    }

    private async Task<WebApplication> StartInstanceAsync(string id, string endpoints)
    {
        var builder = CreateBuilder();
        var coordination = builder.Services.AddCoordination(endpoints).Configure(UseNamespace);
        coordination.AddServiceRegistration("tickets").Configure(instance => instance.Id = id);
        coordination.AddLeaderService("manager", async (_, leadership, token) =>
        {
            await _leaders.Writer.WriteAsync((id, leadership.FencingToken.Value), token);
            await new TaskCompletionSource().Task.WaitAsync(token);
        });

        var instance = builder.Build();
        var client = instance.Services.GetRequiredService<CoordinationClient>();
        instance.MapGet("/id", context => context.Response.WriteAsync(id, context.RequestAborted));
        instance.MapGet("/next", async context =>
        {
            await using var handle = await client.Locks.AcquireAsync("tickets", cancellationToken: Token);
            var sold = await client.KeyValues.GetAsync("tickets/sold", cancellationToken: Token);
            var number = $"{int.Parse(sold.KeyValue?.Value.ToString() ?? "0", CultureInfo.InvariantCulture) + 1}";
            await handle.PutAsync("tickets/sold", number, Token);
            await context.Response.WriteAsync(number, Token);
        });
        await instance.StartAsync(Token);
        return instance;
    }
}
