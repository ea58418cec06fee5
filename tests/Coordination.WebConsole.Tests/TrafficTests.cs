using PuppeteerSharp;
using PuppeteerSharp.Media;

namespace Coordination.WebConsole.Tests;

/// <summary>The pages that show traffic, with known figures. Screenshots are saved in <c>artifacts/console</c>.</summary>
[Trait("Tier", "Long")]
public sealed class TrafficTests(ConsoleServer server)
{
    private const int Width = 1360;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Pages_show_the_traffic_and_the_causes_of_problems()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, Cancelled);
        await using var client = new CoordinationClient(node.ClientUrl.ToString());
        await ExampleTraffic.WriteAsync(client);
        await using var page = await server.OpenAsync("nowhere", node.ClientUrl);
        await page.Tab.EmulateMediaFeaturesAsync(
            [new MediaFeatureValue { MediaFeature = MediaFeature.PrefersColorScheme, Value = "light" }]);
        await page.Tab.SetViewportAsync(new ViewPortOptions { Width = Width, Height = 860 });

        await CheckOverviewAsync(page);
        await CheckMapAsync(page);
        await CheckServiceAsync(page);
        await CheckProxyAsync(page);

        Assert.Empty(page.Errors);
    }

    private static async Task CheckOverviewAsync(ConsolePage page)
    {
        await page.Tab.EvaluateFunctionAsync(ExampleTraffic.HistoryScript);
        await page.FollowAsync(".");
        await page.WaitForTextAsync("a[href='services/mailer']", "Service mailer: 0 of 1 accept work.");
        await page.WaitForTextAsync("a[href='services/coupons']", "Proxies rejected route coupons");
        await page.WaitForTextAsync("a[href='queues/mail']", "Queue mail has 1 dead letter.");
        await page.WaitUntilAsync(
            "[...document.querySelectorAll('.graph polyline')].map(line => line.points.length).join() === '360,360,360,360,60,60'");
        await SaveAsync(page, "overview", height: 790);
    }

    private static async Task CheckMapAsync(ConsolePage page)
    {
        await page.FollowAsync("map");
        await page.WaitForTextAsync("[data-box=bad]", "route rejected");
        await page.WaitForTextAsync("[data-box=bad]", "version 2.2, 90/s, 8 % errors");
        await page.WaitForTextAsync("[data-box]", "2 more\n540/s");

        // Two proxies lead to the four services with a route, and these and the fifth to ten boxes of instances.
        Assert.Equal(18, await page.Tab.EvaluateExpressionAsync<int>("document.querySelectorAll('.map path').length"));
        await SaveAsync(page, "map", height: 700);
    }

    private static async Task CheckServiceAsync(ConsolePage page)
    {
        await page.FollowAsync("services/mailer");
        await page.WaitForTextAsync("[data-concern=bad]", "mailer gets no requests from 2 of 2 proxies: it reports critical health");
        await page.FollowAsync("services/orders");
        await page.WaitForTextAsync(".instances .reason", "No requests from 2 of 2 proxies: its health check returns 503");
        await page.WaitForTextAsync("#versions tr:has([data-state=bad])", "700 ms");
        await page.WaitForTextAsync("[data-box]", "edge-east\n600/s");
        await SaveAsync(page, "service", height: 1010);
    }

    private static async Task CheckProxyAsync(ConsolePage page)
    {
        await page.FollowAsync("proxy");
        await WaitForServicesAsync(page, "orders search billing coupons mailer");
        await page.WaitForTextAsync("#canaries tr:has([data-state=bad])", "8 %");
        await SaveAsync(page, "proxy", height: 780);

        await page.PressAsync("Instances");
        await WaitForServicesAsync(page, "coupons mailer orders search billing");
        await page.ChooseAsync("all 2 proxies", "edge-west");
        await page.WaitForTextAsync(".fact", "392");
        await page.FillAsync("input[aria-label^=Filter]", "10.0.18.");
        await WaitForServicesAsync(page, "search");
        await page.WaitUntilAsync("location.search === '?sort=instances&proxy=edge-west&filter=10.0.18.'");
    }

    private static Task<IJSHandle> WaitForServicesAsync(ConsolePage page, string names) => page.Tab.WaitForFunctionAsync(
        "names => [...document.querySelectorAll('#services td a')].map(link => link.innerText).join(' ') === names", names);

    private static async Task SaveAsync(ConsolePage page, string name, int height)
    {
        var folder = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "../../../console")).FullName;
        await page.Tab.SetViewportAsync(new ViewPortOptions { Width = Width, Height = height });
        await page.Tab.EvaluateExpressionAsync("document.getAnimations().forEach(animation => animation.cancel())");
        await page.Tab.ScreenshotAsync(Path.Combine(folder, $"traffic-{name}.png"));
    }
}
