using System.Net;
using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Coordination.Proxy.Tests.Gateways;

/// <summary>The proxy in an application that already uses YARP.</summary>
public sealed class GatewayTests(TestStore store) : IClassFixture<TestStore>
{
    private const string Document = """
        { "routes": [{ "name": "office", "service": "admin", "path": "/admin", "access": { "networks": "10.0.0.0/8" } }],
          "services": { "admin": { "expose": false } } }
        """;

    private static readonly RouteConfig[] Routes =
    [
        new() { RouteId = "rest", ClusterId = "legacy", Order = int.MaxValue, Match = new() { Path = "{**rest}" } },
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("yarp proxy", "middleware", HttpStatusCode.Forbidden)]
    [InlineData("proxy yarp", "middleware", HttpStatusCode.Forbidden)]
    [InlineData("proxy", "", HttpStatusCode.Forbidden)]
    [InlineData("yarp", "middleware", HttpStatusCode.BadGateway)]
    public async Task Each_route_keeps_its_pipeline_while_a_cluster_moves_to_the_registry(string maps, string step, HttpStatusCode refusal)
    {
        await using var old = await Backend.StartAsync(
            "old", static context => context.Response.WriteAsync($"{context.Request.Headers["x-step"]} {context.Request.Headers.Cookie}"));
        await using var registered = await Backend.StartAsync("new");
        await RegisterAsync(registered, "orders", "admin", "legacy");
        await using var gateway = Build(services => AddProxy(AddGateway(services, new Uri($"http://127.0.0.1:{old.Port}"))));
        Array.ForEach(maps.Split(' '), map => _ = map == "proxy" ? gateway.MapCoordinationProxy() : MapGateway(gateway));
        await gateway.StartAsync(Token);
        using var http = new HttpClient { BaseAddress = new Uri(gateway.Urls.Single()) };
        var applied = gateway.Services.GetRequiredService<AppliedConfig>();

        Assert.Equal($"{step} client=own", await http.GetStringAsync(new Uri(http.BaseAddress, "/x"), Token));
        Assert.Equal("new /42", await http.GetStringAsync(new Uri(http.BaseAddress, "/orders/42"), Token));
        using var refused = await http.GetAsync(new Uri(http.BaseAddress, "/admin"), Token);
        Assert.Equal(refusal, refused.StatusCode);
        Assert.Contains(applied.Plan.Refusals, static one => one.Subject == "service legacy");

        gateway.Services.GetRequiredService<InMemoryConfigProvider>().Update(Routes, []);
        await applied.Changed.WaitUntilAsync(() => applied.Plan.Clusters.Any(static one => one.ClusterId == "legacy"), Token);
        Assert.Equal("new /x", await http.GetStringAsync(new Uri(http.BaseAddress, "/x"), Token));
    }

    [Fact]
    public async Task Adding_YARP_after_the_proxy_names_the_right_order()
    {
        await using var gateway = Build(services => AddProxy(services).AddReverseProxy());

        Assert.All<Action>(
            [() => gateway.MapReverseProxy(), () => gateway.MapCoordinationProxy()],
            static map => Assert.Contains("before AddProxy", Assert.ThrowsAny<Exception>(map).Message, StringComparison.Ordinal));
    }

    private static WebApplication Build(Action<IServiceCollection> add)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        add(builder.Services);
        return builder.Build();
    }

    private static IServiceCollection AddGateway(IServiceCollection services, Uri url)
    {
        var destinations = new Dictionary<string, DestinationConfig> { ["one"] = new() { Address = url.AbsoluteUri } };
        return services.AddReverseProxy().LoadFromMemory(Routes, [new() { ClusterId = "legacy", Destinations = destinations }])
            .ConfigureHttpClient((_, handler) =>
            {
                handler.UseCookies = true;
                handler.CookieContainer.Add(url, new Cookie("client", "own"));
            }).Services;
    }

    private static ReverseProxyConventionBuilder MapGateway(WebApplication gateway) =>
        gateway.MapReverseProxy(static steps => steps.Use(static (context, next) =>
        {
            context.Request.Headers["x-step"] = "middleware";
            return next(context);
        }));

    private IServiceCollection AddProxy(IServiceCollection services) => services.AddCoordination(store.Url.ToString())
        .AddProxy(static options => (options.StateFile, options.StartupWait) = (null, TestProxy.StartupWait)).Services;

    private async Task RegisterAsync(Backend backend, params string[] services)
    {
        var registry = new ServiceRegistry(store.Client.Root);
        await Task.WhenAll(services.Select(service => registry.RegisterForLeaseAsync(backend.Of(service), LeaseId.None, Token)));
        await new ConfigurationDocument(store.Client.Root, "config/proxy").PublishAsync(Document, Token);
    }
}
