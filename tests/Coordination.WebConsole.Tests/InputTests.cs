using PuppeteerSharp;

namespace Coordination.WebConsole.Tests;

/// <summary>What users type is neither lost nor changed without a word.</summary>
public sealed class InputTests(ConsoleServer server)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("key?name=unsaved", "Create", "Save")]
    [InlineData("config/unsaved", null, "Publish")]
    public async Task Leaving_unsaved_text_needs_a_confirmation(string path, string? edit, string save)
    {
        await using var page = await server.OpenAsync(path);
        await (edit is null ? Task.CompletedTask : page.PressAsync(edit));
        await page.FillAsync("textarea", "draft");
        await page.WaitForTextAsync("button", save);

        Assert.Equal(DialogType.Confirm, await page.RefuseAfterAsync("document.querySelector('a[href=leases]').click()"));
        Assert.Equal(DialogType.BeforeUnload, await page.RefuseAfterAsync("location.reload()"));

        Assert.Equal("draft", await page.Tab.EvaluateExpressionAsync<string>("document.querySelector('textarea').value"));
        await page.FollowAsync("leases");
        await page.WaitForTextAsync("h1", "Leases");
    }

    [Fact]
    public async Task Dialog_stays_open_until_its_fields_are_filled()
    {
        await using var page = await server.OpenAsync("users");
        await page.PressAsync("New role");
        await page.FillAsync(".mud-dialog input", "chooser");
        await page.PressAsync("Add");
        await page.PressAsync("Add permission");
        await page.WaitForTextAsync(".mud-dialog", "Add a permission to chooser");

        await page.PressAsync("Add");

        await page.WaitForTextAsync("Fill in the field \"Prefix\".");
        await page.FillAsync(".mud-dialog input", "chosen/");
        await page.Tab.EvaluateExpressionAsync("document.querySelectorAll('.mud-dialog input[type=radio]')[2].click()");
        await page.PressAsync("Add");
        await page.WaitForTextAsync("td", "readwrite chosen/");
    }

    [Theory]
    [InlineData("keys?prefix=revised/&revision=abc", ".entry", "one")]
    [InlineData("key?name=revised/one&revision=-99999999999999999999", ".value", "newest")]
    public async Task Invalid_revision_in_an_address_shows_the_newest_state(string path, string selector, string text)
    {
        await server.Client.KeyValues.PutAsync("revised/one", "newest", cancellationToken: Cancelled);

        await using var page = await server.OpenAsync(path);

        await page.WaitForTextAsync("The revision in the address is not a positive number");
        await page.WaitForTextAsync(selector, text);
        Assert.Empty(page.Errors);
    }
}
