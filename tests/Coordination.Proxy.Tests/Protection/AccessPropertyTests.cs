using System.Net;
using System.Text.Json;
using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Proxy.Tests.Protection;

/// <summary>Publishes generated documents, and compares what an instance receives through a real proxy with the model.</summary>
[Trait("Tier", "System")]
public sealed class AccessPropertyTests(TestStore store) : IClassFixture<TestStore>
{
    private const int RequestsPerSeed = 60;

    private static readonly string[] Paths = ["/", "/", "/api/", "/api/admin/", "/admin/", "/health/"];
    private static readonly string[] Segments = ["api", "admin", "health", "secret"];
    private static readonly string[][] RouteHosts = [[], [], [], ["*.a.test"], ["*.staff.a.test"], ["x.staff.a.test", "*.b.test"]];
    private static readonly string[] Hosts = ["x.a.test", "x.staff.a.test", "y.staff.a.test", "x.b.test", "c.test"];
    private static readonly string[] Clients = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];
    private static readonly string[] Slashes = ["//", "%2F", "%5C", "%252F", ";x/", "./", "/./", "/x/../", "/x/..%2F", "/..;/", "/%2e%2e/"];
    private static readonly string[] Encodings = ["", "identity", "gzip, deflate, br", "gzip, identity;q=0", "*;q=0"];
    private static readonly UriCreationOptions AsWritten = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private static readonly (string Right, string Wrong)[] Mistakes =
    [
        ("\"service\"", "\"servce\""), ("\"access\"", "\"acess\""), ("\"}}", "\"},\"access\":null}"),
        ("\"}}", "\"},\"access\":{\"public\":true}}"),
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public Task The_proxy_and_the_model_agree_on_who_may_reach_what() => Run(seeds: 60);

    [Fact(Explicit = true)]
    public Task They_agree_for_many_seeds() => Run(seeds: 1_000);

    private async Task Run(int seeds)
    {
        await using var site = await ProtectedSite.CreateAsync(store, await Backend.StartAsync(
            "1", static context => context.Response.WriteAsync(context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget)));
        var proxy = await site.StartProxy(options => options.TrustedProxies.Add(IPNetwork.Parse("127.0.0.1/32")));
        var admitted = 0;
        for (var seed = 1; seed <= seeds; seed++)
        {
            var random = new Random(seed);
            var routes = CreateRoutes(random);
            var (model, document) = (new AccessModel(routes), Write(routes, random));
            await site.Publish("""{ "services": { "app": { "expose": true } } }""", proxy);
            await Eventually.Holds(() => proxy.Plan.Snapshot.Protection.Get("", "proxy").Stored.Paths.Count == 0);
            await site.Publish(document, proxy);
            await Eventually.Holds(() => proxy.Plan.Snapshot.Protection.Get("", "proxy").IsStored());
            if (random.Next(4) == 0 && Pick(random, Mistakes) is var (right, wrong))
            {
                await site.Publish(document.Replace(right, wrong, StringComparison.Ordinal), proxy);
            }

            for (var i = 0; i < RequestsPerSeed; i++)
            {
                var (client, method, host) = (Pick(random, Clients), Pick(random, "GET", "POST"), Pick(random, Hosts));
                var plain = Pick(random, routes).Path + string.Concat(random.GetItems(Segments, random.Next(3)).Select(one => $"{one}/"));
                var target = i % 2 == 0 ? plain : Respell(plain, random);
                var received = await Send(proxy, client, method, host, target, Pick(random, Encodings));
                var report = $"Seed {seed}: {method} {host}{target} from {client} arrived as '{received}'.\n{document}";
                Assert.True(target != plain || received == model.Decide(client, method, host, plain), report);
                Assert.True(received is null || AccessModel.Interpret(received).All(path => model.Allows(client, path)), report);
                admitted += received is null ? 0 : 1;
            }
        }

        Assert.InRange(admitted / (double)(seeds * RequestsPerSeed), 0.1, 0.9);
    }

    private static ModelRoute[] CreateRoutes(Random random) =>
    [
        .. Enumerable.Range(0, random.Next(2, 6))
            .Select(place => new ModelRoute(
                Pick(random, RouteHosts), Pick(random, Paths), random.Next(3) == 0, random.Next(4) == 0,
                place == 0 ? Clients[0] : Pick(random, Clients[0], Clients[1], null, null)))
            .DistinctBy(route => (route.Hosts.FirstOrDefault(), route.Path, route.OnlyGet)),
    ];

    private static string Write(ModelRoute[] routes, Random random) => JsonSerializer.Serialize(new
    {
        routes = routes.Select(route => new
        {
            name = $"r{random.Next()}",
            service = Pick(random, "app", "APP"),
            hosts = route.Hosts,
            path = route.Path,
            strip = route.Strips,
            methods = route.OnlyGet ? "GET" : null,
            access = route.Client is null ? new { @public = true } : (object)new { networks = route.Client },
        }),
    });

    private static string Respell(string path, Random random) => Pick(random, "/", "/", "/", "//") + string.Concat(path[1..].Select(
        character => character switch
        {
            '/' when random.Next(2) == 0 => Pick(random, Slashes),
            'a' => Pick(random, "a", "a", "A", "%61"),
            _ => $"{character}",
        }));

    private static async Task<string?> Send(TestProxy proxy, string client, string method, string host, string target, string encoding)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), new Uri($"{proxy.Client.BaseAddress}{target[1..]}", AsWritten));
        request.Headers.Host = host;
        request.Headers.Add("X-Forwarded-For", client);
        request.Headers.TryAddWithoutValidation("Accept-Encoding", encoding);
        using var response = await proxy.Client.SendAsync(request, Token);
        Assert.NotEqual(HttpStatusCode.InternalServerError, response.StatusCode);
        return response.IsSuccessStatusCode ? await response.Content.ReadAsStringAsync(Token) : null;
    }

    private static T Pick<T>(Random random, params T[] choices) => choices[random.Next(choices.Length)];
}
