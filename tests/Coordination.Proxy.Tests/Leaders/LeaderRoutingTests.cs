using System.IO.Pipelines;
using System.Net;
using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Coordination.Proxy.Tests.Leaders;

/// <summary>Requests to services whose instances announce leaderships in their registrations, as programs of any language do.</summary>
public sealed class LeaderRoutingTests(SharedProxy shared) : IClassFixture<SharedProxy>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private TestProxy Proxy => shared.Proxy;

    [Fact]
    public async Task The_leader_gets_all_requests_with_its_token_and_no_client_can_send_one()
    {
        await using var one = await Start("one");
        await using var two = await Start("two");
        await Register(one.Of("token"), token: null);
        await Register(two.Of("token"), token: 7);
        await Register(one.Of("plain"), token: null, election: null);
        await Proxy.UntilDestinations("token", 2);
        await Proxy.UntilDestinations("plain", 1);
        (string, string)[] forged = [("x-coordination-leader-token", "99"), ("X_Coordination_Leader-Token", "99")];

        for (var request = 0; request < 10; request++)
        {
            Assert.Equal("two 7 ", await Proxy.GetAs("/token", null, forged));
        }

        Assert.Equal("one  ", await Proxy.GetAs("/plain", null, forged));
        Assert.Equal("two", (await Proxy.Report()).Services.Single(service => service.Name == "token").Leader);
    }

    [Fact]
    public async Task A_former_leader_gets_no_request_after_a_newer_token_even_if_it_registers_again()
    {
        await using var old = await Start("old");
        await using var next = await Start("next");
        await Register(old.Of("stale", ("proxy.leader-wait", "50ms")), token: 5);
        await Register(next.Of("stale", ("proxy.leader-wait", "50ms")), token: 8);
        await Proxy.UntilDestinations("stale", 2);
        Assert.Equal("next 8 ", await Proxy.Get("/stale"));

        await new ServiceRegistry(shared.Store.Client.Root).DeregisterAsync("stale", "next", Token);
        await Register(old.Of("stale", ("proxy.leader-wait", "20ms")), token: 5);
        await Proxy.Until(config => config.Clusters.Any(cluster => ClusterPolicy.Of(cluster).LeaderWait?.Milliseconds == 20));
        using var response = await Proxy.Client.GetAsync(new Uri("/stale", UriKind.Relative), Token);

        Assert.Equal((HttpStatusCode.ServiceUnavailable, 0), (response.StatusCode, old.Requests));
        Assert.Contains("'stale' has no leader", await response.Content.ReadAsStringAsync(Token), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_write_waits_while_the_leader_is_dead_and_reaches_one_that_registers_later()
    {
        await using var dead = await Start("dead");
        await using var next = await Start("next");
        await Register(dead.Of("crash", ("proxy.leader-wait", "1m")), token: 5);
        await Proxy.UntilDestinations("crash", 1);
        await dead.KillAsync();

        var write = WriteLoad.Post(Proxy.Client, "/crash")("data");
        await Eventually.Holds(async () =>
            (await Proxy.Report()).Services.Single(service => service.Name == "crash").Instances[0].Reasons.Count > 0);
        await Register(next.Of("crash", ("proxy.leader-wait", "1m")), token: 6);

        Assert.Equal("next 6 data", await write);
    }

    [Theory]
    [InlineData(RepeatableBody.BytesMax, HttpStatusCode.OK)]
    [InlineData(RepeatableBody.BytesMax + 1, HttpStatusCode.ServiceUnavailable)]
    public async Task A_refused_request_goes_to_the_next_leader_if_its_body_was_kept(int length, HttpStatusCode status)
    {
        var (service, text) = ($"refused-{length}", string.Concat(Enumerable.Range(0, length).Select(static place => place % 10)));
        await using var next = await Start("next");
        await using var old = await Backend.StartAsync("old", async context =>
        {
            await context.Request.Body.CopyToAsync(Stream.Null);
            await Register(next.Of(service), token: 6);
            context.Response.Headers["x-old"] = "old";
            context.Response.StatusCode = StatusCodes.Status421MisdirectedRequest;
        });
        await Register(old.Of(service), token: 5);
        await Proxy.UntilDestinations(service, 1);

        using var content = new StringContent(text);
        using var response = await Proxy.Client.PostAsync(new Uri($"/{service}", UriKind.Relative), content, Token);

        Assert.Equal((status, false), (response.StatusCode, response.Headers.Contains("x-old")));
        Assert.EndsWith(
            status == HttpStatusCode.OK ? $"next 6 {text}" : "too long for the proxy to send it again.\n",
            await response.Content.ReadAsStringAsync(Token), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stream_that_is_refused_before_its_end_continues_at_the_next_leader()
    {
        var upload = new Pipe();
        await using var next = await Backend.StartAsync("next", async context =>
        {
            await upload.Writer.WriteAsync("second"u8.ToArray());
            await upload.Writer.CompleteAsync();
            await Describe("next", context);
        }, Http2);
        await using var old = await Backend.StartAsync("old", async context =>
        {
            await context.Request.Body.ReadExactlyAsync(new byte[1]);
            await Register(next.Of("stream", ("proxy.http", "2")), token: 6);
            context.Response.StatusCode = StatusCodes.Status421MisdirectedRequest;
        }, Http2);
        await Register(old.Of("stream", ("proxy.http", "2")), token: 5);
        await Proxy.UntilDestinations("stream", 1);
        await using var proxy = await TestProxy.StartAsync(
            shared.Store.Url, static settings => settings.ListenHttp2 = [new Uri("http://127.0.0.1:0")]);
        await upload.Writer.WriteAsync("first,"u8.ToArray(), Token);

        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(proxy.Http2Url, "/stream"))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new FlushedContent(upload.Reader) { Headers = { ContentType = new("application/grpc") } },
        };
        using var response = await proxy.Client.SendAsync(request, Token);

        Assert.Equal("next 6 first,second", await response.Content.ReadAsStringAsync(Token));

        static void Http2(ListenOptions listen) => listen.Protocols = HttpProtocols.Http2;
    }

    [Fact]
    public async Task Reads_go_to_followers_and_only_reads_fall_back_to_the_leader()
    {
        await using var leader = await Start("leader");
        await using var follower = await Start("follower");
        await Register(leader.Of("reads", ("proxy.reads", "follower")), token: 5);
        await new ConfigurationDocument(shared.Store.Client.Root, $"config/{SharedProxy.DocumentName}").PublishAsync(
            """
            {"routes":[{"name":"all","service":"reads","path":"/reads"},{"name":"only","service":"reads","path":"/only","role":"Follower"},
              {"name":"wrong","service":"reads","path":"/wrong","role":"replica"}]}
            """, Token);
        await Proxy.Until(config => config.Routes.Any(route => route.RouteId == "document/only"));
        await Proxy.UntilDestinations("reads", 1);
        Assert.Equal("leader 5 ", await Proxy.Get("/reads"));
        Assert.Equal((503, 404), (await Proxy.GetStatus("/only"), await Proxy.GetStatus("/wrong")));
        Assert.Contains(
            (await Proxy.Report()).Refusals, refusal => refusal.Reason.Contains("'replica' is not 'leader'", StringComparison.Ordinal));

        await Register(follower.Of("reads", ("proxy.reads", "follower")), token: null);
        await Proxy.UntilDestinations("reads", 2);
        Assert.Equal("leader 5 data", await WriteLoad.Post(Proxy.Client, "/reads")("data"));
        for (var request = 0; request < 5; request++)
        {
            Assert.Equal(("follower  ", "follower  "), (await Proxy.Get("/reads"), await Proxy.Get("/only")));
        }

        // Retries stay with the followers, and end.
        await follower.KillAsync();
        Assert.Equal((502, 2), (await Proxy.GetStatus("/only"), leader.Requests));
    }

    [Fact]
    public async Task A_route_with_a_named_port_uses_only_instances_that_have_it()
    {
        await using var main = await Start("main");
        await using var admin = await Start("admin");
        var without = main.Of("ports", ("proxy.port", "Admin"));
        await Register(without, token: null, election: null);
        await Proxy.UntilDestinations("ports", 1);
        using var response = await Proxy.Client.GetAsync(new Uri("/ports", UriKind.Relative), Token);
        Assert.Contains(
            "no available instance with the port 'Admin'", await response.Content.ReadAsStringAsync(Token), StringComparison.Ordinal);

        await Register(without with { Id = "with", Ports = new Dictionary<string, int> { ["admin"] = admin.Port } }, null, election: null);
        await Proxy.UntilDestinations("ports", 2);

        for (var request = 0; request < 10; request++)
        {
            Assert.Equal("admin  ", await Proxy.Get("/ports"));
        }
    }

    private static Task<Backend> Start(string name) => Backend.StartAsync(name, context => Describe(name, context));

    /// <summary>Responds with the name, the values of all headers that could be a token, and the body.</summary>
    private static async Task Describe(string name, HttpContext context)
    {
        using var body = new StreamReader(context.Request.Body);
        var tokens = context.Request.Headers.Where(static header => header.Key.EndsWith("token", StringComparison.OrdinalIgnoreCase));
        var text = await body.ReadToEndAsync();
        await context.Response.WriteAsync($"{name} {string.Join(',', tokens.Select(static header => header.Value))} {text}");
    }

    private Task<long> Register(ServiceInstance instance, long? token, string? election = "elections/any") =>
        new ServiceRegistry(shared.Store.Client.Root).RegisterForLeaseAsync(
            instance with { Election = election, LeaderToken = token is { } value ? new FencingToken(value) : null }, LeaseId.None, Token);

    private sealed class FlushedContent(PipeReader reader) : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            var (source, buffer) = (reader.AsStream(), new byte[100]);
            while (await source.ReadAsync(buffer) is > 0 and var count)
            {
                await stream.WriteAsync(buffer.AsMemory(0, count));
                await stream.FlushAsync();
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
