namespace Coordination.WebConsole.Tests;

/// <summary>The page of the proxies, with a real proxy.</summary>
public sealed class ProxyTests(ConsoleServer server)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Share_of_a_canary_is_changed_unless_there_is_a_newer_version()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, Cancelled);
        await using var client = new CoordinationClient(node.ClientUrl.ToString());
        await using var shop = await ProxiedShop.StartAsync(client, node.ClientUrl);
        await using var page = await server.OpenAsync("proxy", node.ClientUrl);
        await page.WaitForTextAsync("[data-state=bad]", "out of rotation");
        await page.WaitForTextAsync("Its health check fails: It responds with 503.");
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
        await page.WaitForTextAsync("Nothing was changed: another client has published a new version");
        Assert.Contains("\"weight\": 99 ", await ReadAsync(shop), StringComparison.Ordinal);

        // The proxy measures its requests only since the page was opened.
        await page.WaitForTextAsync(".fact", " ms");
    }

    [Fact]
    public async Task Figures_of_one_proxy_are_chosen()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, Cancelled);
        await using var client = new CoordinationClient(node.ClientUrl.ToString());
        foreach ((var name, var requests) in new[] { ("east-1", 300), ("west-1", 450) })
        {
            // No proxy runs, so the figures stay the same.
            await client.KeyValues.PutAsync(
                $"services-proxies/{name}",
                $$"""
                {"seconds":15,"complete":true,"routes":[],"services":[
                  {"name":"shop","total":1,"used":1,"requests":{{requests}},"errors":0,"durations":{"5":{{requests}}},"instances":[]}]}
                """,
                cancellationToken: Cancelled);
        }

        await using var page = await server.OpenAsync("proxy", node.ClientUrl);
        await page.WaitForTextAsync(".fact", "50");

        await page.ChooseAsync("all 2 proxies", "west-1");
        await page.WaitForTextAsync(".fact", "30");
        await page.ChooseAsync("west-1", "east-1");
        await page.WaitForTextAsync(".fact", "20");
    }

    private static async Task<string> ReadAsync(ProxiedShop shop) =>
        (await shop.Document.FindAsync(cancellationToken: Cancelled))!.Content.ToString();
}
