using System.Net.WebSockets;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Proxy.Tests.Forwarding;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Proxy.Tests.Routing;

/// <summary>A route behaves alike whether it is a default route, or declared by an instance or by the document.</summary>
public sealed class RouteSourceTests(SharedProxy shared) : IClassFixture<SharedProxy>
{
    /// <summary>The target, and a text in the response. NAME is the first segment of the route's path.</summary>
    private static readonly (string Target, string Expected)[] Cases =
    [
        ("/NAME", "X-Target: /\r"), ("/NAME/", "X-Target: /\r"), ("/NAME/a%2Fb?c=%7e", "X-Target: /a%2Fb?c=%7e\r"),
        ("/UPPER/a", "X-Target: /a\r"), ("/NAME/a/../b", "X-Target: /b\r"), ("/NAMEs", " 404 "), ("/NAME/..%2Fadmin", " 400 "),
        ("/NAME/docs", "Location: /NAME/docs/\r"), ("/NAME/docs", "Content-Location: /NAME/index\r"),
        ("/NAME/docs", "Set-Cookie: a=1; Path=/NAME\r"), ("/NAME/docs", "Got-X-Forwarded-Prefix: /NAME\r"),
        ("/NAME/docs", "Got-Host: 127.0.0.1:"),
    ];

    public static TheoryData<RouteSource> Sources => [.. Enum.GetValues<RouteSource>()];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory, MemberData(nameof(Sources))]
    public async Task Paths_headers_redirects_and_cookies_are_converted_alike(RouteSource source)
    {
        await using var backend = await Backend.StartAsync("1", Describe);
        var route = new SourcedRoute(shared, source);
        await route.DeclareAsync(backend);

        foreach (var (target, expected) in Cases)
        {
            Has(await RawHttp.Get(shared.Proxy.Client.BaseAddress!, Fill(target)), Fill(expected));
        }

        var forged = await route.Get("/", "X-Forwarded-For: 10.0.0.1", "X-Real-IP: 10.0.0.1", "X-Coordination-Leader-Token: 10.0.0.1");
        Has(forged, "Got-X-Forwarded-For: 127.0.0.1\r", "Got-X-Forwarded-Host: x\r", "Got-X-Forwarded-Proto: http\r");
        Assert.DoesNotContain("10.0.0.1", forged, StringComparison.Ordinal);

        string Fill(string text) => text.Replace("/NAME", route.Path, StringComparison.Ordinal)
            .Replace("/UPPER", route.Path.ToUpperInvariant(), StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(Sources))]
    public async Task The_prefix_the_host_and_redirects_can_stay_and_headers_can_change(RouteSource source)
    {
        await using var backend = await Backend.StartAsync("1", Describe);
        var route = new SourcedRoute(shared, source)
        {
            Metadata =
            [
                "strip=false", "keep-host=true", "rewrite=false", "request.set=X-A=1", "request.append=X-B=2", "request.remove=X-C",
                "response.set=X-D=3", "response.remove=Content-Location",
            ],
            RouteJson = """
                "strip": false, "keepHost": true, "rewrite": false,
                "requestHeaders": { "set": { "X-A": "1" }, "append": { "X-B": "2" }, "remove": ["X-C"] },
                "responseHeaders": { "set": { "X-D": "3" }, "remove": ["Content-Location"] }
                """,
        };
        await route.DeclareAsync(backend);

        var response = await route.Get("/a", "X-A: 0", "X-B: 0", "X-C: 0");

        Has(
            response, $"X-Target: {route.Path}/a\r", "Got-Host: x\r", "Location: http://x/docs/\r", "Set-Cookie: a=1; Path=/\r",
            "Got-X-A: 1\r", "Got-X-B: 0, 2\r", "X-D: 3\r");
        Assert.DoesNotMatch("Got-X-C|Content-Location", response);
    }

    [Theory, MemberData(nameof(Sources))]
    public async Task Methods_bodies_errors_of_the_instance_and_WebSockets_pass(RouteSource source)
    {
        await using var backend = await Backend.StartAsync("1", static async context =>
        {
            if (context.WebSockets.IsWebSocketRequest)
            {
                using var accepted = await context.WebSockets.AcceptWebSocketAsync();
                await accepted.CloseAsync(WebSocketCloseStatus.NormalClosure, context.Request.Path, context.RequestAborted);
                return;
            }

            context.Response.StatusCode = StatusCodes.Status409Conflict;
            await context.Response.WriteAsync(context.Request.Method);
            await context.Request.Body.CopyToAsync(context.Response.Body);
        });
        var route = new SourcedRoute(shared, source);
        await route.DeclareAsync(backend);
        var url = new Uri(shared.Proxy.Client.BaseAddress!, $"{route.Path}/a");

        foreach (var method in new[] { "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "MKCOL" })
        {
            using var request = new HttpRequestMessage(new HttpMethod(method), url) { Content = new StringContent(" body") };
            using var response = await shared.Proxy.Client.SendAsync(request, Token);
            Assert.Equal((409, $"{method} body"), ((int)response.StatusCode, await response.Content.ReadAsStringAsync(Token)));
            Assert.False(response.Headers.Contains(ErrorResponses.StatusHeader));
        }

        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new UriBuilder(url) { Scheme = "ws" }.Uri, Token);
        Assert.Equal("/a", (await socket.ReceiveAsync(new ArraySegment<byte>(new byte[1]), Token)).CloseStatusDescription);
        await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, Token);
    }

    [Theory, MemberData(nameof(Sources))]
    public async Task Requests_avoid_dead_and_draining_instances_and_then_get_the_errors_of_the_proxy(RouteSource source)
    {
        await using var live = await Backend.StartAsync("live");
        var route = new SourcedRoute(shared, source) { Metadata = ["eject-after=0"], ServiceJson = """ "ejectAfter": 0 """ };
        var (usable, dead) = (live.Of(route.Service), live.Of(route.Service) with { Id = "dead", Port = ReservedPorts.Next() });
        await route.DeclareAsync([usable, shared.Backend.Of(route.Service) with { IsDraining = true }, dead]);
        Assert.All(await route.GetBodies(10), static body => Assert.Equal("live /", body));

        await live.KillAsync();
        Assert.Equal(["shared-1 /"], await route.GetBodies(1));

        await shared.Store.Client.KeyValues.DeleteAsync($"services/{route.Service}/shared-1", cancellationToken: Token);
        Has(await UntilStatus(route, 502), "Proxy-Status: coordination-proxy; error=connection_refused");

        foreach (var id in new[] { "live", "dead" })
        {
            await shared.Store.Client.KeyValues.DeleteAsync($"services/{route.Service}/{id}", cancellationToken: Token);
        }

        await UntilStatus(route, 503);
        Has(await route.Get("/", "Accept: application/json"), " 503 ", "application/problem+json", "destination_unavailable");
    }

    [Theory, MemberData(nameof(Sources))]
    public async Task Instances_take_turns_unless_a_cookie_names_one(RouteSource source)
    {
        await using var other = await Backend.StartAsync("other");
        var route = new SourcedRoute(shared, source)
        {
            Metadata = ["balancing=round-robin", "sticky=home"],
            ServiceJson = """ "balancing": "round-robin", "sticky": "home" """,
        };
        await route.DeclareAsync(shared.Backend, other);

        Assert.Equal([3, 3], (await route.GetBodies(6)).CountBy(static body => body).Select(static count => count.Value));
        var first = await route.Get();
        var cookie = first.Split("Set-Cookie: ")[1].Split(';')[0];
        Assert.Equal([RawHttp.BodyOf(first)], (await route.GetBodies(4, $"Cookie: {cookie}")).Distinct());
    }

    [Theory, MemberData(nameof(Sources))]
    public async Task A_hashed_key_keeps_its_instance(RouteSource source)
    {
        await using var other = await Backend.StartAsync("other");
        var route = new SourcedRoute(shared, source) { Metadata = ["hash=header:x-user"], ServiceJson = """ "hash": "header:x-user" """ };
        await route.DeclareAsync(shared.Backend, other);
        HashSet<string> used = [];

        for (var user = 0; user < 10; user++)
        {
            used.Add(Assert.Single((await route.GetBodies(3, $"x-user: {user}")).Distinct()));
        }

        Assert.Equal(2, used.Count);
    }

    [Theory, MemberData(nameof(Sources))]
    public async Task A_rate_limit_begins_and_ends_on_a_route_that_is_in_use(RouteSource source)
    {
        var route = new SourcedRoute(shared, source);
        await route.DeclareAsync(shared.Backend);
        Assert.All(await route.GetBodies(3), static body => Assert.Equal("shared-1 /", body));

        (route.Metadata, route.ServiceJson) = (["rate=1/h"], """ "rate": { "limit": "1/h" } """);
        await route.DeclareAsync(shared.Backend);
        Has(await UntilStatus(route, 429), "Retry-After: ");

        (route.Metadata, route.ServiceJson) = ([], "");
        await route.DeclareAsync(shared.Backend);
        await UntilStatus(route, 200);
    }

    [Theory, MemberData(nameof(Sources))]
    public async Task Pending_requests_are_counted_and_limited(RouteSource source)
    {
        TaskCompletionSource arrived = new(), released = new();
        await using var backend = await Backend.StartAsync("1", _ =>
        {
            arrived.SetResult();
            return released.Task;
        });
        var route = new SourcedRoute(shared, source)
        {
            Metadata = ["concurrency=1"],
            ServiceJson = """ "concurrency": { "service": 1 } """,
        };
        await route.DeclareAsync(backend);

        var pending = route.Get();
        await arrived.Task.WaitAsync(Token);
        await UntilMetric($"requests_under_way{{service=\"{route.Service}\"}} 1");
        Has(await route.Get(), " 503 ", "error=connection_limit_reached");
        released.SetResult();

        Has(await pending, " 200 ");
        await UntilMetric($"requests_under_way{{service=\"{route.Service}\"}} 0");
        await UntilMetric($"requests_total{{code=\"503\",service=\"{route.Service}\"}} 1");
    }

    [Theory, MemberData(nameof(Sources))]
    public async Task A_silent_instance_times_out(RouteSource source)
    {
        await using var backend = await Backend.StartAsync("1", Backend.NeverRespond);
        var route = new SourcedRoute(shared, source) { Metadata = ["timeout=50ms"], ServiceJson = """ "timeout": "50ms" """ };
        await route.DeclareAsync(backend);

        Has(await route.Get(), " 504 ", "error=http_response_timeout");
    }

    [Theory, MemberData(nameof(Sources))]
    public async Task Errors_open_the_circuit(RouteSource source)
    {
        await using var backend = await Backend.StartAsync("1", static context =>
        {
            context.Response.StatusCode = StatusCodes.Status500InternalServerError;
            return Task.CompletedTask;
        });
        var route = new SourcedRoute(shared, source)
        {
            Metadata = ["breaker=50%", "breaker.requests=2", "breaker.window=5m", "breaker.time=5m"],
            ServiceJson = """ "breaker": { "failures": "50%", "requests": 2, "window": "5m", "time": "5m" } """,
        };
        await route.DeclareAsync(backend);

        Has(await UntilStatus(route, 503), "It gets none for a time.");
        Assert.Equal(2, backend.Requests);
    }

    [Theory, MemberData(nameof(Sources))]
    public async Task Requests_are_mirrored_and_use_a_named_port(RouteSource source)
    {
        await using var copies = await Backend.StartAsync("copies");
        var target = new SourcedRoute(shared, RouteSource.Default);
        await target.DeclareAsync(copies);
        var route = new SourcedRoute(shared, source)
        {
            Metadata = ["port=web", $"mirror={target.Service}"],
            RouteJson = $$""" "port": "web", "mirror": { "service": "{{target.Service}}" } """,
        };
        var ports = new Dictionary<string, int> { ["web"] = shared.Backend.Port };
        await route.DeclareAsync([shared.Backend.Of(route.Service) with { Port = ReservedPorts.Next(), Ports = ports }]);

        Assert.Equal(["shared-1 /"], await route.GetBodies(1));
        await Eventually.Holds(() => copies.Requests == 1);
    }

    [Theory, MemberData(nameof(Sources))]
    public async Task Writes_go_to_the_leader_and_reads_to_a_follower(RouteSource source)
    {
        await using var leader = await Backend.StartAsync("leader");
        var route = new SourcedRoute(shared, source) { Metadata = ["reads=follower"], ServiceJson = """ "reads": "follower" """ };
        await route.DeclareAsync(
        [
            leader.Of(route.Service) with { Election = "e", LeaderToken = new FencingToken(7) },
            shared.Backend.Of(route.Service) with { Election = "e" },
        ]);

        for (var request = 0; request < 5; request++)
        {
            using var written = await shared.Proxy.Client.PostAsync(new Uri(route.Path, UriKind.Relative), null, Token);
            Assert.Equal("leader /", await written.Content.ReadAsStringAsync(Token));
            Assert.Equal(["shared-1 /"], await route.GetBodies(1));
        }
    }

    /// <summary>Returns the request in headers, with a redirect and a cookie for the instance's own address.</summary>
    private static Task Describe(HttpContext context)
    {
        var headers = context.Response.Headers;
        headers["X-Target"] = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        foreach (var (name, value) in context.Request.Headers)
        {
            headers[$"Got-{name}"] = value;
        }

        (headers.Location, headers.ContentLocation, headers.SetCookie) = ($"http://{context.Request.Host}/docs/", "/index", "a=1; Path=/");
        return context.Response.WriteAsync("text");
    }

    private static void Has(string response, params string[] parts) =>
        Assert.All(parts, part => Assert.True(response.Contains(part, StringComparison.Ordinal), $"'{part}' is not in {response}"));

    private static Task<string> UntilStatus(SourcedRoute route, int status) =>
        Eventually.Returns(() => route.Get(), response => response.StartsWith($"HTTP/1.1 {status} ", StringComparison.Ordinal));

    private Task UntilMetric(string line) => Eventually.Holds(async () =>
        (await shared.Proxy.Client.GetStringAsync(new Uri(shared.Proxy.Admin, "/metrics"), Token))
            .Contains($"coordination_proxy_{line}\n", StringComparison.Ordinal));
}
