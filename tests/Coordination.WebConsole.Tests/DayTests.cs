namespace Coordination.WebConsole.Tests;

/// <summary>The work of an operator with a real proxy, from the first page to the cause and its repair.</summary>
[Trait("Tier", "Long")]
public sealed class DayTests(ConsoleServer server)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Operator_finds_why_services_get_no_traffic_and_rolls_a_canary_back()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, Cancelled);
        await using var client = new CoordinationClient(node.ClientUrl.ToString());
        await using var shop = await ProxiedShop.StartAsync(client, node.ClientUrl);
        await client.KeyValues.PutAsync(
            "services/gifts/a", """{"address":"127.0.0.1","port":1,"metadata":{"proxy.path":"/shop"}}""", cancellationToken: Cancelled);

        await using var page = await server.OpenAsync(string.Empty, node.ClientUrl);
        await page.WaitForTextAsync("[data-concern=bad]", "Proxies rejected route gifts");
        await page.ClickAsync("[data-concern=bad] a[href='services/gifts']");
        await page.WaitForTextAsync("h1", "gifts");
        await page.WaitForTextAsync(
            "[data-concern=bad]", "gifts gets no requests from 1 of 1 proxy: its route was rejected: requests for /shop belong to the");

        await page.FollowAsync("services/shop");
        await page.WaitForTextAsync("td", "from 1 of 1 proxy: its health check returns 503");
        shop.StartCanary();
        await page.WaitForTextAsync("[data-concern=bad]", "of the requests to version 2 of shop fail.");

        await page.PressAsync("Change their shares");
        await page.WaitForTextAsync("#canaries tr:has([data-state=bad])", "version 2");
        await page.PressAsync("Roll back");
        await page.PressAsync("Roll back now");

        await page.WaitForTextAsync("td", "from 1 of 1 proxy: its share of the split is 0 %");
        Assert.Contains(
            """{ "version": "1", "weight": 100 }, { "version": "2", "weight": 0 }""",
            (await shop.Document.FindAsync(cancellationToken: Cancelled))!.Content.ToString(), StringComparison.Ordinal);
        Assert.Empty(page.Errors);
    }
}
