namespace Coordination.WebConsole.Tests;

/// <summary>The verdict on services and jobs, with a real proxy.</summary>
[Trait("Tier", "Long")]
public sealed class HealthTests(ConsoleServer server)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Failing_requests_and_jobs_lead_from_the_overview_to_their_service()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, Cancelled);
        await using var client = new CoordinationClient(node.ClientUrl.ToString());
        Task PutAsync(string key, string value) => client.KeyValues.PutAsync(key, value, cancellationToken: Cancelled);

        await using var shop = await ProxiedShop.StartAsync(client, node.ClientUrl);
        await shop.Document.PublishAsync("""{"services":{"shop":{"split":[{"version":"2","weight":100}]}}}""", Cancelled);
        await using var held = await new DistributedMutex(client.Root, "locks/shop/<b>stock").AcquireAsync(Cancelled);
        await using var other = await new DistributedMutex(client.Root, "locks/shopping").AcquireAsync(Cancelled);
        await using var leadership = await new Election(client.Root, "elections/report").CampaignAsync("web-1", Cancelled);
        await PutAsync("services/ledger/a", """{"address":"127.0.0.1","port":1,"election":"ledger"}""");
        await PutAsync("jobs/shop-export/schedule", "0 2 1 1 *\nEurope/Berlin");
        await PutAsync("jobs/shop-export/runs/2026-01-01T01:00:00Z", """{"state":"failed","error":"No space left."}""");

        await using var page = await server.OpenAsync(string.Empty, node.ClientUrl);
        await page.WaitForTextAsync("[data-concern=bad]", "Service ledger has no healthy leader");
        await page.WaitForTextAsync("[data-concern=warning]", "Job shop-export failed in its last run. No space left.");
        await page.WaitForTextAsync("[data-concern=bad]", "requests for shop failed at proxy");
        await page.WaitForTextAsync("[data-panel=Services] [data-row=bad]", "requests fail");
        await page.WaitForTextAsync("[data-panel=Leaders] [data-row=bad]", "no leader");
        await page.WaitForTextAsync("[data-panel=Leaders]", "web-1");
        await page.WaitForTextAsync("[data-panel=Locks]", "shop/<b>stock");

        await page.ClickAsync("[data-concern=bad] a[href='services/shop']");
        await page.WaitForTextAsync("[data-panel=Routes]", "/shop");
        await page.WaitForTextAsync("[data-concern=bad]", "requests for shop failed at proxy");
        await page.WaitForTextAsync("[data-panel=Jobs] [data-row=bad]", "failed, next run in");
        await page.WaitForTextAsync("[data-panel=Locks]", "shop/<b>stock");
        Assert.Single(await page.Tab.QuerySelectorAllAsync("[data-panel=Locks] li"));

        await page.FollowAsync("jobs");
        await page.WaitForTextAsync("[data-next-run$='-01-01T01:00:00Z']", "Europe/Berlin");
        Assert.Empty(page.Errors);
    }
}
