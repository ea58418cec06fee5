namespace Coordination.WebConsole.Tests;

/// <summary>The page of the proxies, with a real proxy.</summary>
public sealed class ProxyTests(ConsoleServer server)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Share_of_a_canary_is_changed_unless_there_is_a_newer_version()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, Cancelled);
        await using var client = new CoordinationClient(node.ClientUrl.ToString());
        await using var shop = await ProxiedShop.StartAsync(client, node.ClientUrl);
        await using var page = await server.OpenAsync("proxy", node.ClientUrl);
        await page.WaitForTextAsync("[data-state=bad]", "no requests");
        await page.WaitForTextAsync("from 1 of 1 proxy: its health check returns 503");
        await page.WaitForTextAsync("td", ProxiedShop.FailingId);
        Assert.Equal("Proxy · Coordination", await page.Tab.GetTitleAsync());
        await page.WaitForTextAsync("td", "10 %");

        await page.PressAsync("Change…");
        await page.FillAsync(".mud-dialog input", "150");
        await page.WaitForTextAsync("Enter a number from 0 to 100.");
        await page.WaitForTextAsync(".mud-dialog button:disabled", "Change");
        await page.FillAsync(".mud-dialog input", "25,0 %");
        await page.WaitForTextAsync("Then: version 1: 75 %, version 2: 25 %");
        Assert.Contains("\"weight\": 10 ", await ReadAsync(shop), StringComparison.Ordinal);
        await page.PressAsync("Change");
        await page.WaitForTextAsync("td", "25 %");
        var changed = await ReadAsync(shop);
        Assert.Contains("// comments stay", changed, StringComparison.Ordinal);
        Assert.Contains("""{ "version": "1", "weight": 75 }, { "version": "2", "weight": 25 }""", changed, StringComparison.Ordinal);

        await page.PressAsync("Change…");
        await page.FillAsync(".mud-dialog input", "50");
        await shop.Document.PublishAsync(changed.Replace("75", "99", StringComparison.Ordinal), Cancelled);
        await page.PressAsync("Change");
        await page.WaitForMessageAsync("Nothing was changed: another client has published a new version");
        Assert.Contains("\"weight\": 99 ", await ReadAsync(shop), StringComparison.Ordinal);

        // The proxy measures its requests only since the page was opened.
        await page.WaitForTextAsync(".fact", " ms");
    }

    [Fact]
    public async Task Rollout_is_started_aborted_promoted_and_cleared()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, Cancelled);
        await using var client = new CoordinationClient(node.ClientUrl.ToString());
        await using var shop = await ProxiedShop.StartAsync(client, node.ClientUrl);
        await using var page = await server.OpenAsync("services/shop", node.ClientUrl);

        await page.PressAsync("Roll out…");
        await page.FillAsync(".mud-dialog input", " 2 ");
        await page.PressAsync("Start");
        await page.WaitForTextAsync("#rollout", "Step 1 of 3: version 2 gets 5 %, and version 1 gets 95 %");
        await page.WaitForTextAsync("#rollout", "Too few requests: version 2 has had");

        await page.PressAsync("Abort");
        await page.PressAsync("Go back now");
        await page.WaitForTextAsync("#rollout", "An operator sent all requests back to version 1.");
        await page.FollowAsync("proxy");
        await page.WaitForTextAsync("#rollouts", "Version 2 gets 0 %");
        await page.WaitUntilAsync("document.querySelector('#canaries') === null");

        await page.ClickAsync("#rollouts a");
        await page.PressAsync("Promote");
        await page.PressAsync("Promote now");
        await page.WaitForTextAsync("#rollout", "An operator sent all requests to version 2.");
        await page.WaitForTextAsync("#rollout", "Version 2 gets 100 %");

        await page.PressAsync("Clear");
        await page.PressAsync("Clear now");
        await page.WaitForMessageAsync("The rollout was removed.");
        Assert.Null((await client.KeyValues.GetAsync("services-rollouts/shop", cancellationToken: Cancelled)).KeyValue);
    }

    [Fact]
    public async Task Request_is_explained_without_a_proxy_and_with_an_unpublished_document()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, Cancelled);
        await using var client = new CoordinationClient(node.ClientUrl.ToString());
        await client.KeyValues.PutAsync("services/shop/a", """{"address":"a.test","port":80}""", cancellationToken: Cancelled);
        await using var page = await server.OpenAsync("proxy", node.ClientUrl);

        await page.FillAsync("#explain [name=url]", "https://example.test/shop/cart?item=7");
        await page.PressAsync("Explain");
        await page.WaitForTextAsync("#explain", "to the service shop as /cart?item=7");
        await page.WaitForTextAsync("#explain", "100 % a http://a.test:80/");
        await page.FillAsync("#explain [name=headers]", "blue");
        await page.PressAsync("Explain");
        await page.WaitForTextAsync("#explain", "'blue' is not a header");

        await page.FollowAsync("config/proxy");
        await page.FillAsync(
            "textarea[aria-label=Content]",
            """
            { "routes": [ { "name": "office", "service": "shop", "path": "/buy", "access": { "networks": ["10.0.0.0/8"] } },
              { "name": "blue", "service": "next", "path": "/buy", "headers": { "X-Env": "blue" } } ] }
            """);
        await page.WaitForTextAsync("#explain", "with the unpublished text");
        await page.FillAsync("#explain [name=url]", "/buy/cart");
        await page.PressAsync("Explain");
        await page.WaitForTextAsync("#explain", "needs an address in 10.0.0.0/8");
        await page.WaitForTextAsync("#explain", "document/blue: it needs the header X-Env: blue");
        await page.PressAsync("Discard");
        await page.WaitUntilAsync("document.querySelector('.explanation') === null");
    }

    private static async Task<string> ReadAsync(ProxiedShop shop) =>
        (await shop.Document.FindAsync(cancellationToken: Cancelled))!.Content.ToString();
}
