namespace Coordination.WebConsole.Tests;

/// <summary>Finding, reading and editing keys.</summary>
public sealed class KeyTests(ConsoleServer server)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Keys_are_found_by_a_part_of_their_names_which_is_in_the_address()
    {
        await server.Client.KeyValues.PutAsync("searched/a/b/Read-Timeout", "1", cancellationToken: Cancelled);
        await server.Client.KeyValues.PutAsync("searched/other", "timeout", cancellationToken: Cancelled);
        await using var page = await server.OpenAsync("keys?prefix=searched/");
        await page.WaitForTextAsync(".entry", "other");

        await page.FillAsync("#contains", "timeout");

        await page.WaitUntilAsync("location.search === '?prefix=searched%2F&contains=timeout'");
        await page.WaitUntilAsync(
            "[...document.querySelectorAll('.entry')].map(entry => entry.innerText.trim()).join() === 'a/b/Read-Timeout'");
        await page.Tab.WaitForSelectorAsync("td [aria-label='Copy the key']");
    }

    [Fact]
    public async Task Large_value_shows_its_beginning_and_the_rest_on_request()
    {
        var lines = string.Concat(Enumerable.Range(0, 20_000).Select(static number => $"line {number:d6} {new string('x', 39)}\n"));
        await server.Client.KeyValues.PutAsync("large/value", lines + "the end", cancellationToken: Cancelled);

        await using var page = await server.OpenAsync("key?name=large/value");

        await page.WaitForTextAsync("These are the first 16 KiB of 1015.6 KiB.");
        Assert.Equal(lines[..16_384], await page.Tab.EvaluateExpressionAsync<string>("document.querySelector('pre.value').textContent"));
        await page.PressAsync("Show all");
        await page.WaitUntilAsync("document.querySelector('pre.value')?.textContent.endsWith('the end')");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Editor_colors_and_checks_json_and_yaml()
    {
        await using var page = await server.OpenAsync("key?name=checked/value");
        await page.PressAsync("Create");

        await page.FillAsync("textarea", "{\"<b>\": 1,\n\"b\" 2}");
        await page.WaitForTextAsync("Not valid JSON. It has an error in line 2, column 5.");
        await page.WaitForTextAsync(".editor .name", "\"<b>\"");

        await page.FillAsync("textarea", "color: blue\nsize: 5\nbad: a: b");
        await page.WaitForTextAsync("Not valid YAML. It has an error in line 3");
        await page.WaitForTextAsync(".editor .name", "size");
        await page.WaitForTextAsync(".editor .literal", "5");

        await page.FillAsync("textarea", "a: &x [1]\nb: *x");
        await page.WaitForTextAsync(".syntax:not(.invalid)", "Valid YAML.");
        await page.PressAsync("Save");
        await page.WaitForTextAsync("pre.value", "a: &x [1]\nb: *x");
        Assert.Empty(page.Errors);
    }
}
