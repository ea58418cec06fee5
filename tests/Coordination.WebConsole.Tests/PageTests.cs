using System.Collections.Concurrent;
using System.Text.Json;
using PuppeteerSharp;
using PuppeteerSharp.Media;

namespace Coordination.WebConsole.Tests;

/// <summary>
/// Opens every page on a desk and on a phone, in light and dark colors. Screenshots are saved in <c>artifacts/console</c>.
/// </summary>
[Trait("Tier", "Long")]
public sealed class PageTests(ConsoleServer server)
{
    /// <summary>The pages, each with a text that it shows when its data are there, and the page before it does not.</summary>
    private static readonly (string Path, string Text)[] Pages =
    [
        ("", "Writes per second"), ("services", "orders"), ("services/orders", "10.0.0.7"), ("proxy", "its health check returns 503"),
        ("map", "Wider lines"),
        ("locks", "waits, number 1"),
        ("elections", "leads"), ("queues", "mail"), ("queues/mail", "broken address"),
        ("jobs", "No space left"), ("config", "web"), ("config/web", "in force"),
        ("keys?prefix=shop/", "products/"), ("key?name=shop/settings", "currency"), ("events?prefix=shop/", "shop/open"),
        ("backups", "The bucket is full."), ("timelines?name=services/orders", "still registered"),
        ("leases", "locks/nightly-report/"), ("partitions", "all others"), ("users", "Every client can read"),
        ("applications", "There is no application"),
    ];

    private const string Backups = """
        {"backups":[{"time":"2026-01-31T12:00:00.125Z","revision":4711,"keys":1200,"bytes":2457632,"encrypted":true,
          "place":"s3://backups/prod","host":"ops-1"}],
         "everySeconds":3600,"failure":{"time":"2026-01-31T12:20:00.5Z","host":"ops-1","error":"The bucket is full."}}
        """;

    private const string Split =
        """{ "services": { "orders": { "split": [ { "version": "2.1.0", "weight": 95 }, { "version": "2.2.0", "weight": 5 } ] } } }""";

    /// <summary>What a proxy would publish. No proxy runs here, since it would connect to the instances.</summary>
    private const string ProxyState = """
        {"document":"config/proxy","version":1,"seconds":15,"complete":true,
         "routes":[{"service":"orders","path":"/orders","hosts":["shop.example.org"],"methods":["GET"],"headers":{"x-env":"blue"}}],
         "services":[{"name":"orders","total":2,"used":1,"requests":1890,"errors":4,"durations":{"5":1800,"50":90},"instances":[
           {"id":"orders-2","address":"http://10.0.0.8:8080/","version":"2.1.0","used":false,
            "reasons":["Its health check fails: It responds with 503."]},
           {"id":"orders-1","address":"http://10.0.0.7:8080/","version":"2.1.0","used":true,"reasons":[]}]}]}
        """;

    private static readonly string[] Tags = ["blue"];

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Pages_fit_a_phone_and_a_desk_without_errors()
    {
        // Lists have pages, so the leases and keys of other tests could hide those of this one.
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, Cancelled);
        await FillAsync(node.ClientUrl);
        var folder = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "../../../console")).FullName;
        await using var page = await server.OpenAsync(string.Empty, node.ClientUrl);
        var requests = new ConcurrentQueue<string>();
        page.Tab.Request += (_, request) => requests.Enqueue(request.Request.Url);

        foreach ((var path, var text) in Pages)
        {
            var name = path.Length == 0 ? "overview" : path.Split('?')[0].Replace('/', '-');
            await ShowAsync(page, "light", 1280, 800);
            await page.Tab.EvaluateFunctionAsync("path => Blazor.navigateTo(path)", path);
            await page.WaitForTextAsync(text);
            await page.Tab.ScreenshotAsync(Path.Combine(folder, $"{name}.png"));

            await ShowAsync(page, "dark", 375, 740);
            await page.WaitForTextAsync(text);
            await page.WaitUntilAsync("document.documentElement.scrollWidth <= 375");
            await page.Tab.ScreenshotAsync(Path.Combine(folder, $"{name}-phone.png"));
        }

        Assert.Empty(page.Errors);
        Assert.DoesNotContain(requests, request => !request.StartsWith(node.ClientUrl.AbsoluteUri, StringComparison.Ordinal)
            && !request.StartsWith("data:", StringComparison.Ordinal));
    }

    private static async Task ShowAsync(ConsolePage page, string colors, int width, int height)
    {
        await page.Tab.EmulateMediaFeaturesAsync(
            [new MediaFeatureValue { MediaFeature = MediaFeature.PrefersColorScheme, Value = colors }]);
        await page.Tab.SetViewportAsync(new ViewPortOptions { Width = width, Height = height });
    }

    /// <summary>Writes the data that the pages show.</summary>
    private static async Task FillAsync(Uri node)
    {
        await using var client = new CoordinationClient(node.ToString());
        Task CallAsync(string verb, string path, object body) => ConsoleServer.CallAsync(node, verb, path, body);

        foreach ((var id, var address, var status) in new[]
        {
            ("orders-1", "10.0.0.7", "passing"), ("orders-2", "10.0.0.8", "warning"), ("orders-3", "10.0.0.9", "critical"),
        })
        {
            await CallAsync("PUT", $"/v1/services/orders/instances/{id}", new
            {
                address,
                port = 8080,
                status,
                version = "2.1.0",
                zone = "eu-west",
                tags = Tags,
                ttl = "600s",
                note = status == "passing" ? "" : "slow disk",
            });
        }

        await CallAsync("PUT", "/v1/services/billing/instances/billing-1", new { address = "10.0.1.4", port = 80, ttl = "600s" });
        await CallAsync("PUT", "/v1/config/web", new { text = "color: blue\ntimeout: 5s\n" });
        await CallAsync("PUT", "/v1/config/web", new { text = "color: green\ntimeout: 5s\n" });
        await CallAsync("POST", "/v1/queues/mail/messages", new { text = "broken address" });
        using (var queue = new DistributedQueue(client.Root, "queues/mail"))
        {
            await using var consumer = queue.OpenConsumer();
            await using var delivery = await consumer.ReceiveAsync(Cancelled);
            await delivery.RejectAsync("There is no such address.", Cancelled);
        }

        foreach (var (day, state, error) in new[] { (30, "succeeded", (string?)null), (31, "failed", "IOException: No space left.") })
        {
            var started = new DateTimeOffset(2026, 1, day, 2, 0, 0, TimeSpan.Zero);
            var run = new { state, host = "web-1", process = "shop", pid = 4711, started, ended = started.AddSeconds(9), error };
            await client.KeyValues.PutAsync(
                $"jobs/invoices/runs/{started:yyyy-MM-dd'T'HH:mm:ss'Z'}", JsonSerializer.Serialize(run), cancellationToken: Cancelled);
        }

        await client.KeyValues.PutAsync("coordination/backups", Backups, cancellationToken: Cancelled);
        await CallAsync("POST", "/v1/queues/mail/messages", new { text = "to: ada" });
        foreach (var folder in new[] { "locks/nightly-report", "elections/scheduler" })
        {
            foreach (var host in new[] { "web-1", "web-2" })
            {
                var lease = await client.Leases.GrantAsync(TimeSpan.FromMinutes(10), cancellationToken: Cancelled);
                DateTimeOffset? acquired = host == "web-1" ? DateTimeOffset.UtcNow.AddMinutes(-3) : null;
                var process = JsonSerializer.Serialize(
                    new { host, process = "orders", pid = 4711, since = DateTimeOffset.UtcNow.AddMinutes(-9), acquired });
                var options = new PutOptions { Lease = lease.Id };
                var isLock = folder.StartsWith("locks", StringComparison.Ordinal);
                await client.KeyValues.PutAsync($"{folder}/{lease.Id.Value:x}", isLock ? process : host, options, Cancelled);
                if (!isLock)
                {
                    await client.KeyValues.PutAsync($"{folder}.holders/{lease.Id.Value:x}", process, options, Cancelled);
                }
            }
        }

        await CallAsync("PUT", "/v1/config/proxy", new { text = Split });
        await client.KeyValues.PutAsync("services-proxies/web-1-5d2c9a17", ProxyState, cancellationToken: Cancelled);
        await client.KeyValues.PutAsync("shop/settings", """{"currency":"EUR","vat":0.19}""", cancellationToken: Cancelled);
        await client.KeyValues.PutAsync("shop/settings", """{"currency":"EUR","vat":0.2}""", cancellationToken: Cancelled);
        foreach (var product in new[] { "shop/products/chair", "shop/products/table", "shop/open" })
        {
            await client.KeyValues.PutAsync(product, "1", cancellationToken: Cancelled);
        }
    }
}
