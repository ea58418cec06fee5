using System.Net.Http.Json;

namespace Coordination.WebConsole.Tests;

/// <summary>The first page, with a cluster that gets worse step by step.</summary>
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
        await using var client = new CoordinationClient(first.ClientUrl.ToString());

        // The lists of all these would be longer than a refresh may be.
        await Task.WhenAll(Enumerable.Range(0, 300).Select(number => client.KeyValues.PutAsync(
            $"services/healthy-{number}/a", """{"address":"10.0.0.1"}""", cancellationToken: Cancelled)));
        await Task.WhenAll(Enumerable.Range(0, 30).Select(number => client.KeyValues.PutAsync(
            $"services-proxies-summary/{number}", $$"""{"requests":[{{string.Join(',', Enumerable.Repeat(6000, 60))}}]}""",
            cancellationToken: Cancelled)));
        await using var page = await server.OpenAsync(string.Empty, first.ClientUrl);

        await page.WaitForTextAsync("[data-concern=warning]", "of ada expires in 9 days");
        await page.WaitForTextAsync(".graph", "3,000");
        Assert.InRange(await MeasureRefreshAsync(page), 1_000, 10_000);

        // The node has measured its load.
        await page.Tab.WaitForFunctionAsync("() => /\\d/.test(document.querySelector('.graph .number').innerText)");

        await client.KeyValues.DeleteAsync("services-proxies-summary/0", cancellationToken: Cancelled);
        using var http = new HttpClient { BaseAddress = first.ClientUrl };
        var alarm = new { action = "ACTIVATE", alarm = "NOSPACE", memberID = $"{first.MemberId}" };
        (await http.PostAsJsonAsync("/v3/maintenance/alarm", alarm, Cancelled)).EnsureSuccessStatusCode();
        await third.DisposeAsync();
        await page.WaitForTextAsync("[data-concern=bad]", "2 of 3 members reachable: cy is not reachable for ");
        await page.WaitForTextAsync("[data-concern=bad]", "The store of ada is full");
        await page.WaitForTextAsync(".graph", "2,900");

        await second.DisposeAsync();
        await page.WaitForTextAsync("[data-concern=bad]", "1 of 3 members reachable");
        await page.WaitForTextAsync("[data-concern=bad]", "The cluster has no leader");
    }

    private static Task<CoordinatorNode> StartAsync(string name, Dictionary<string, LoopbackPorts> ports, TestCertificate certificate) =>
        CoordinatorNode.StartEmbeddedAsync(
            options => options with
            {
                Name = name,
                ListenPeerUrls = [ports[name].PeerUrl],
                InitialAdvertisePeerUrls = [ports[name].PeerUrl],
                InitialCluster = ports.ToDictionary(static one => one.Key, static IReadOnlyList<Uri> (one) => [one.Value.PeerUrl]),
                ListenMetricsUrls = [new Uri("https://127.0.0.1:0")],
                ClientTls = new TlsOptions { CertificateFile = certificate.CertificateFile, KeyFile = certificate.KeyFile },
            },
            null, Cancelled);

    /// <summary>Returns the bytes of the responses from one request for the node's figures to the next, with headers.</summary>
    private static async Task<int> MeasureRefreshAsync(ConsolePage page)
    {
        await page.Tab.EvaluateExpressionAsync("performance.clearResourceTimings()");
        await using var bytes = await page.Tab.WaitForFunctionAsync("""
            () => {
                const all = performance.getEntriesByType("resource");
                const [from, to] = all.filter(request => request.name.includes("/metrics")).map(request => request.startTime);
                return to && all.filter(request => request.startTime >= from && request.startTime < to)
                    .reduce((sum, request) => sum + request.transferSize, 0);
            }
            """);
        return await bytes.JsonValueAsync<int>();
    }
}
