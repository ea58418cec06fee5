using System.Text;

namespace Coordination.WebConsole.Tests;

/// <summary>What a page shows and changes belongs to its address, also when the browser's history leads from one page to another.</summary>
public sealed class AddressTests(ConsoleServer server)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Text_for_one_document_is_not_published_as_another()
    {
        var templates = new ConfigurationDocument(server.Client.Root, "config/mail-templates");
        await templates.PublishAsync("Dear customer", Cancelled);
        await new ConfigurationDocument(server.Client.Root, "config/feature-flags").PublishAsync("dark: true", Cancelled);
        await using var page = await server.OpenAsync("config");
        await page.PressAsync("mail-templates");
        await WaitForFieldAsync(page, "Dear customer");
        await page.PressAsync("Configuration");
        await page.PressAsync("feature-flags");
        await WaitForFieldAsync(page, "dark: true");
        await page.FillAsync("textarea", "dark: false");
        await page.WaitForTextAsync("Publish to some instances");

        await page.Tab.EvaluateExpressionAsync("history.go(-2)");

        await page.WaitForTextAsync("h1", "mail-templates");
        await WaitForFieldAsync(page, "Dear customer");
        await page.FillAsync("textarea", "Dear Ada");
        await page.PressAsync("Publish");
        await page.WaitForMessageAsync("A new version of mail-templates is in force.");
        Assert.Equal("Dear Ada", (await templates.FindAsync(cancellationToken: Cancelled))?.Content.ToString());
    }

    [Fact]
    public async Task Text_for_one_key_is_not_saved_as_another()
    {
        await server.Client.KeyValues.PutAsync("addressed/one", "1", cancellationToken: Cancelled);
        await server.Client.KeyValues.PutAsync("addressed/two", "2", cancellationToken: Cancelled);
        await using var page = await server.OpenAsync("key?name=addressed/one");
        await page.WaitForTextAsync(".value", "1");
        await page.FollowAsync("key?name=addressed/two");
        await page.WaitForTextAsync(".value", "2");
        await page.PressAsync("Edit");
        await page.FillAsync("textarea", "3");

        await page.Tab.EvaluateExpressionAsync("history.back()");

        await page.WaitForTextAsync("h1", "addressed/one");
        await page.PressAsync("Edit");
        await WaitForFieldAsync(page, "1");
        await page.FillAsync("textarea", "4");
        await page.PressAsync("Save");
        await page.WaitForMessageAsync("Saved.");
        Assert.Equal(("4", "2"), (await ReadAsync("addressed/one"), await ReadAsync("addressed/two")));
    }

    [Fact]
    public async Task Question_of_one_page_is_not_answered_on_another()
    {
        var asked = new ConfigurationDocument(server.Client.Root, "config/asked");
        var other = new ConfigurationDocument(server.Client.Root, "config/ignored");
        foreach (var document in new[] { asked, other })
        {
            await document.PublishAsync("first", Cancelled);
            await document.PublishAsync("second", Cancelled);
        }

        await using var page = await server.OpenAsync("config/ignored");
        await page.WaitForTextAsync("h1", "ignored");
        await page.FollowAsync("config/asked");
        await page.WaitForTextAsync("h1", "asked");
        await page.PressAsync("Roll back to it");
        await page.WaitForTextAsync(".mud-dialog", "All instances of asked");

        await page.Tab.EvaluateExpressionAsync("history.back()");

        await page.WaitForTextAsync("h1", "ignored");
        await page.WaitUntilAsync("document.querySelector('.mud-dialog') === null");
        await page.WaitForTextAsync("Version 2, in force");
        Assert.Equal(2, (await other.FindAsync(cancellationToken: Cancelled))?.Number);
    }

    [Fact]
    public async Task Prefix_is_typed_without_interruption()
    {
        await server.Client.KeyValues.PutAsync("typed/one", "1", cancellationToken: Cancelled);
        await server.Client.KeyValues.PutAsync("typed/two", "2", cancellationToken: Cancelled);
        await using var page = await server.OpenAsync("keys");
        await page.FillAsync("#content input", "typed/");
        await page.WaitForTextAsync(".entry", "one");

        await page.Tab.Keyboard.SendCharacterAsync("tw");

        await page.WaitUntilAsync("location.search === '?prefix=typed%2Ftw'");
        await page.WaitUntilAsync(
            "[...document.querySelectorAll('.entry')].map(entry => entry.innerText.trim()).join() === 'two'");
        Assert.Equal("typed/tw", await page.Tab.EvaluateExpressionAsync<string>("document.activeElement.value"));
    }

    private static async Task WaitForFieldAsync(ConsolePage page, string text) =>
        await page.Tab.WaitForFunctionAsync("text => document.querySelector('textarea')?.value === text", text);

    private async Task<string> ReadAsync(string key) =>
        Encoding.UTF8.GetString((await server.Client.KeyValues.GetAsync(key, cancellationToken: Cancelled)).KeyValue!.Value.Bytes.Span);
}
