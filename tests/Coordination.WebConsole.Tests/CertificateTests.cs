using System.Text.Json;

namespace Coordination.WebConsole.Tests;

/// <summary>The automatic certificates that proxies report.</summary>
[Trait("Tier", "Long")]
public sealed class CertificateTests(ConsoleServer server)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Errors_and_certificates_near_the_end_of_their_lifetime_need_attention()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, Cancelled);
        await using var client = new CoordinationClient(node.ClientUrl.ToString());
        var now = DateTimeOffset.UtcNow;
        object[] automaticCertificates =
        [
            new { host = "short.test", from = now.AddDays(-1), until = now.AddDays(5), renewAt = now.AddDays(3.5) },
            new { host = "late.test", from = now.AddDays(-80), until = now.AddDays(10) },
            new { host = "new.test", error = "The challenge <b>http-01</b> failed." },
        ];
        foreach (var key in (string[])["services-proxies/a", "services-proxies-summary/a"])
        {
            await client.KeyValues.PutAsync(key, JsonSerializer.Serialize(new { automaticCertificates }), cancellationToken: Cancelled);
        }

        await using var page = await server.OpenAsync(string.Empty, node.ClientUrl);
        await page.WaitForTextAsync("[data-concern=bad]", "The certificate of late.test has only 11 % of its lifetime left.");
        await page.WaitForTextAsync("[data-concern=bad]", "There is no valid certificate for new.test.");
        await page.WaitForTextAsync("[data-concern=warning]", "for new.test: The challenge <b>http-01</b> failed.");

        await page.FollowAsync("proxy");
        await page.WaitForTextAsync("#certificates tbody tr:last-child [data-state=good]", "valid");
        await page.WaitForTextAsync("#certificates tbody tr:last-child", "in 3 days");
    }
}
