using System.Text;

namespace Coordination.WebConsole.Tests;

/// <summary>The first page, with a cluster that gets worse step by step.</summary>
[Trait("Tier", "Long")]
public sealed class OverviewTests(ConsoleServer server)
{
    private static readonly string[] Names = ["ada", "ben", "cy"];

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Problems_are_named_with_small_requests_and_also_without_a_majority()
    {
        using var authority = new TestCertificateAuthority();
        var certificate = authority.Issue("old", new TestCertificateOptions { NotAfter = DateTimeOffset.UtcNow.AddDays(9.5) });
        var ports = Names.ToDictionary(static name => name, static _ => LoopbackPorts.Find());
        var nodes = await Task.WhenAll(Names.Select(name => StartAsync(name, ports, certificate)));
        await using var first = nodes[0];
        await using var second = nodes[1];
        await using var third = nodes[2];
        Task PutAsync(string key, string value) => ConsoleServer.ChangeAsync(
            first.ClientUrl, "/v3/kv/put", new { key = Encoding.UTF8.GetBytes(key), value = Encoding.UTF8.GetBytes(value) });

        // The lists of all these would be longer than a refresh may be.
        await Parallel.ForAsync(0, 300, new ParallelOptions { MaxDegreeOfParallelism = 20 }, async (number, _) =>
            await PutAsync($"services/healthy-{number}/a", """{"address":"10.0.0.1"}"""));
        await Task.WhenAll(Enumerable.Range(0, 30).Select(number => PutAsync(
            $"services-proxies-summary/{number}", $$"""{"requests":[{{string.Join(',', Enumerable.Repeat(6000, 60))}}]}""")));
        await using var page = await server.OpenAsync(string.Empty, first.ClientUrl);

        await page.WaitForTextAsync("[data-concern=warning]", "of ada expires in 9d");
        await page.WaitForTextAsync("[data-concern=warning]", "The loss of zone east (ada, ben) would stop the cluster. The zone has 2 of");
        await page.WaitForTextAsync("#zones", "<b>west");
        await page.WaitForTextAsync("#zones", "nothing");
        await page.WaitForTextAsync(".graph", "3,000");
        await WaitForSmallRefreshAsync(page);

        // The node has measured its load.
        await page.WaitUntilAsync("/\\d/.test(document.querySelector('.graph .number').innerText)");

        await ConsoleServer.ChangeAsync(first.ClientUrl, "/v3/kv/deleterange", new { key = "services-proxies-summary/0"u8.ToArray() });
        await PutAsync($"services-checks/{second.MemberId:x}", "db/a\ndoubt");
        await page.WaitForTextAsync("[data-concern=bad]", "Most instances do not reply to the health checks of ben");
        await page.WaitForTextAsync("body", typeof(CoordinatorNode).Assembly.GetName().Version!.ToString(3));
        await JoinLockAsync(first, lease: 1, """{"acquired":"2026-01-01T00:00:00Z","maxHoldSeconds":5}""");
        await JoinLockAsync(first, lease: 2, "{}");
        await page.WaitForTextAsync("[data-concern=warning]", "Lock locks/report has been held for ");
        var alarm = new { action = "ACTIVATE", alarm = "NOSPACE", memberID = $"{first.MemberId}" };
        await ConsoleServer.ChangeAsync(first.ClientUrl, "/v3/maintenance/alarm", alarm);
        await third.DisposeAsync();
        await page.WaitForTextAsync("[data-concern=bad]", "2 of 3 members reachable: cy is not reachable for ");
        await page.WaitForTextAsync("[data-concern=bad]", "The cluster refuses writes");
        await page.WaitForTextAsync(".graph", "2,900");

        await second.DisposeAsync();
        await page.WaitForTextAsync("[data-concern=bad]", "1 of 3 members reachable");
        await page.WaitForTextAsync("[data-concern=bad]", "ada has no leader");
    }

    private static async Task JoinLockAsync(CoordinatorNode node, int lease, string description)
    {
        var (key, value) = (Encoding.UTF8.GetBytes($"locks/report/{lease}"), Encoding.UTF8.GetBytes(description));
        await ConsoleServer.ChangeAsync(node.ClientUrl, "/v3/lease/grant", new Dictionary<string, int> { ["ID"] = lease, ["TTL"] = 600 });
        await ConsoleServer.ChangeAsync(node.ClientUrl, "/v3/kv/put", new { key, value, lease });
    }

    private static Task<CoordinatorNode> StartAsync(string name, Dictionary<string, LoopbackPorts> ports, TestCertificate certificate) =>
        CoordinatorNode.StartEmbeddedAsync(
            options => options with
            {
                Name = name,
                Zone = name == "cy" ? "<b>west" : "east",
                ListenPeerUrls = [ports[name].PeerUrl],
                InitialAdvertisePeerUrls = [ports[name].PeerUrl],
                InitialCluster = ports.ToDictionary(static one => one.Key, static IReadOnlyList<Uri> (one) => [one.Value.PeerUrl]),
                ListenMetricsUrls = [new Uri("https://127.0.0.1:0")],
                ClientTls = new TlsOptions { CertificateFile = certificate.CertificateFile, KeyFile = certificate.KeyFile },
            },
            null, Cancelled);

    /// <summary>
    /// Waits for a refresh of less than 10 kB with headers, from one request for the node's figures to the next. One that follows a failed
    /// request can be larger.
    /// </summary>
    private static async Task WaitForSmallRefreshAsync(ConsolePage page)
    {
        await page.Tab.EvaluateExpressionAsync("performance.clearResourceTimings()");
        await page.WaitUntilAsync("""
            {
                const all = performance.getEntriesByType("resource");
                const [from, to] = all.filter(request => request.name.includes("/metrics")).slice(-2).map(request => request.startTime);
                const refresh = all.filter(request => request.startTime >= from && request.startTime < to);
                const bytes = refresh.reduce((sum, request) => sum + request.transferSize, 0);
                return refresh.some(request => request.name.includes("/services")) && bytes > 1000 && bytes < 10000;
            }
            """);
    }
}
