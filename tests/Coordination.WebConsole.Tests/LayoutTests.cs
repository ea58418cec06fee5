namespace Coordination.WebConsole.Tests;

/// <summary>Pages can be read and used, also with a keyboard and with unusual data.</summary>
[Trait("Tier", "Long")]
public sealed class LayoutTests(ConsoleServer server)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Keyboard_skips_to_the_content()
    {
        await using var page = await server.OpenAsync("partitions");
        await page.WaitForTextAsync("th", "Replicas");
        await page.Tab.FocusAsync(".skip");

        await page.Tab.Keyboard.PressAsync("Enter");

        await page.WaitUntilAsync("document.activeElement.role === 'main'");
        Assert.True(await page.Tab.EvaluateExpressionAsync<bool>("[...document.querySelectorAll('th')].every(head => head.textContent)"));
    }

    [Fact]
    public async Task Messages_cover_no_buttons_and_end_with_their_page()
    {
        await using var page = await server.OpenAsync("key?name=announced");
        await page.PressAsync("Create");
        await page.FillAsync("textarea", "1");
        await page.PressAsync("Save");
        await page.WaitForMessageAsync("Saved.");

        Assert.True(await page.Tab.EvaluateExpressionAsync<bool>(
            "document.querySelector('#mud-snackbar-container').getBoundingClientRect().top > innerHeight / 2"));
        await page.FollowAsync("leases");
        await page.WaitForTextAsync("h1", "Leases");
        await page.WaitUntilAsync("document.querySelector('.mud-snackbar') === null");
    }

    [Fact]
    public async Task Long_name_leaves_room_and_long_times_have_units()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, Cancelled);
        await using var client = new CoordinationClient(node.ClientUrl.ToString());
        var name = new string('s', 240);
        await client.KeyValues.PutAsync($"services/{name}/a", """{"address":"10.0.0.1","port":80}""", cancellationToken: Cancelled);
        await client.Leases.GrantAsync(TimeSpan.FromSeconds(35_999), cancellationToken: Cancelled);

        await using var page = await server.OpenAsync("services", node.ClientUrl);

        await page.WaitForTextAsync("td", name);
        Assert.True(await page.Tab.EvaluateExpressionAsync<bool>(
            "document.querySelector('table').getBoundingClientRect().right <= innerWidth"));
        await page.FollowAsync("leases");
        await page.WaitUntilAsync(@"/9 h \d+ min/.test(document.body.innerText)");
    }
}
