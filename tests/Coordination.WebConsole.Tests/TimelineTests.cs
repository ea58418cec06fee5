using Coordination.Client;

namespace Coordination.WebConsole.Tests;

/// <summary>The chart of who held a lock, led an election or served a service.</summary>
public sealed class TimelineTests(ConsoleServer server)
{
    private const string Markup = "<img src=x onerror=\"document.title='run'\">";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_holder_has_a_lane_with_its_ending_and_the_text_of_users_stays_text()
    {
        var client = server.Client;
        var election = new Election(client.Root, "elections/charted");
        await (await election.CampaignAsync("first", Cancelled)).DisposeAsync();
        var lease = await client.Leases.GrantAsync(TimeSpan.FromMinutes(10), cancellationToken: Cancelled);
        await client.KeyValues.PutAsync($"elections/charted/{lease.Id}", Markup, new PutOptions { Lease = lease.Id }, Cancelled);

        await using var page = await server.OpenAsync("events?prefix=elections/charted/");
        await page.PressAsync("elections/charted");
        await page.WaitForTextAsync(".lanes .holder", Markup);
        await page.WaitForTextAsync("td", "still held");
        await client.KeyValues.DeleteRangeAsync(KeyRange.Prefix("elections/charted/"), cancellationToken: Cancelled);

        await page.WaitForTextAsync("td", "removed by another client");
        await page.WaitUntilAsync("""
            document.querySelectorAll('.lane').length === 2 && document.querySelectorAll('.lane .bar.abnormal').length === 1
            && !document.querySelector('#content img') && [...document.querySelectorAll('.lane .bar')].every(bar => {
                const [inner, outer] = [bar.getBoundingClientRect(), bar.parentElement.getBoundingClientRect()];
                return inner.width >= 3 && inner.left >= outer.left - 1 && inner.right <= outer.right + 1;
            })
            """);

        await page.FollowAsync("timelines?name=elections/charted&until=2020-01-01T00:00:00Z");
        await page.WaitForTextAsync("Nothing was recorded for this name in this period.");
        await page.FollowAsync("events?prefix=elections/charted/&raw=true");
        await page.WaitForTextAsync("td", $"elections/charted/{lease.Id}");
        Assert.Empty(page.Errors);
    }

    [Fact]
    public async Task An_instance_has_its_health_on_its_lane()
    {
        await server.Client.KeyValues.PutAsync("services/charted/a", """{"address":"10.0.0.7"}""", cancellationToken: Cancelled);
        await server.Client.KeyValues.PutAsync(
            "services/charted/a", """{"address":"10.0.0.7","status":"critical","note":"HTTP 503"}""", cancellationToken: Cancelled);
        await server.Client.KeyValues.DeleteAsync("services/charted/a", cancellationToken: Cancelled);

        await using var page = await server.OpenAsync("timelines?prefix=services/charted");
        await page.PressAsync("services/charted");

        await page.WaitForTextAsync("td", "critical: HTTP 503");
        await page.WaitForTextAsync("td", "deregistered");
        await page.WaitUntilAsync("document.querySelectorAll('.lane').length === 1 && !!document.querySelector('.lane .bar + .critical')");
        Assert.Empty(page.Errors);
    }
}
