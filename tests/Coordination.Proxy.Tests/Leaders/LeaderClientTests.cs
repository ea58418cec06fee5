using System.Net;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.ServiceDiscovery;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.ServiceDiscovery;

namespace Coordination.Proxy.Tests.Leaders;

/// <summary><c>HttpClient</c> selects instances by role and port as the proxy does.</summary>
public sealed class LeaderClientTests(TestStore store) : IClassFixture<TestStore>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("http://leader.named", "10.0.0.2:80")]
    [InlineData("http://follower.named", "10.0.0.1:80 10.0.0.3:80")]
    [InlineData("http://_grpc.named", "10.0.0.2:5002 10.0.0.3:5003")]
    [InlineData("http://_grpc.follower.named", "10.0.0.3:5003")]
    [InlineData("http://_other.leader.named", "10.0.0.2:80")]
    [InlineData("http://leader.board", "10.0.0.5:80")]
    public async Task Hosts_name_roles_and_ports(string url, string addresses)
    {
        await store.Put("named", "a", """{"address":"10.0.0.1","port":80,"leaderToken":5}""");
        await store.Put("named", "b", """{"address":"10.0.0.2","port":80,"leaderToken":8,"ports":{"grpc":5002}}""");
        await store.Put("named", "c", """{"address":"10.0.0.3","port":80,"ports":{"grpc":5003}}""");
        await store.Put("board", "a", """{"address":"10.0.0.4","port":80,"leaderToken":5}""");
        await store.Put("leader.board", "a", """{"address":"10.0.0.5","port":80}""");
        await using var application = Build(store.Client);

        await Eventually.Equal(addresses, async () => string.Join(
            ' ', (await application.GetRequiredService<ServiceEndpointResolver>().GetEndpointsAsync(url, Token)).Endpoints));
    }

    [Fact]
    public async Task A_write_passes_a_refusal_and_a_dead_leader_but_a_stream_is_not_sent_again()
    {
        await using var dead = await Backend.StartAsync("dead");
        var deadLeader = dead.Of("writes") with { LeaderToken = new FencingToken(6) };
        await dead.KillAsync();
        await using var next = await Backend.StartAsync("next", async context =>
        {
            using var body = new StreamReader(context.Request.Body);
            await context.Response.WriteAsync($"{context.Request.Headers[ServiceLeader.TokenHeader]} {await body.ReadToEndAsync()}");
        });
        await using var old = await Backend.StartAsync(
            "old", static context => Task.FromResult(context.Response.StatusCode = StatusCodes.Status421MisdirectedRequest));
        var registry = new ServiceRegistry(store.Client.Root);
        await registry.RegisterForLeaseAsync(old.Of("writes") with { LeaderToken = new FencingToken(5) }, LeaseId.None, Token);
        await using var application = Build(store.Client);
        using var client = application.GetRequiredService<IHttpClientFactory>().CreateClient();
        using var stream = new StreamContent(new MemoryStream([1]));
        using var refused = await client.PostAsync(new Uri("http://leader.writes"), stream, Token);
        Assert.Equal((HttpStatusCode.MisdirectedRequest, 1), (refused.StatusCode, old.Requests));

        var write = WriteLoad.Post(client, "http://leader.writes")("data");
        await Eventually.Holds(() => old.Requests > 1);
        await registry.RegisterForLeaseAsync(deadLeader, LeaseId.None, Token);
        var resolver = application.GetRequiredService<ServiceEndpointResolver>();
        await Eventually.Equal(
            $"127.0.0.1:{deadLeader.Port}",
            async () => $"{(await resolver.GetEndpointsAsync("http://leader.writes", Token)).Endpoints[0]}");
        await registry.RegisterForLeaseAsync(next.Of("writes") with { LeaderToken = new FencingToken(7) }, LeaseId.None, Token);

        Assert.Equal("7 data", await write);
    }

    /// <summary>Returns the services of an application that uses service discovery.</summary>
    internal static ServiceProvider Build(CoordinationClient client) =>
        new ServiceCollection().AddSingleton<IConfiguration>(new ConfigurationBuilder().Build())
            .AddSingleton(client).AddLogging().AddCoordinationServiceDiscovery()
            .ConfigureHttpClientDefaults(static http => http.AddServiceDiscovery()).BuildServiceProvider();
}
