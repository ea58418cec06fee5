namespace Coordination.WebConsole.Tests;

/// <summary>Instances are found and changed on the pages of services.</summary>
public sealed class ServiceTests(ConsoleServer server)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Problems_come_first_and_an_address_is_found_and_copied()
    {
        await Task.WhenAll(Enumerable.Range(1, 60).Select(number => server.Client.KeyValues.PutAsync(
            $"services/sorted/web-{number}",
            $$"""{"address":"10.9.8.{{number}}","port":81,"status":"{{(number == 9 ? "critical" : "passing")}}"}""",
            cancellationToken: Cancelled)));
        await server.Client.KeyValues.PutAsync("services-observed/sorted/web-59/a", """{"reason":"probe"}""", cancellationToken: Cancelled);
        await using var page = await server.OpenAsync("services/sorted");

        await page.WaitForTextAsync(".fact", "59 of 60 accept work");
        await page.WaitForTextAsync("td", "from 1 proxy: its health check fails");
        Assert.Equal(["web-9", "web-59", "web-1", "web-2", "web-3"], (await ReadIdsAsync(page)).Take(5));

        await page.PressAsync("Services");
        await page.WaitForTextAsync("h1", "Services");
        await page.FillAsync(".filter input", "9.8.58:81");
        await page.WaitUntilAsync("document.querySelector('td a[href$=\"9.8.58%3A81\"]') !== null");
        Assert.EndsWith("services?filter=9.8.58%3A81", await page.Tab.EvaluateExpressionAsync<string>("location.href"));
        await page.PressAsync("1 instance matches");
        await page.WaitForTextAsync(".fact", "1 of 1 accept work");
        Assert.Equal(["web-58"], await ReadIdsAsync(page));

        // As with plain HTTP, which has no clipboard API. The test does not read the clipboard, since all tabs share it.
        page.IsReusable = false;
        await page.Tab.EvaluateExpressionAsync("""
            Object.defineProperty(navigator, "clipboard", { value: undefined });
            document.addEventListener("copy", copy => window.copied = copy.target.value);
            """);
        await page.ClickAsync("td .copy");
        await page.WaitForMessageAsync("Copied.");
        Assert.Equal("10.9.8.58:81", await page.Tab.EvaluateExpressionAsync<string>("window.copied"));
    }

    [Fact]
    public async Task Leader_has_the_greatest_token_also_outside_of_the_filter()
    {
        const string Former = """{"address":"10.0.0.1","election":"e","leaderToken":5,"ports":{"metrics":9090,"grpc":5001}}""";
        await server.Client.KeyValues.PutAsync("services/led/former", Former, cancellationToken: Cancelled);
        await server.Client.KeyValues.PutAsync(
            "services/led/current", """{"address":"10.0.0.2","election":"e","leaderToken":9}""", cancellationToken: Cancelled);
        await using var page = await server.OpenAsync("services/led?filter=former");

        await page.WaitForTextAsync(".fact", "current");
        await page.WaitForTextAsync("td", "grpc=5001, metrics=9090");
        await page.WaitUntilAsync("document.querySelector('[data-leader]') === null");

        await page.FillAsync(".filter input", string.Empty);
        await page.WaitForTextAsync("[data-leader=current]", "leader");
    }

    [Fact]
    public async Task Unhealthy_instance_that_proxies_still_use_is_not_green()
    {
        const string State = """
            {"seconds":15,"services":[{"name":"last","total":1,"used":1,"instances":[
              {"id":"a","used":true,"reasons":["Its health check fails: It responds with 503."]}]}]}
            """;
        await server.Client.KeyValues.PutAsync("services/last/a", """{"address":"10.0.0.7","port":80}""", cancellationToken: Cancelled);
        await server.Client.KeyValues.PutAsync("services-proxies/of-last", State, cancellationToken: Cancelled);

        await using var page = await server.OpenAsync("services/last");

        await page.WaitForTextAsync("[data-concern=warning]", "a of last gets requests despite a problem. Its health check returns 503.");
        await page.WaitForTextAsync(".instances [data-state=warning]", "unhealthy");
        await page.WaitForTextAsync("[data-box=warning]", "1 of 1 in rotation");
    }

    [Fact]
    public async Task Drain_is_undone_and_the_weight_is_changed()
    {
        await server.CallAsync("PUT", "/v1/services/weighed/instances/a", new { address = "10.0.0.7", port = 80, ttl = "600s" });
        await server.CallAsync("POST", "/v1/services/weighed/instances/a/drain", new { });
        await using var page = await server.OpenAsync("services/weighed");

        await page.PressAsync("Undo drain");
        await page.WaitForTextAsync("[data-state=good]", "passing");
        foreach (var (weight, result) in new[] { ("-5", "A weight is a whole number from 0"), ("25", "a has the weight 25.") })
        {
            await page.WaitUntilAsync("document.querySelector('.mud-dialog') === null");
            await page.PressAsync("100");
            await page.FillAsync("#fields input", weight);
            await page.PressAsync("Change");
            await page.WaitForMessageAsync(result);
        }

        var instance = await new ServiceRegistry(server.Client.Root).FindInstanceAsync("weighed", "a", Cancelled);
        Assert.Equal((25, false), (instance!.Weight, instance.IsDraining));
        Assert.NotEqual(LeaseId.None, instance.Lease);
    }

    private static Task<string[]> ReadIdsAsync(ConsolePage page) =>
        page.Tab.EvaluateExpressionAsync<string[]>("[...document.querySelectorAll('[data-instance]')].map(id => id.innerText)");
}
