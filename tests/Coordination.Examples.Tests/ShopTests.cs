using System.Net;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Dotnet;
using Aspire.Hosting.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Examples.Tests;

/// <summary>Starts the whole Aspire application, as <c>dotnet run</c> does.</summary>
[Trait("Tier", "Long")]
public sealed class ShopTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    /// <summary>Health checks fail until the servers have started, and each failure would log a stack trace.</summary>
    private static readonly string[] Arguments = ["--Logging:LogLevel:Microsoft.Extensions.Diagnostics.HealthChecks=None"];

    [Fact]
    public async Task An_order_goes_through_the_proxy_and_is_shipped_once()
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        limit.CancelAfter(Limit);
        await using var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.Shop_AppHost>(Arguments, limit.Token);
        var shipping = builder.CreateResourceBuilder<DotnetProjectResource>("shipping")
            .WithEnvironment("SalesReport__Schedule", "00:00:01");
        await using var application = await builder.BuildAsync(limit.Token);
        await application.StartAsync(limit.Token);
        await application.ResourceNotifications.WaitForResourceHealthyAsync("proxy", limit.Token);

        // Customers know only the proxy. It has the routes shortly after the services have registered.
        using var shop = new HttpClient { BaseAddress = application.GetEndpoint("proxy", "http") };
        using var accepted = await RepeatAsync(() => shop.PutAsync("/orders/1?product=tea", null, limit.Token));
        Assert.Equal(HttpStatusCode.Accepted, accepted.StatusCode);
        using var parcel = await RepeatAsync(() => shop.GetAsync(accepted.Headers.Location, limit.Token));
        Assert.StartsWith("\"tea for 4.50, sent at ", await parcel.Content.ReadAsStringAsync(limit.Token), StringComparison.Ordinal);
        using var repeated = await shop.PutAsync("/orders/1?product=tea", null, limit.Token);
        Assert.Equal(HttpStatusCode.Accepted, repeated.StatusCode);
        using var unknown = await shop.PutAsync("/orders/2?product=cocoa", null, limit.Token);
        Assert.Equal(HttpStatusCode.NotFound, unknown.StatusCode);

        // The list has the time at which it was made, so only a cached one is the same.
        await Eventually.Holds(async () =>
            await shop.GetStringAsync("/catalogue/", limit.Token) == await shop.GetStringAsync("/catalogue/", limit.Token));

        using var store = new HttpClient { BaseAddress = application.GetEndpoint("coordination", "client") };
        await ChangePricesAsync(HttpMethod.Put, "", """{ "text": "{}" }""", "4.50");
        await ChangePricesAsync(HttpMethod.Put, "", """{ "text": "{ \"Prices\": { \"tea\": 45 } }" }""", "45");
        await ChangePricesAsync(HttpMethod.Post, "/rollback", """{ "version": 1 }""", "4.50");

        // Two processes ship orders and run the nightly job. One of them is the leader, which reports the backlog.
        var logs = application.Services.GetRequiredService<ResourceLoggerService>();
        List<string> log = [];
        await Eventually.Holds(async () =>
        {
            log = await logs.GetAllAsync(shipping.Resource)
                .SelectMany(static lines => lines.Select(static line => line.Content)).ToListAsync();
            return Count("orders wait for shipping") > 0 && Count("Reported 1 sales") > 0 && Count("Registered shipping/") > 1;
        });

        // The next run would send requests to the instances in this file.
        Assert.False(File.Exists(Path.Combine(Projects.Shop_AppHost.ProjectPath, "coordination-proxy.state")));
        Assert.Equal((2, 1, 1), (Count("Registered shipping/"), Count("Leading elections/backlog-report"), Count("Shipped order ")));

        // New processes read what the old ones have stored.
        await CommandServicesAsync(KnownResourceCommands.StopCommand);
        await CommandServicesAsync(KnownResourceCommands.StartCommand);
        using var kept = await RepeatAsync(() => shop.GetAsync(accepted.Headers.Location, limit.Token));
        Assert.Equal(await parcel.Content.ReadAsStringAsync(limit.Token), await kept.Content.ReadAsStringAsync(limit.Token));

        // If everything stopped at once, the services would wait for the coordinator to remove their registrations.
        await CommandServicesAsync(KnownResourceCommands.StopCommand);

        async Task CommandServicesAsync(string command) => Assert.All(
            await Task.WhenAll(builder.Resources.OfType<DotnetProjectResource>().Select(
                service => application.ResourceCommands.ExecuteCommandAsync(service, command, limit.Token))),
            static result => Assert.True(result.Success));

        int Count(string text) => log.Count(line => line.Contains(text, StringComparison.Ordinal));

        async Task ChangePricesAsync(HttpMethod method, string path, string body, string expectedPrice)
        {
            using var request = new HttpRequestMessage(method, $"/v1/config/shop{path}") { Content = new StringContent(body) };
            (await store.SendAsync(request, limit.Token)).EnsureSuccessStatusCode().Dispose();
            await Eventually.Equal(expectedPrice, () => shop.GetStringAsync("/catalogue/tea", limit.Token));
        }
    }

    /// <summary>Repeats a request until it succeeds.</summary>
    private static Task<HttpResponseMessage> RepeatAsync(Func<Task<HttpResponseMessage>> send) =>
        Eventually.Returns(send, static response => response.IsSuccessStatusCode);
}
