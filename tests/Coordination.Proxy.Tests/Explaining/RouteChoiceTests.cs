using System.Text.Json.Nodes;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Proxy.Tests.Forwarding;
using Coordination.Proxy.Tests.Protection;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Proxy.Tests.Explaining;

/// <summary>The explanation of an unpublished document equals what a real proxy does after it is published.</summary>
[Trait("Tier", "System")]
public sealed class RouteChoiceTests(TestStore store) : IClassFixture<TestStore>
{
    private static readonly string[] Hosts = ["a.test", "a.test:81", "b.a.test", "*.test", "*.a.test", "*.a.test:81"];
    private static readonly string[] Paths = ["/", "/app", "/app/admin", "/open"];
    private static readonly string[] RequestHosts = ["a.test", "A.test.", "a.test:81", "b.a.test", "b.a.test:81", "c.a.test", "other"];
    private static readonly string[] Targets =
    [
        "/", "/app", "/APP/", "/app/admin/a%2Fb?c=%7e", "/app//admin", "/%61pp/x/../admin", "/app/..%2Fopen", "/open/caf%C3%A9", "/opens",
        "/app/Admin;x", "/open/100%2541", "/open/a%252Fb%zz",
    ];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Tier", "Long")]
    public async Task Random_requests_get_the_explained_route_status_and_path(int seed)
    {
        var (random, token) = (new Random(seed), TestContext.Current.CancellationToken);
        await using var site = await ProtectedSite.CreateAsync(store, await Backend.StartAsync("1", static context =>
        {
            var target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
            context.Response.Headers["X-Result"] = $"{context.Request.Headers["X-Route"]} {target}";
            return Task.CompletedTask;
        }));
        var proxy = await site.StartProxy();
        for (var version = 0; version < 12; version++)
        {
            var document = CreateDocument(random, hasRules: seed > 1 && version > 3);
            var sources = await RoutingSources.ReadAsync(store.Client.Root.InNamespace(site.Namespace), "proxy", token);
            var preview = new RoutePreview(sources.WithVersion(document));
            await site.Publish(document, proxy);
            for (var number = 0; number < 60; number++)
            {
                var (method, host, target) = (Pick(random, "GET", "DELETE"), Pick(random, RequestHosts), Pick(random, Targets));
                var value = Pick(random, "green", "BLUE", "red, blue");
                var choice = new RouteChoice(
                    preview, SampleRequest.Find(method, host + target)! with { Headers = [KeyValuePair.Create("x-env", value)] });
                using var connection = await RawHttp.Open(
                    proxy.Client.BaseAddress!, $"{method} {target} HTTP/1.0\r\nHost: {host}\r\nX-Env: {value}\r\n\r\n");
                using var reader = new StreamReader(connection.GetStream());
                var response = await reader.ReadToEndAsync(token);

                string[] expected = choice.Route is not { } route ? ["HTTP/1.1 404", "HTTP/1.1 405"]
                    : choice.Refusal is { } refusal ? [$"HTTP/1.1 {refusal.Status}"]
                    : [$"X-Result: {(route.IsFromDocument ? route.Name : "")} {choice.InstanceTarget}\r"
                        .Replace("  ", " ", StringComparison.Ordinal)];
                Assert.True(
                    expected.Any(text => response.Contains(text, StringComparison.Ordinal)),
                    $"{method} {host}{target} with {value}: expected {expected[0]}\n{response}\n{document}");
                Assert.All(choice.GetLosers(), static loser => Assert.NotEmpty(loser.Reason));
            }
        }
    }

    [Theory]
    [InlineData(""" "x.test:81" """, """ "x.test" """, "x.test:81")]
    [InlineData(""" "x.test:81" """, """ "x.test", "y.test:81" """, "x.test:81")]
    [InlineData(""" "shop.x.test", "*.shop.x.test" """, """ "*.x.test" """, "shop.x.test")]
    public async Task The_more_specific_host_wins_without_access_rules(string winner, string loser, string host)
    {
        await using var site = await ProtectedSite.CreateAsync(store, await Backend.StartAsync("1", static context =>
        {
            context.Response.Headers["X-Result"] = context.Request.Headers["X-Route"];
            return Task.CompletedTask;
        }));
        var proxy = await site.StartProxy();
        await site.Publish($$"""{ "routes": [{{Route("a-loser", loser)}}, {{Route("winner", winner)}}] }""", proxy);

        using var connection = await RawHttp.Open(proxy.Client.BaseAddress!, $"GET / HTTP/1.0\r\nHost: {host}\r\n\r\n");
        using var reader = new StreamReader(connection.GetStream());

        Assert.Contains("X-Result: winner", await reader.ReadToEndAsync(TestContext.Current.CancellationToken), StringComparison.Ordinal);

        static string Route(string name, string hosts) =>
            $$"""{ "name": "{{name}}", "service": "open", "hosts": [{{hosts}}], "requestHeaders": { "set": { "X-Route": "{{name}}" } } }""";
    }

    [Fact]
    public async Task Preflights_and_percent_signs_are_explained_as_the_proxy_treats_them()
    {
        var token = TestContext.Current.CancellationToken;
        await using var site = await ProtectedSite.CreateAsync(store, await Backend.StartAsync("1", static context =>
        {
            context.Response.Headers["X-Result"] = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
            return Task.CompletedTask;
        }));
        var proxy = await site.StartProxy();
        await site.Publish(
            """
            { "routes": [ { "name": "put", "service": "open", "path": "/put", "methods": "PUT", "cors": { "origins": "*" } },
              { "name": "any", "service": "open", "path": "/any", "cors": { "origins": "*" } }, { "name": "rest", "service": "open" } ] }
            """,
            proxy);
        var preview = new RoutePreview(await RoutingSources.ReadAsync(store.Client.Root.InNamespace(site.Namespace), "proxy", token));

        foreach (var (target, method) in new[] { ("/put", "PUT"), ("/put", "DELETE"), ("/any", "PUT"), ("/100%2541/a%2Fb%252F", "PUT") })
        {
            string[] headers = ["Origin: https://a.test", $"Access-Control-Request-Method: {method}"];
            var explained = new RouteExplanation(
                preview, SampleRequest.Read("OPTIONS", target, headers, static (_, reason) => new FormatException(reason)));
            using var connection = await RawHttp.Open(
                proxy.Client.BaseAddress!, $"OPTIONS {target} HTTP/1.0\r\nHost: localhost\r\n{string.Join("\r\n", headers)}\r\n\r\n");
            using var reader = new StreamReader(connection.GetStream());

            Assert.Contains(
                explained.Response is { } own ? $"HTTP/1.1 {own[..3]}" : $"X-Result: {explained.InstanceTarget}\r",
                await reader.ReadToEndAsync(token), StringComparison.Ordinal);
        }
    }

    private static string Pick(Random random, params string[] values) => values[random.Next(values.Length)];

    private static string CreateDocument(Random random, bool hasRules)
    {
        while (true)
        {
            var routes = Enumerable.Range(0, random.Next(2, 8)).Select(number => CreateRoute(random, $"r{number}", hasRules));
            var text = new JsonObject { ["routes"] = new JsonArray([.. routes]) }.ToJsonString();

            // Some rejected versions are published too, because they close services.
            if (ProxyDocument.Read(new StoredDocument(1, text)).Rejection is null || random.Next(10) == 0)
            {
                return text;
            }
        }
    }

    private static JsonObject CreateRoute(Random random, string name, bool hasRules)
    {
        var service = Pick(random, "app", "app", "open");
        var route = new JsonObject
        {
            ["name"] = name,
            ["service"] = service,
            ["path"] = Pick(random, Paths),
            ["strip"] = random.Next(3) == 0,
            ["order"] = random.Next(6) == 0 ? -1 : 0,
            ["hosts"] = new JsonArray([.. random.GetItems(Hosts, random.Next(3)).Select(static host => (JsonNode)host)]),
            ["methods"] = random.Next(4) == 0 ? new JsonArray("GET") : [],
            ["headers"] = random.Next(4) == 0 ? new JsonObject { ["X-Env"] = "blue" } : [],
            ["requestHeaders"] = new JsonObject { ["set"] = new JsonObject { ["X-Route"] = name } },
        };
        if (hasRules && service == "app")
        {
            route["access"] = random.Next(2) == 0 ? new JsonObject { ["public"] = true } : new JsonObject { ["networks"] = "127.0.0.1" };
        }

        return route;
    }
}
